package io.raftmq.broker.replica.tier;

import io.raftmq.broker.metrics.DamagedObjects;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.meta.model.LocalRetention;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Archives one partition while it is led here, and applies its local retention. A chunk is read while earlier ones are still being
 * stored, and they are committed in order. Whatever takes a {@link LeaderContext} runs on the partition's loop.
 */
final class PartitionUploader {
    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 5_000;

    /** What all partitions of a node share. */
    record Shared(UploadPool pool, ChunkPolicy policy, long retentionCheckMs, TierStore tier, DamagedObjects damaged) {}

    private final PartitionRuntime partition;
    private final Shared node;
    private final LocalRelease release;
    private final AtomicLong urgentTo = new AtomicLong();
    private volatile LocalRetention local = LocalRetention.OFF;
    private volatile long nextCheckNanos = System.nanoTime();
    private volatile boolean stopped;

    /** Owned by the thread that calls {@link #tick}. The fields after it are the loop's. */
    private long checkedIndex;

    private final Deque<Upload> inFlight = new ArrayDeque<>();
    private boolean committing;

    /** Entries up to this index are uploaded even in a chunk that is not full. */
    private long flushTo;

    /** The log's growth less what was archived. Unlike the unarchived bytes it includes acks and rolled-back messages. */
    private long growth;

    private long lastLogBytes = Long.MAX_VALUE;
    private long pauseMs;
    private long pausedUntilMs;
    private long retentionAtMs;

    PartitionUploader(PartitionRuntime partition, Shared node) {
        this.partition = partition;
        this.node = node;
        release = new LocalRelease(partition, node);
    }

    void stop() {
        stopped = true;
    }

    /** Visits the loop only if something has changed or is due. An upload is due unless the archive has reached {@code uploadTo}. */
    void tick(LocalRetention setting, long uploadTo) {
        long applied = partition.status().appliedIndex();
        boolean changed = !setting.equals(local) || (setting.isOn() && applied != checkedIndex);
        boolean asked = uploadTo > 0 && urgentTo.getAndAccumulate(uploadTo, Math::max) == 0;
        if (changed || asked || System.nanoTime() - nextCheckNanos >= 0) {
            local = setting;
            checkedIndex = applied;
            nextCheckNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(node.retentionCheckMs());
            partition.whileLeading(this::check);
        }
    }

    private void check(LeaderContext leader) {
        Archive archive = leader.machine().archive();
        long applied = partition.status().appliedIndex();
        long logBytes = Objects.requireNonNull(partition.group()).logBytes();
        growth += Math.max(0, logBytes - lastLogBytes);
        lastLogBytes = logBytes;
        if (!local.isOn()) {
            flushTo = 0;
        }
        long askedTo = urgentTo.getAndSet(0);
        if (askedTo > archive.archivedTo()) {
            flushTo = Math.max(
                    flushTo,
                    local.isOn() ? Math.min(applied, Math.max(askedTo, archive.nextIndex())) : archive.nextIndex());
        } else if (local.isOn() && inFlight.isEmpty() && archive.hasUnarchived()) {
            long dueInMs = node.policy()
                    .dueInMs(local, archive.unarchivedBytes(), leader.nowMs() - archive.oldestUnarchivedMs());
            if (dueInMs == 0) {
                flushTo = applied;
            } else {
                checkWithin(dueInMs);
            }
        }
        if (leader.nowMs() >= retentionAtMs) {
            retentionAtMs = leader.nowMs() + node.retentionCheckMs();
            release.repair(leader);
            keepLocal(leader);
        }
        release.advance(leader);
        checkWithin(retentionAtMs - leader.nowMs());
        advance(leader);
    }

    private void advance(LeaderContext leader) {
        if (stopped) {
            abandon(leader);
            return;
        }
        Upload oldest = inFlight.peekFirst();
        if (oldest != null && !committing) {
            Chunk stored = oldest.stored;
            if (oldest.abandoned) {
                abandon(leader);
            } else if (stored != null) {
                commit(leader, stored, Objects.requireNonNull(oldest.extent));
            }
        }
        if (leader.nowMs() < pausedUntilMs) {
            checkWithin(pausedUntilMs - leader.nowMs());
        } else {
            startNext(leader.machine().archive());
        }
    }

    private void startNext(Archive archive) {
        long first = archive.nextIndex();
        long waitingBytes = Math.max(archive.unarchivedBytes(), growth);
        for (Upload upload : inFlight) {
            Upload.Extent extent = upload.extent;
            if (extent == null || upload.abandoned) {
                return;
            }
            first = extent.lastIndex() + 1;
            waitingBytes -= extent.size();
        }
        boolean full = local.isOn() && waitingBytes >= node.policy().bytes();
        boolean due = inFlight.isEmpty()
                ? full || first <= flushTo
                : full && pauseMs == 0 && inFlight.size() < 2 * node.pool().concurrency();
        if (!due || first > partition.status().appliedIndex()) {
            return;
        }
        if (node.tier().isWritable()) {
            Upload upload = new Upload(partition, first, () -> partition.whileLeading(this::advance));
            inFlight.add(upload);
            node.pool().submit(upload);
        } else {
            checkWithin(StoreWatch.RECHECK_MS);
        }
    }

    private void commit(LeaderContext leader, Chunk chunk, Upload.Extent extent) {
        Decision<Boolean> decision = leader.leader().tier().decideArchived(chunk, extent.lost(), leader.nowMs());
        if (decision instanceof Decision.Await<Boolean> proposed && proposed.answer()) {
            committing = true;
            proposed.entry().whenSettled(outcome -> {
                committing = false;
                if (outcome == Outcome.APPLIED) {
                    inFlight.pollFirst();
                    pauseMs = 0;
                    growth = extent.full() ? Math.max(0, growth - chunk.size()) : 0;
                    partition.whileLeading(this::keepLocal);
                    partition.whileLeading(this::advance);
                }
                checkWithin(0);
            });
        } else if (decision instanceof Decision.Refused<Boolean>) {
            checkWithin(FIRST_PAUSE_MS);
        } else {
            abandon(leader);
        }
    }

    /** Objects that were stored meanwhile are overwritten by the retry, or deleted as orphans. */
    private void abandon(LeaderContext leader) {
        inFlight.forEach(upload -> upload.abandoned = true);
        inFlight.clear();
        pauseMs = Math.min(MAX_PAUSE_MS, Math.max(FIRST_PAUSE_MS, 2 * pauseMs));
        pausedUntilMs = leader.nowMs() + pauseMs;
    }

    /** Not during an outage: the local copy is then the only one that consumers can read. */
    private void keepLocal(LeaderContext leader) {
        LocalRetention keep = local;
        if (keep.isOn() && node.tier().isWritable()) {
            leader.leader().tier().decideKeepLocal(keep.ms(), keep.bytes(), leader.nowMs());
            release.advance(leader);
        }
    }

    private void checkWithin(long ms) {
        long at = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        if (at - nextCheckNanos < 0) {
            nextCheckNanos = at;
        }
    }
}
