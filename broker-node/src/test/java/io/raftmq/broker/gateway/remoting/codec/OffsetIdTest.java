package io.raftmq.broker.gateway.remoting.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class OffsetIdTest {
    private static final long WRAP = 1L << 34;

    @Test
    void everyFieldSurvivesPackingIntoAPositiveNumber() {
        for (OffsetId id : List.of(
                OffsetId.of(1, 0, 0, false),
                OffsetId.of(16_383, 0, 0, false),
                OffsetId.of(0, 16_383, 0, false),
                OffsetId.of(Long.MAX_VALUE, 16_383, Long.MAX_VALUE, true))) {
            assertThat(id.pack()).isPositive();
            assertThat(OffsetId.unpack(id.pack())).isEqualTo(id);
        }
    }

    @Test
    void topicsMatchByTheLowBitsOfTheirUid() {
        OffsetId id = OffsetId.of(5, 0, 0, false);
        assertThat(id.mayBeOf(5 + 16_384)).isTrue();
        assertThat(id.mayBeOf(6)).isFalse();
    }

    @Test
    void thePositionIsTheNewestWithTheseLowBits() {
        OffsetId id = OffsetId.of(1, 0, 3 * WRAP + 7, false);
        assertThat(id.position(3 * WRAP + 8)).isEqualTo(3 * WRAP + 7);
        assertThat(id.position(3 * WRAP + 7)).isEqualTo(2 * WRAP + 7);
        assertThat(id.position(8)).isEqualTo(7);
        assertThat(id.position(7)).isNegative();
    }

    @Test
    void theMessageIdHasAddressPortAndOffset() {
        OffsetId id = OffsetId.of(1, 1, 255, false);
        assertThat(id.messageId(new InetSocketAddress("127.0.0.1", 10_911)))
                .isEqualTo("7F00000100002A9F00010004000000FF");
        assertThat(id.messageId(new InetSocketAddress("::1", 10_911))).hasSize(56);
    }
}
