package io.raftmq.broker.replica.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveCacheTest {
    /** Six fill a range. */
    private static final int ENTRY_BYTES = 10_000;

    private static final int ONE_RANGE = 64 << 10;

    @TempDir
    Path dir;

    private CacheFixture node;
    private ArchiveCache cache;
    private ArchivedChunk chunk;
    private int wakeups;
    private final Runnable listener = () -> wakeups++;

    private void start(long maxBytes) {
        node = new CacheFixture(dir.resolve("cache"), maxBytes);
        cache = node.cache;
        chunk = store(0, 60);
    }

    @AfterEach
    void close() {
        cache.close();
    }

    private ArchivedChunk store(int partition, int entries) {
        return node.store(
                partition,
                IntStream.rangeClosed(1, entries)
                        .mapToObj(ArchiveCacheTest::payload)
                        .toList());
    }

    private static ByteBuffer payload(int index) {
        byte[] bytes = new byte[ENTRY_BYTES];
        return ByteBuffer.wrap(bytes).putInt(7, index).putInt(ENTRY_BYTES - 4, index);
    }

    private static void readAndUnpin(CachedRange range, int index) throws IOException {
        try (CachedRangeReader reader = new CachedRangeReader(range)) {
            assertThat(reader.read(index, 7, ENTRY_BYTES - 7))
                    .isEqualTo(payload(index).position(7));
        }
        range.unpin();
    }

    private Failure attempt(ArchivedChunk of, int index) {
        cache.load(of, index, listener);
        node.runLoads();
        return cache.load(of, index, listener);
    }

    @Test
    void eachRangeTakesOneRequestHoweverManyWait() throws IOException {
        start(1 << 20);
        for (int round = 0; round < 2; round++) {
            IntStream.rangeClosed(1, 60).forEach(index -> cache.load(chunk, index, listener));
            node.runLoads();
        }
        for (int index = 1; index <= 60; index++) {
            readAndUnpin(cache.get(chunk, index), index);
        }
        assertThat(node.counters.readRequests.sumThenReset())
                .as("header, table and ten ranges")
                .isEqualTo(12);
        readAndUnpin(node.pinned(store(1, 3), 3), 3);
        assertThat(node.counters.readRequests.sum()).as("a small chunk").isEqualTo(1);
    }

    @Test
    void tenReadersTakeTurnsInACacheOfOneRange() throws IOException {
        start(ONE_RANGE);
        node.pinned(chunk, 60).unpin();
        for (int index = 1; index <= 60; index += 6) {
            cache.load(chunk, index, listener);
        }
        for (int index = 1; index <= 60; index += 6) {
            node.runLoads();
            assertThat(node.files()).hasSize(1);
            assertThat(node.counters.cacheBytes)
                    .hasValue(Files.size(node.files().get(0)));
            readAndUnpin(cache.get(chunk, index), index);
        }
    }

    @Test
    void aRangeWhoseReaderLeftGivesUpItsSpace() {
        start(ONE_RANGE);
        attempt(chunk, 1);
        attempt(chunk, 7);
        assertThat(cache.get(chunk, 7)).isNull();
        node.advance(ArchiveCache.AWAITED_MS);
        node.runLoads();
        assertThat(cache.get(chunk, 7)).isNotNull();
    }

    @Test
    void anEntryLargerThanTheCacheIsHeldAlone() throws IOException {
        start(ONE_RANGE);
        node.pinned(chunk, 1).unpin();
        node.pinned(node.store(1, List.of(ByteBuffer.allocate(3 * ONE_RANGE))), 1);
        assertThat(node.files()).hasSize(1);
    }

    @Test
    void readAheadEvictsNothingInUse() throws IOException {
        start(2 * ONE_RANGE);
        node.pinned(chunk, 1).unpin();
        assertThat(cache.prefetch(chunk, 7)).isEqualTo(13);
        cache.prefetch(chunk, 13);
        node.runLoads();
        assertThat(cache.get(chunk, 13)).isNull();
        node.advance(2_000);
        cache.prefetch(chunk, 13);
        cache.prefetch(chunk, 19);
        node.runLoads();
        readAndUnpin(cache.get(chunk, 7), 7);
        readAndUnpin(cache.get(chunk, 13), 13);
        assertThat(cache.get(chunk, 19)).isNull();
    }

    @Test
    void largeRangesBecomeFilesOnlyWhenTheyAreLoadedAgain() throws IOException {
        start(20 << 20);
        ArchivedChunk large = store(1, 2_600);
        CachedRange first = node.pinned(large, 1);
        ByteBuf unsent;
        try (CachedRangeReader reader = new CachedRangeReader(first)) {
            unsent = (ByteBuf) reader.slice(1, 0, ENTRY_BYTES);
        }
        first.unpin();
        for (int index = 1; index <= 2_600; index += 50) {
            readAndUnpin(node.pinned(large, index), index);
        }
        assertThat(node.counters.cacheBytes).hasValue(0);
        assertThat(unsent.nioBuffer()).as("its buffer was not reused").isEqualTo(payload(1));
        unsent.release();
        readAndUnpin(node.pinned(large, 200), 200);
        assertThat(node.files()).hasSize(1);
    }

    @Test
    void anOutageIsRetriedAfterAPause() throws IOException {
        start(ONE_RANGE);
        node.down = true;
        Failure failure = attempt(chunk, 1);
        assertThat(failure.getArchiveUnavailable()).isTrue();
        assertThat(failure.getMessage()).contains("connection refused");
        node.down = false;
        assertThat(attempt(chunk, 1)).isEqualTo(failure);
        node.advance(ArchiveCache.RETRY_MS);
        assertThat(wakeups).isEqualTo(2);
        readAndUnpin(node.pinned(chunk, 1), 1);
        assertThat(node.counters.damagedObjects.sum()).isZero();
    }

    @Test
    void everyKindOfDamageNamesTheObjectAndEndsWhenItIsPutBack() throws IOException {
        start(ONE_RANGE);
        for (int entries : List.of(3, 60)) {
            ArchivedChunk victim = store(0, entries);
            byte[] intact = node.objects.get(victim.key());
            byte[] flipped = intact.clone();
            flipped[500] ^= 1;
            byte[] misplaced = intact.clone();
            int size = BackupEntry.HEADER_BYTES + ENTRY_BYTES;
            System.arraycopy(intact, ChunkFormat.HEADER_BYTES + size, misplaced, ChunkFormat.HEADER_BYTES, size);
            byte[] foreign = node.objects.get(store(1, entries).key());
            for (byte[] damaged : Arrays.asList(null, flipped, misplaced, foreign, Arrays.copyOf(intact, 100))) {
                node.put(victim.key(), damaged);
                Failure failure = attempt(victim, 1);
                assertThat(failure.getCode()).isEqualTo(ErrorCode.DAMAGED_DATA.id());
                assertThat(failure.getMessage()).contains(victim.key());
                assertThat(node.counters.damaged.recent()).containsExactly(victim.key());
                node.advance(ArchiveCache.RETRY_MS);
            }
            node.put(victim.key(), intact);
            readAndUnpin(node.pinned(victim, 1), 1);
        }
        assertThat(node.counters.damagedObjects.sum()).isEqualTo(2);
    }

    @Test
    void aChunkThatExpiresDuringItsLoadIsNotReportedAsDamaged() {
        start(ONE_RANGE);
        cache.load(chunk, 1, listener);
        node.delete(chunk.key());
        node.runLoads();
        assertThat(wakeups).isEqualTo(1);
        assertThat(node.counters.damagedObjects.sum()).isZero();
    }

    @Test
    void aHungStoreLimitsTheQueueAndAbandonedLoadsAreDropped() {
        start(ONE_RANGE);
        List<ByteBuffer> tiny = List.of(ByteBuffer.allocate(1));
        for (int i = 0; i < ArchiveCache.MAX_LOADS; i++) {
            assertThat(cache.load(node.store(i, tiny), 1, listener)).isNull();
        }
        assertThat(cache.load(chunk, 1, listener).getMessage()).contains("too many reads");
        assertThat(cache.isStalled(2_000)).isFalse();
        node.advance(60_000);
        assertThat(cache.isStalled(2_000)).isTrue();
        node.runLoads();
        assertThat(node.counters.readRequests.sum()).isEqualTo(node.threads());
        assertThat(wakeups).isEqualTo(ArchiveCache.MAX_LOADS);
    }

    @Test
    void readsGoOnIfNoFileCanBeWritten() throws IOException {
        Files.createFile(dir.resolve("cache"));
        start(ONE_RANGE);
        assertThat(attempt(chunk, 1)).isNull();
        for (int index = 1; index <= 60; index++) {
            readAndUnpin(node.pinned(chunk, index), index);
        }
        assertThat(cache.get(chunk, 1)).as("memory is limited too").isNull();
    }

    @Test
    void diskPressureAndARestartDeleteTheFiles() throws IOException {
        start(1 << 20);
        node.pinned(chunk, 1).unpin();
        cache.releaseDisk();
        readAndUnpin(node.pinned(chunk, 1), 1);
        assertThat(node.files()).isEmpty();
        node.advance(10_000);
        node.pinned(chunk, 7);
        assertThat(node.files()).hasSize(1);
        start(1 << 20);
        assertThat(node.files()).isEmpty();
    }
}
