package io.raftmq.broker.replica.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftmq.broker.api.SliceRegion;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.archive.ArchivedChunk;
import io.raftmq.broker.replica.archive.CacheFixture;
import io.raftmq.broker.replica.runtime.FakeGroup;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.Tombstone;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchivedBatchesTest {
    private byte[] bytes;
    private CacheFixture node;
    private ArchivedChunk chunk;
    private ArchivedBatches archived;

    @BeforeEach
    void cacheABatchAndATombstone(@TempDir Path dir) {
        RecordBatchBuilder builder = new RecordBatchBuilder(ByteBufAllocator.DEFAULT, 64);
        builder.append(MessageRecord.ofBody(1, new byte[EntryParts.TRANSFER_FROM]));
        builder.append(MessageRecord.ofBody(1, new byte[10]));
        ByteBuf built = builder.build(BatchHeader.CODEC_NONE);
        bytes = ByteBufUtil.getBytes(built);
        built.release();
        node = new CacheFixture(dir, 1 << 20);
        chunk = node.store(0, List.of(ByteBuffer.wrap(bytes), Tombstone.payload()));
        PinnedRanges ranges = new PinnedRanges();
        ranges.add(node.pinned(chunk, 1));
        archived = new ArchivedBatches(ranges);
    }

    private QueueEntry batch(long index) {
        return new QueueEntry(0, 2, index, 0, bytes.length, 0, 0, 0, 0, index, false);
    }

    private Sifted sift(ArchivedBatches from, QueueEntry... batches) {
        try (BatchReader reader = new BatchReader(1, new BrokerCounters(), node.cache)) {
            CompletableFuture<Sifted> result = new CompletableFuture<>();
            reader.sift(List.of(batches), new FakeGroup(), from, 0, Filter.ALL, result::complete);
            return result.join();
        }
    }

    @Test
    void aLargeBatchKeepsItsFileUntilItIsSent() throws IOException {
        SliceRegion region = (SliceRegion) archived.part(Parcel.whole(batch(1)), true);
        archived.close();
        node.cache.releaseDisk();
        assertThat(node.files()).hasSize(1);
        ByteBuf sent = Unpooled.buffer(bytes.length);
        region.read(0, sent, bytes.length);
        assertThat(ByteBufUtil.getBytes(sent)).isEqualTo(bytes);
        region.release();
        node.cache.releaseDisk();
        assertThat(node.files()).isEmpty();
    }

    @Test
    void anExcerptHasOnlyItsMessages() {
        ByteBuf part = (ByteBuf) archived.part(Parcel.part(batch(1), BitSet.valueOf(new byte[] {2}), 1), true);
        archived.close();
        assertThat(part.readableBytes()).isLessThan(200);
        assertThat(EntryParts.isIntact(part.nioBuffer())).isTrue();
        part.release();
    }

    @Test
    void aCorruptCacheFileIsDiscardedAndNotServed() throws IOException {
        Path file = node.files().get(0);
        byte[] content = Files.readAllBytes(file);
        content[1_000] ^= 1;
        Files.write(file, content);
        node.advance(10_000);
        assertThatThrownBy(() -> archived.part(Parcel.whole(batch(1)), false)).isInstanceOf(EntryGoneException.class);
        archived.close();
        assertThat(node.cache.get(chunk, 1)).isNull();
        assertThat(node.counters.cacheBytes).hasValue(0);
    }

    @Test
    void anEntryThatWasGivenUpIsLostAndNotDamaged() {
        assertThatThrownBy(() -> archived.part(Parcel.whole(batch(2)), true)).isInstanceOf(EntryLostException.class);
        assertThat(sift(archived, batch(1), batch(2)).passing())
                .extracting(BitSet::cardinality)
                .containsExactly(2, 0);
    }

    @Test
    void aReadThatRacesWithTheFirstLocalTrimIsRetriedAndNotOutOfRange() {
        assertThat(ErrorCode.of(sift(ArchivedBatches.NONE, batch(3)).failure().getCode()))
                .isEqualTo(ErrorCode.NOT_READY);
    }

    @Test
    void waitsAreLimitedInNumberAndTime() {
        List<Failure> failures = new ArrayList<>();
        LoadWaits waits = new LoadWaits(index -> false, index -> node.cache.unavailable(), Runnable::run);
        waits.add(node.cache, 1, false, () -> {}, failures::add);
        assertThat(failures).as("a request learns of an outage at once").hasSize(1);
        for (int i = 0; i <= LoadWaits.MAX_WAITS; i++) {
            waits.add(node.cache, 1, true, () -> {}, failures::add);
        }
        assertThat(failures).hasSize(2);
        node.advance(ArchiveReads.WAIT_MS);
        assertThat(failures).hasSize(LoadWaits.MAX_WAITS + 2).allMatch(Failure::getArchiveUnavailable);
    }
}
