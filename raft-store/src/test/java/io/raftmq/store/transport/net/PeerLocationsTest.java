package io.raftmq.store.transport.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerLocationsTest {
    private static final NodeAddress FIRST = new NodeAddress("127.0.0.1", 1);
    private static final NodeAddress MOVED = new NodeAddress("127.0.0.1", 2);

    private final Map<NodeAddress, NodeAddress> recorded = new HashMap<>();
    private final PeerLocations locations = new PeerLocations(name -> recorded.getOrDefault(name, name));

    @Test
    void theFirstAddressOfARemovedNodeCanBeUsedAgain() {
        locations.announced(FIRST, MOVED);
        assertThat(locations.locate(FIRST)).isEqualTo(MOVED);
        recorded.put(FIRST, MOVED);
        assertThat(locations.locate(FIRST)).isEqualTo(MOVED);
        locations.announced(FIRST, MOVED);
        recorded.clear();
        assertThat(locations.locate(FIRST)).isEqualTo(FIRST);
    }

    @Test
    void aHelloWithoutALocationEndsTheRedirection() {
        locations.announced(FIRST, MOVED);
        locations.announced(FIRST, FIRST);
        assertThat(locations.locate(FIRST)).isEqualTo(FIRST);
    }
}
