package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.Backoff;
import io.raftmq.client.wire.ErrorCode.Retry;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One partition sender's streak of failures: when to look for another leader, and how long to back off. Guarded by the sender. */
final class SendRetries {
    private static final Duration LOOK_FOR_LEADER = Duration.ofSeconds(3);
    private static final Duration LEADERLESS_BEFORE_MOVING = Duration.ofSeconds(5);

    private final PartitionLink link;
    private final Backoff backoff = new Backoff(ThreadLocalRandom.current());
    private boolean healed;
    private boolean failing;
    private @Nullable RequestException throttled;
    private long failingSinceNanos;
    private long nextLookNanos = System.nanoTime();

    SendRetries(PartitionLink link) {
        this.link = link;
    }

    void succeeded() {
        failing = false;
        throttled = null;
        backoff.reset();
    }

    /** @param target null if nothing was sent */
    void failed(PartitionLink.@Nullable Target target, RequestException failure) {
        throttled = failure.code() == FailureCode.QUOTA_EXCEEDED ? failure : null;
        if (!failing) {
            failing = true;
            failingSinceNanos = System.nanoTime();
        }
        if (target != null && (failure.retry() == Retry.REFRESH_ROUTE || (failure.mayHaveMoved() && isTimeToLook()))) {
            healed |= link.heal(target, failure);
        }
    }

    /** A full disk is reported for a long time and by every partition of the node, so route lookups are spaced out. */
    private boolean isTimeToLook() {
        long now = System.nanoTime();
        if (now - nextLookNanos < 0) {
            return false;
        }
        nextLookNanos = now + LOOK_FOR_LEADER.toNanos();
        return true;
    }

    /** The backoff before the next attempt. */
    Duration pause(RequestException failure) {
        Duration pause = backoff.next(failure, healed);
        healed = false;
        return link.paced(pause);
    }

    /** The latest failure, if it was flow control. It is also why the batches behind it are not sent. */
    @Nullable
    RequestException throttled() {
        return throttled;
    }

    boolean isFailing() {
        return failing;
    }

    boolean isLongLeaderless(long nowNanos) {
        return failing && nowNanos - failingSinceNanos > LEADERLESS_BEFORE_MOVING.toNanos() && link.target() == null;
    }
}
