package io.raftmq.broker.replica.tier;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.ChunkRow;
import io.raftmq.broker.replica.archive.ChunkEntries;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplicaExport;
import io.raftmq.store.threads.IdlePools;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads chunks from the log and stores them. A partition queues one at a time, so partitions take turns. Thread-safe. */
final class UploadPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UploadPool.class);

    /** Bounds the table of offsets, which readers load whole. */
    private static final int MAX_ENTRIES = 1 << 18;

    /** Limits what a thread reads and hashes in vain while uploads fail. */
    private static final int FAILED_BYTES_PER_MS = 8 << 10;

    private static final long WARNING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Task(UploadPool pool, Upload upload) implements Runnable {
        @Override
        public void run() {
            pool.run(upload);
        }
    }

    private record Check(UploadPool pool, PartitionRuntime partition, List<Chunk> chunks, IntConsumer done)
            implements Runnable {
        @Override
        public void run() {
            done.accept(pool.countStored(partition, chunks));
        }
    }

    private final RaftStore log;
    private final TierStore tier;
    private final TierCounters counters;
    private final ChunkKeeper keeper;
    private final ThreadPoolExecutor threads;

    @SuppressWarnings("ThreadLocalUsage") // only this pool's threads use it, and an idle one ends
    private final ThreadLocal<ChunkWriter> writers;

    /** Shared while a thread reads the log: an interrupt would close the segment's channel for everyone. */
    private final ReadWriteLock reading = new ReentrantReadWriteLock();

    private volatile long nextWarningNanos = System.nanoTime();

    UploadPool(RaftStore log, TierStore tier, ChunkPolicy policy, TierCounters counters) {
        this.log = log;
        this.tier = tier;
        this.counters = counters;
        keeper = new ChunkKeeper(tier, counters, this::readAgain);
        writers = ThreadLocal.withInitial(() -> new ChunkWriter(policy.bytes()));
        int count = policy.concurrency(Runtime.getRuntime().maxMemory());
        threads = IdlePools.create("tier-upload", count, 30);
        threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    int concurrency() {
        return threads.getMaximumPoolSize();
    }

    void submit(Upload upload) {
        threads.execute(new Task(this, upload));
    }

    /** @param done takes how many of the chunks, from the first on, are in the store */
    void ensureStored(PartitionRuntime partition, List<Chunk> chunks, IntConsumer done) {
        threads.execute(new Check(this, partition, chunks, done));
    }

    /** Keeps the queue bounded while the store blocks all threads and leaders change. */
    void purge() {
        for (Runnable queued : threads.getQueue()) {
            if (queued instanceof Task task && !task.upload().isWanted()) {
                task.upload().abandoned = true;
                threads.remove(queued);
            } else if (queued instanceof Check check
                    && !check.partition().status().leads()
                    && threads.remove(queued)) {
                check.done().accept(0);
            }
        }
    }

    private void run(Upload upload) {
        ChunkWriter writer = writers.get();
        writer.reset();
        try {
            if (read(upload, writer) && upload.isWanted()) {
                upload.progressed.run();
                Chunk chunk = tier.put(upload.partition.id(), writer);
                counters.uploadedChunks.increment();
                counters.uploadedBytes.add(chunk.size());
                upload.stored = chunk;
            }
        } catch (IOException | RuntimeException e) {
            failed(upload, e);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(writer.size() / FAILED_BYTES_PER_MS));
        } finally {
            if (upload.stored == null) {
                upload.abandoned = true;
            }
            upload.progressed.run();
        }
    }

    private boolean read(Upload upload, ChunkWriter writer) {
        reading.readLock().lock();
        try (ReplicaExport export = threads.isShutdown() || !upload.isWanted()
                ? null
                : log.export(upload.partition.id()).orElse(null)) {
            if (export == null) {
                return false;
            }
            long applied = upload.partition.status().appliedIndex();
            List<Long> lost = new ArrayList<>();
            export.readRange(upload.firstIndex, Math.min(applied, upload.firstIndex + MAX_ENTRIES - 1), record -> {
                boolean isLost = Tombstone.is(record.payload());
                boolean added = writer.add(ChunkEntries.of(record));
                if (added && isLost) {
                    lost.add(record.index());
                }
                return added && lost.size() < ChunkRow.MAX_LOST;
            });
            upload.extent = new Upload.Extent(
                    writer.lastIndex(), writer.size(), writer.lastIndex() < applied, List.copyOf(lost));
            return true;
        } finally {
            reading.readLock().unlock();
        }
    }

    private int countStored(PartitionRuntime partition, List<Chunk> chunks) {
        int found = 0;
        try {
            while (found < chunks.size()
                    && partition.status().leads()
                    && keeper.ensureStored(partition.id(), chunks.get(found))) {
                found++;
            }
        } catch (IOException | RuntimeException e) {
            if (!threads.isShutdown() && mayWarn()) {
                LOG.warn(
                        "group {}: local copies are kept, since their objects cannot be checked: {}",
                        partition.id(),
                        e.toString());
            }
        }
        return found;
    }

    private @Nullable ChunkWriter readAgain(GroupId id, Chunk chunk) {
        reading.readLock().lock();
        try (ReplicaExport export = threads.isShutdown() ? null : log.export(id).orElse(null)) {
            if (export == null
                    || log.group(id)
                            .filter(group -> group.firstIndex() <= chunk.firstIndex())
                            .isEmpty()) {
                return null;
            }
            ChunkWriter writer = new ChunkWriter(Math.toIntExact(chunk.size()));
            export.readRange(chunk.firstIndex(), chunk.lastIndex(), record -> writer.add(ChunkEntries.of(record)));
            return writer;
        } finally {
            reading.readLock().unlock();
        }
    }

    private boolean mayWarn() {
        boolean due = System.nanoTime() - nextWarningNanos >= 0;
        if (due) {
            nextWarningNanos = System.nanoTime() + WARNING_PAUSE_NANOS;
        }
        return due;
    }

    private void failed(Upload upload, Exception cause) {
        if (threads.isShutdown() || !upload.isWanted()) {
            return;
        }
        counters.uploadFailures.increment();
        if (mayWarn()) {
            LOG.warn(
                    "group {}: the upload from entry {} failed and will be retried: {}",
                    upload.partition.id(),
                    upload.firstIndex,
                    cause.toString());
        }
    }

    /** Waits only briefly for the store. */
    @Override
    public void close() {
        reading.writeLock().lock();
        try {
            threads.shutdownNow();
        } finally {
            reading.writeLock().unlock();
        }
        awaitBriefly(threads);
    }

    static void awaitBriefly(ExecutorService stopped) {
        try {
            if (!stopped.awaitTermination(2, TimeUnit.SECONDS)) {
                LOG.warn("stopping with a request to tier.store still in flight");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
