package io.raftmq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapCapacityTest {
    @Test
    void theDefaultHeapHoldsWhatEarlierVersionsRanOnIt() {
        long leastUsable = (512L << 20) / 9 * 8; // the parallel collector leaves out the largest survivor space
        assertThat(HeapCapacity.replicas(leastUsable)).isGreaterThan(3_000);
    }

    @Test
    void aSmallHeapHoldsFewAndNoHeapIsUnlimited() {
        assertThat(HeapCapacity.replicas(64L << 20)).isBetween(100, 500);
        assertThat(HeapCapacity.replicas(16L << 20)).isPositive();
        assertThat(HeapCapacity.replicas(Long.MAX_VALUE)).isPositive();
    }
}
