package io.raftmq.store.transport.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
    void noPeerIsDialledBeforeTheNodeKnowsItsOwnName() throws Exception {
        CompletableFuture<NodeAddress> ownName = new CompletableFuture<>();
        CompletableFuture<NodeAddress> dialled = new CompletableFuture<>();
        PeerLocations held = new PeerLocations(
                name -> {
                    dialled.complete(name);
                    return name;
                },
                ownName);
        try (TestNetworks networks = new TestNetworks()) {
            NodeAddress peer =
                    networks.listen(TestNetworks.patient("c", TestNetworks.freshAddress()), TestNetworks::answer);
            NodeAddress self = TestNetworks.freshAddress();
            NodeNetwork network = networks.open(TestNetworks.patient("c", self).withLocations(held));

            network.connect(peer);
            CompletableFuture<NodeAddress> loopIsIdle = new CompletableFuture<>();
            network.onEveryEventLoop(() -> loopIsIdle.complete(self));
            loopIsIdle.get(1, TimeUnit.MINUTES);
            assertThat(dialled).isNotDone();

            ownName.complete(self);
            assertThat(dialled.get(1, TimeUnit.MINUTES)).isEqualTo(peer);
        }
    }

    @Test
    void aHelloWithoutALocationEndsTheRedirection() {
        locations.announced(FIRST, MOVED);
        locations.announced(FIRST, FIRST);
        assertThat(locations.locate(FIRST)).isEqualTo(FIRST);
    }
}
