package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.decide.TierDecider;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.store.GroupId;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A partition during one leadership of this node, for threads that may block. Calls throw {@link Unavailable} once that has ended. */
interface ArchiveLeader {

    /** The leader cannot do this now. A later round or the next leader repeats the work. */
    final class Unavailable extends Exception {
        private static final long serialVersionUID = 1;

        Unavailable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    GroupId id();

    long appliedIndex();

    /** Whether a backup is copying its chunks. */
    boolean isHeld();

    /** Runs a short query on the applied state, with the group time. */
    <T> T read(BiFunction<Archive, Long, T> query) throws Unavailable, InterruptedException;

    /** Returns the decision's result once it is applied. */
    boolean commit(BiFunction<TierDecider, Long, Decision<Boolean>> decide) throws Unavailable, InterruptedException;

    /** Returns once a quorum has confirmed the leadership, and all earlier commits are applied. */
    void readBarrier() throws Unavailable, InterruptedException;

    /** Asks no other node. */
    void requireLeading() throws Unavailable;
}
