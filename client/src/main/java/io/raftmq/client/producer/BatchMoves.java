package io.raftmq.client.producer;

import io.raftmq.client.net.ClientThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Moves batches from a partition that cannot take them to another one. Guarded by the first partition's sender. */
final class BatchMoves {
    private final PartitionLink link;
    private final PartitionSender.Relocation relocation;
    private final ClientThreads threads;
    private final Completions completions;
    /** Handed to other partitions, where they may not have arrived yet. */
    private final List<Batch> moved = new ArrayList<>();

    BatchMoves(
            PartitionLink link, PartitionSender.Relocation relocation, ClientThreads threads, Completions completions) {
        this.link = link;
        this.relocation = relocation;
        this.threads = threads;
        this.completions = completions;
    }

    /** Returns whether batches were moved; the queue's sequences then start again. Nothing moves that may have been stored. */
    boolean moveAway(PartitionSender from, BatchQueue queue, boolean leaderless) {
        boolean wanted = (leaderless || link.isBeyondTopic())
                && queue.unresolved().stream().noneMatch(Batch::isOutcomeUnknown)
                && queue.hasMovable();
        PartitionSender other = wanted ? relocation.instead(from) : null;
        if (other == null) {
            return false;
        }
        List<Batch> moving = queue.takeMovable();
        moved.removeIf(Batch::isEnded);
        moved.addAll(moving);
        // Not under this sender's lock, since the other has its own, and not on a thread that the application can
        // block.
        if (threads.after(Duration.ZERO, () -> other.adopt(moving)) == null) {
            moving.forEach(batch -> completions.failed(batch, PartitionSender.closed()));
        }
        return true;
    }

    /** Completes when everything moved so far is stored or has failed. */
    CompletableFuture<?> drained() {
        moved.removeIf(Batch::isEnded);
        return CompletableFuture.allOf(moved.stream().map(Batch::ended).toArray(CompletableFuture<?>[]::new));
    }
}
