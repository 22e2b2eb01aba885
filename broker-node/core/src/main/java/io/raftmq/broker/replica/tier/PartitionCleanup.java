package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.DeadChunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Deletes one partition's expired chunks and orphaned objects, during one leadership. Blocks; used by one thread. */
final class PartitionCleanup {
    /** Holds are not replicated, so a running backup needs time to renew its hold at a new leader. */
    private static final long HOLD_RENEWAL_MS = 60_000;

    private final ArchiveLeader leader;
    private final CleanupStore store;
    private final String ownPrefix;
    private final LongConsumer uploadNow;
    private final Backoff listings;
    private final long deleteFromMs;

    /** The objects above the archive's end at the last listing. */
    private Set<String> uncommitted = Set.of();

    /** The orphans of the last listing that were not yet due. */
    private final List<String> waiting = new ArrayList<>();

    PartitionCleanup(ArchiveLeader leader, CleanupStore store, String ownPrefix, LongConsumer uploadNow, long nowMs) {
        this.leader = leader;
        this.store = store;
        this.ownPrefix = ownPrefix;
        this.uploadNow = uploadNow;
        listings = store.listings();
        deleteFromMs = nowMs + Math.min(HOLD_RENEWAL_MS, store.delay().millis());
    }

    /** Returns whether more is due now. */
    boolean run(long nowMs) throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        long due = expiredThrough(nowMs);
        boolean more = due > 0 && nowMs >= deleteFromMs && deleteExpired(due);
        boolean list = listings.isDue(nowMs)
                || waiting.stream().anyMatch(key -> store.delay().isDue(key, nowMs));
        if (list && !deleteOrphans(nowMs)) {
            listings.done(nowMs);
        }
        return more;
    }

    /** The last index of the dead chunks that have waited, or 0. */
    private long expiredThrough(long nowMs) throws ArchiveLeader.Unavailable, InterruptedException {
        long dead = leader.read((archive, groupMs) -> archive.deadThrough());
        if (dead == 0) {
            store.delay().forget(ownPrefix);
            return 0;
        }
        return store.delay().dueThrough(ownPrefix, dead, nowMs);
    }

    private boolean deleteExpired(long dueThrough) throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        List<Chunk> due = leader.read((archive, nowMs) -> archive.deadChunks(0, CleanupStore.STEP).stream()
                .takeWhile(dead -> dead.chunk().lastIndex() <= dueThrough)
                .map(DeadChunk::chunk)
                .toList());
        if (due.isEmpty() || leader.isHeld()) {
            return false;
        }
        // A deposed leader's dead chunks may be live again after a restore or a recovery.
        leader.readBarrier();
        for (Chunk chunk : due) {
            delete(TierStore.key(leader.id(), chunk));
        }
        long through = due.get(due.size() - 1).lastIndex();
        leader.commit((tier, nowMs) -> tier.decideRemoveDeleted(through, nowMs));
        return due.size() == CleanupStore.STEP;
    }

    /** Returns whether to look again in the next round. */
    private boolean deleteOrphans(long nowMs) throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        List<String> keys = store.chunkKeys(ownPrefix);
        waiting.clear();
        if (keys.isEmpty()) {
            return false;
        }
        leader.readBarrier();
        for (int i = 0; i < keys.size(); i += CleanupStore.STEP) {
            List<String> page = keys.subList(i, Math.min(keys.size(), i + CleanupStore.STEP));
            for (String key : leader.read((archive, groupMs) ->
                    page.stream().filter(each -> isOrphan(each, archive)).toList())) {
                if (store.delay().isDue(key, nowMs)) {
                    delete(key);
                    store.delay().forget(key);
                } else {
                    waiting.add(key);
                }
            }
        }
        return repeatInterruptedUpload(keys);
    }

    /** An unlisted object that starts within the archive can never be committed, except to replace a chunk with the same entries. */
    private boolean isOrphan(String key, Archive archive) {
        long first = TierStore.firstIndexOf(key);
        Chunk listed = archive.listedChunkOf(first);
        return first <= archive.archivedTo()
                && (listed == null
                        || !key.matches(".*/log-" + listed.firstIndex() + "-" + listed.lastIndex() + "-[0-9a-f]+"));
    }

    /** An object above the archive's end must stay until an upload passes it. None would come if the partition is idle or its tier is off. */
    private boolean repeatInterruptedUpload(List<String> keys) throws ArchiveLeader.Unavailable, InterruptedException {
        long next = leader.read((archive, nowMs) -> archive.nextIndex());
        long archivedTo = leader.read((archive, nowMs) -> archive.archivedTo());
        long applied = leader.appliedIndex();
        Set<String> before = uncommitted;
        uncommitted = keys.stream()
                .filter(key -> TierStore.firstIndexOf(key) > archivedTo && TierStore.firstIndexOf(key) <= applied)
                .collect(Collectors.toSet());
        boolean interrupted = next <= applied && !Collections.disjoint(before, uncommitted);
        if (interrupted) {
            // The upload may only be slow. Once it is committed, this request has no effect.
            uploadNow.accept(next);
        }
        return interrupted;
    }

    private void delete(String key) throws IOException, ArchiveLeader.Unavailable {
        leader.requireLeading();
        store.delete(key);
    }
}
