package io.raftmq.broker.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.broker.filter.FilterCache;
import io.raftmq.broker.metrics.FilterCounters;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.runtime.FakeGroup;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What an event loop may filter by itself. The group has no log, so a disk read would throw. */
class BatchSieveTest {
    private final FakeGroup group = new FakeGroup();
    private final FilterCounters counters = new FilterCounters();

    @Test
    void smallBatchesInMemoryAreFilteredByTag() {
        assertThat(sift("odd", batch(4, 100, BatchHeader.CODEC_NONE), batch(1, 100, BatchHeader.CODEC_NONE)))
                .hasToString("[{1, 3}, {}]");
        assertThat(counters.examined.sum()).isEqualTo(5);
    }

    @Test
    void everythingElseIsLeftToAReader() {
        QueueEntry small = batch(2, 100, BatchHeader.CODEC_NONE);
        assertThat(sift("sql: amount > 1", small)).isNull();
        assertThat(sift("odd", small, batch(2, 100_000, BatchHeader.CODEC_LZ4))).isNull();
        assertThat(sift("odd", small, batch(2, 20_000, BatchHeader.CODEC_NONE))).isNull();
        assertThat(sift("odd", small, batch(63, 1, BatchHeader.CODEC_NONE))).isNull();
        group.inMemory.clear();
        assertThat(sift("odd", small)).isNull();
        assertThat(counters.examined.sum()).isZero();
    }

    private List<BitSet> sift(String filter, QueueEntry... batches) {
        return new BatchSieve(group, ArchivedBatches.NONE, FilterCache.get(filter), counters)
                .passingInMemory(List.of(batches), batch -> batch);
    }

    private QueueEntry batch(int count, int bodyBytes, int codec) {
        RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, 64);
        for (int i = 0; i < count; i++) {
            builder.append(new MessageRecord(
                    0,
                    1_000,
                    new byte[bodyBytes],
                    i % 2 == 0 ? "even" : "odd",
                    List.of(),
                    null,
                    null,
                    Map.of(),
                    0,
                    null,
                    MessageRecord.UNSET,
                    0,
                    0,
                    null,
                    0,
                    MessageRecord.UNSET));
        }
        ByteBuf built = builder.build(codec);
        byte[] bytes = ByteBufUtil.getBytes(built);
        built.release();
        long index = group.inMemory.size() + 1L;
        group.inMemory.put(index, ByteBuffer.wrap(bytes));
        return new QueueEntry(0, count, index, 0, bytes.length, 0, 0, 0, 0, index, false);
    }
}
