package io.raftmq.client.claim;

import io.netty.util.Timeout;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.proto.ClaimAction;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a claim at every third of its lease until it is stopped, or lost, or it took too long. Thread-safe; never blocks. */
final class ClaimRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimRenewal.class);
    private static final int TURNS_A_LEASE = 3;

    private final ClaimCalls calls;
    private final ClientThreads threads;
    private final ClaimResult claim;
    private final Duration lease;
    private final long endNanos;
    private volatile boolean stopped;

    private ClaimRenewal(ClaimCalls calls, ClientThreads threads, ClaimResult claim, IdempotentOptions options) {
        this.calls = calls;
        this.threads = threads;
        this.claim = claim;
        this.lease = options.lease();
        this.endNanos = System.nanoTime() + options.maxProcessing().toNanos();
    }

    /** Begins; answers what stops it. */
    static Runnable begin(ClaimCalls calls, ClientThreads threads, ClaimResult claim, IdempotentOptions options) {
        ClaimRenewal renewal = new ClaimRenewal(calls, threads, claim, options);
        // A claim that was taken ahead has used up some of its lease.
        Duration used = options.lease().minus(claim.left());
        Duration first = options.lease().dividedBy(TURNS_A_LEASE).minus(used);
        Timeout timeout = threads.after(first.isNegative() ? Duration.ZERO : first, renewal::renew);
        return () -> {
            renewal.stopped = true;
            if (timeout != null) {
                timeout.cancel();
            }
        };
    }

    private void later() {
        threads.after(lease.dividedBy(TURNS_A_LEASE), this::renew);
    }

    private void renew() {
        if (stopped) {
            return;
        }
        if (System.nanoTime() - endNanos >= 0) {
            LOG.warn(
                    "claim {} of {} is no longer renewed: its listener is taking too long", claim.token(), claim.key());
            return;
        }
        CompletableFuture<?> asked;
        try {
            // A renewal on its way when the claim is settled does no harm: a succeeded claim is not renewed any more.
            asked = calls.settle(claim.key(), claim.token(), ClaimAction.CLAIM_RENEW, lease);
        } catch (OutOfMemoryError e) {
            later();
            throw e;
        }
        Completion.then(asked, answer -> later(), this::failed);
    }

    /** The claim is held for two more turns, so the next one may come in time. */
    private void failed(RequestException failure) {
        if (stopped || failure.code() == FailureCode.CLOSED) {
            return;
        }
        boolean lost = failure.code() == FailureCode.CLAIM_LOST;
        LOG.warn(
                "claim {} of {} {}: {}",
                claim.token(),
                claim.key(),
                lost ? "was lost" : "could not be renewed, retrying",
                failure.summary());
        if (!lost) {
            later();
        }
    }
}
