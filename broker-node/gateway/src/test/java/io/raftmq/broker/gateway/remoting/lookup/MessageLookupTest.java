package io.raftmq.broker.gateway.remoting.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageLookupTest {
    private static final long WRAP = 1L << 34;

    @Test
    void aUniqueKeyChoosesAmongAllRetainedOffsets() {
        assertThat(candidates(7, 2 * WRAP + 8, true)).containsExactly(2 * WRAP + 7, WRAP + 7, 7L);
    }

    @Test
    void anAmbiguousIdIsRefusedWithoutAUniqueKey() {
        assertThatThrownBy(() -> candidates(7, WRAP + 8, false))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("ambiguous");
        assertThat(candidates(7, WRAP + 7, false)).containsExactly(7L);
        assertThat(candidates(8, WRAP + 8, false)).containsExactly(WRAP + 7);
    }

    @Test
    void anOffsetOutsideTheRetainedRangeIsStillTraced() {
        assertThat(candidates(WRAP + 8, WRAP + 9, false)).containsExactly(WRAP + 7);
        assertThat(candidates(0, 3, false)).containsExactly(7L);
    }

    private static List<Long> candidates(long start, long end, boolean verified) {
        ListOffsetsResponse bounds = ListOffsetsResponse.newBuilder()
                .setLogStartOffset(start)
                .setEndOffset(end)
                .build();
        return MessageLookup.candidates(OffsetId.of(1, 0, 7, false), bounds, verified);
    }
}
