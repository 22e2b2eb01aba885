package io.raftmq.broker.gateway.common;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.client.wire.proto.Failure;
import java.util.ArrayDeque;

/** One batch's attempts to find a leader. It ends the sends, in the batch and behind it, whose {@link LeaderWait} is over. */
final class LeaderSearch {
    private final SendBatch batch;
    private final ArrayDeque<PendingSend> queue;
    private final boolean firstElection;
    private long sinceNanos = System.nanoTime();
    private boolean refused;
    private boolean overdue;

    LeaderSearch(SendBatch batch, ArrayDeque<PendingSend> queue, boolean firstElection) {
        this.batch = batch;
        this.queue = queue;
        this.firstElection = firstElection;
    }

    /** After an attempt that found no leader: whether all sends of the batch wait for another. */
    boolean continuesAfter(Failure failure) {
        if (!refused) {
            refused = true;
            sinceNanos = System.nanoTime(); // the wait for a slow leader does not count
        }
        failQueued(failure);
        overdue = batch.has(send -> isOver(send, failure.getOutcomeUnknown()));
        return !overdue;
    }

    /** The batch has failed. If only some of its sends have caused that, the others return to the queue. */
    void failed(Throwable why) {
        if (!batch.isWanted()) {
            batch.failOnly(send -> send.givenUp().getAsBoolean(), why, queue);
            return;
        }
        if (why instanceof CallFailedException failed && Futures.isUnavailable(failed)) {
            failQueued(failed.failure());
        }
        batch.failOnly(send -> !overdue || isOver(send, false), why, queue);
    }

    private void failQueued(Failure why) {
        for (int left = queue.size(); left > 0; left--) {
            PendingSend send = queue.remove();
            if (isOver(send, false)) {
                send.result()
                        .completeExceptionally(new CallFailedException(
                                why.toBuilder().setOutcomeUnknown(false).build()));
            } else {
                queue.add(send);
            }
        }
    }

    private boolean isOver(PendingSend send, boolean mayBeStored) {
        return send.leaderWait().isOver(sinceNanos, firstElection, mayBeStored);
    }
}
