package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadAheadTest {
    @ParameterizedTest
    @CsvSource({"1, 4096", "8, 4096", "16, 2048", "1024, 32"})
    void manyPartitionsShareWhatEightMayReadAhead(int partitions, long kibEach) {
        ReadAhead readAhead = of(partitions, 4 << 20);
        assertThat(readAhead.isFull((kibEach << 10) - 1)).isFalse();
        assertThat(readAhead.isFull(kibEach << 10)).isTrue();
    }

    @Test
    void aPartitionThatHasNothingAlwaysAsks() {
        assertThat(of(100, 1).isFull(0)).isFalse();
    }

    @Test
    void theLargestSettingDoesNotOverflow() {
        assertThat(of(9, Long.MAX_VALUE).isFull(1L << 40)).isFalse();
    }

    private static ReadAhead of(int partitions, long prefetchBytes) {
        ReadAhead readAhead = new ReadAhead(1 << 20, prefetchBytes);
        for (int i = 0; i < partitions; i++) {
            readAhead.partitionCame();
        }
        return readAhead;
    }
}
