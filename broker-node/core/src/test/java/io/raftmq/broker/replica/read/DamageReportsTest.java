package io.raftmq.broker.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DamageReportsTest {

    /** The damaged entries have queued offsets 100 to 199, and may hold the bytes of other messages too. */
    @ParameterizedTest
    @CsvSource({"5, 5, 7", "100, 100, 200", "198, 100, 200", "900, 900, 902"})
    void aSearchSkipsNoIntactOffsets(long offset, long start, long end) {
        Failure damage = Failure.newBuilder()
                .setCode(ErrorCode.DAMAGED_DATA.id())
                .setDamageStart(100)
                .setDamageEnd(200)
                .build();
        QueueEntry batch = new QueueEntry(offset, 2, 1, 0, 1, 0, 1, 1, 0, 1, QueueEntry.ANY_TAGS, false);
        assertThat(DamageReports.including(batch, damage))
                .extracting(Failure::getDamageStart, Failure::getDamageEnd)
                .containsExactly(start, end);
    }
}
