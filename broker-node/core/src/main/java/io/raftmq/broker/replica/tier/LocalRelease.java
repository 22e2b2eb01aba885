package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;

/**
 * Gives up a partition's local copies once their objects were found in the store, and has damaged objects uploaded again while their
 * entries are local. Runs on the partition's loop.
 */
final class LocalRelease {
    private static final int CHUNKS_PER_CHECK = 32;
    private static final long FIRST_PAUSE_MS = 250;
    private static final long MAX_PAUSE_MS = 30_000;

    private final PartitionRuntime partition;
    private final PartitionUploader.Shared node;

    /** Cleared by the pool's thread, since a replica that has stopped leading drops the result. */
    private volatile boolean checking;

    private Backoff retries = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);

    LocalRelease(PartitionRuntime partition, PartitionUploader.Shared node) {
        this.partition = partition;
        this.node = node;
    }

    /** Checks the objects that local retention or disk pressure waits for. */
    void advance(LeaderContext leader) {
        long wanted = leader.leader().tier().uncheckedBelow();
        if (wanted == 0 || !retries.isDue(leader.nowMs()) || !isReady()) {
            return;
        }
        Archive archive = leader.machine().archive();
        List<Chunk> chunks = archive.liveChunks(archive.localRaftIndex(), CHUNKS_PER_CHECK).stream()
                .filter(chunk -> chunk.firstIndex() < wanted)
                .toList();
        long end = chunks.size() < CHUNKS_PER_CHECK
                ? wanted
                : Math.min(wanted, chunks.get(chunks.size() - 1).lastIndex() + 1);
        check(chunks, (now, found) -> {
            boolean failed = found < chunks.size();
            now.leader().tier().confirmStored(failed ? chunks.get(found).firstIndex() : end, failed);
            if (failed) {
                pause(now, chunks.get(found));
            } else {
                retries = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
            }
            release(now);
        });
    }

    /** Takes up what the scrub or a backup has found, without waiting for the local retention. */
    void repair(LeaderContext leader) {
        Archive archive = leader.machine().archive();
        List<Chunk> chunks = new ArrayList<>();
        for (String key : node.damaged().recent()) {
            long first = key.startsWith(TierStore.prefix(partition.id())) ? TierStore.firstIndexOf(key) : -1;
            Chunk chunk =
                    first >= Objects.requireNonNull(partition.group()).firstIndex() ? archive.chunkOf(first) : null;
            if (chunk != null && key.equals(TierStore.key(partition.id(), chunk))) {
                chunks.add(chunk);
            }
        }
        if (!chunks.isEmpty() && isReady()) {
            check(chunks, (now, found) -> advance(now));
        }
    }

    private void pause(LeaderContext leader, Chunk missed) {
        retries.done(leader.nowMs());
        Archive archive = leader.machine().archive();
        String key = TierStore.key(partition.id(), missed);
        if (missed.equals(archive.chunkOf(missed.firstIndex()))) {
            node.damaged()
                    .describe(
                            key,
                            archive.contents(missed.entries())
                                    .describe(node.tier().nameOf(partition.id())));
        } else {
            node.damaged().forget(key::equals); // it has expired or was replaced meanwhile
        }
    }

    private boolean isReady() {
        return !checking && node.tier().isWritable();
    }

    private void check(List<Chunk> chunks, ObjIntConsumer<LeaderContext> then) {
        checking = true;
        node.pool().ensureStored(partition, chunks, found -> {
            checking = false;
            partition.whileLeading(now -> then.accept(now, found));
        });
    }

    private void release(LeaderContext leader) {
        if (leader.leader().tier().decideCatchUp(leader.nowMs()) instanceof Decision.Await<Boolean> step) {
            step.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    partition.whileLeading(this::release);
                }
            });
        } else {
            advance(leader);
        }
    }
}
