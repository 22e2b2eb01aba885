package io.raftmq.store.transport.liveness;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.LeaderStatus;
import io.raftmq.store.transport.liveness.QuorumRound.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out after a pause of this process whether a replica still leads. It sends each voter a heartbeat, and the replica keeps
 * leading if a quorum accepts its term. It steps down if a voter has a later term, or if no quorum responds. Thread-safe.
 */
public final class TermConfirmation {
    private static final long RETRY_MILLIS = 50;
    /** A long pause ends the connections. Until they can have been made again, suspect peers do not end the leadership. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** For voters whose nodes are healthy. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Node node;
    private final ReplicaElections replica;
    private final LongSupplier pauses;
    private final BiConsumer<PeerId, Consumer<Verdict>> heartbeat;
    private final ElectionDirector director;
    private volatile long confirmedPauses;
    private volatile @Nullable Round round;

    TermConfirmation(
            Node node,
            ReplicaElections replica,
            LongSupplier pauses,
            BiConsumer<PeerId, Consumer<Verdict>> heartbeat,
            ElectionDirector director) {
        this.node = node;
        this.replica = replica;
        this.pauses = pauses;
        this.heartbeat = heartbeat;
        this.director = director;
        this.confirmedPauses = pauses.getAsLong();
    }

    /** See {@link io.raftmq.store.RaftGroup#leaderStatus}. Starts the confirmation if one is due. Does not block. */
    public LeaderStatus status(Runnable askAgain) {
        if (pauses.getAsLong() == confirmedPauses) {
            return LeaderStatus.CONFIRMED;
        }
        if (!leads()) {
            return LeaderStatus.ENDED;
        }
        var unused = runningRound().ended.thenRun(askAgain);
        return LeaderStatus.CONFIRMING;
    }

    private boolean leads() {
        return replica.isLeader() && !replica.isStopped();
    }

    private synchronized Round runningRound() {
        Round running = round;
        if (running == null || running.ended.isDone()) {
            running = new Round();
            round = running;
            director.onWorker(running::advance);
        }
        return running;
    }

    /** Releases those who wait, after the replica has stopped or stepped down. */
    public synchronized void stop() {
        if (round != null) {
            round.ended.complete(null);
        }
    }

    /** Its heartbeats leave after the pause that it is for, so no response can be from before that. */
    private final class Round {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final long startNanos = System.nanoTime();
        private final long forPauses = pauses.getAsLong();
        private final QuorumRound heartbeats = new QuorumRound(node.getNodeId().getPeerId(), heartbeat, this::decided);
        private volatile boolean replaced;

        /** Repeats itself until the round ends. Waits for the group's lock. */
        void advance() {
            if (ended.isDone()) {
                return;
            }
            try {
                long elapsed = System.nanoTime() - startNanos;
                long limit = replica.seemsHopeless() ? RECONNECT_NANOS : TIMEOUT_NANOS;
                if (!leads() || pauses.getAsLong() != forPauses) {
                    ended.complete(null);
                    status(() -> {});
                } else if (replaced || elapsed > director.timeoutScale().ofNanos(limit)) {
                    stepDown();
                } else {
                    heartbeats.ask(replica.quorum());
                }
            } finally {
                director.after(
                        director.timeoutScale().forReplicas(RETRY_MILLIS), () -> director.onWorker(this::advance));
            }
        }

        private void decided(Verdict verdict) {
            if (verdict == Verdict.LATER_TERM) {
                replaced = true;
                director.onWorker(this::stepDown);
            } else if (verdict == Verdict.ACCEPTED && !replaced && !ended.isDone()) {
                confirmedPauses = forPauses;
                ended.complete(null);
            }
        }

        private void stepDown() {
            if (!ended.isDone()) {
                replica.stepDown();
            }
            if (!leads()) {
                ended.complete(null);
            }
        }
    }
}
