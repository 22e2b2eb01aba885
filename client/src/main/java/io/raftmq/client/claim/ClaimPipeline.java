package io.raftmq.client.claim;

import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.ClaimStatus;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.claim.ClaimBatches.Claim;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs an idempotent listener for one push consumer. The keys of queued messages are claimed ahead in batches. A success is
 * reported before the message is acknowledged, and in the background as far as {@link PendingSuccesses} allows.
 *
 * <p>A claim whose listener has not started should cost no message an attempt. It is therefore released after {@link #MAX_HOLD},
 * half of what other deliveries of the key wait by default, and taken only if it expires before its message's lease, in case this consumer dies. Thread-safe.
 */
public final class ClaimPipeline {
    private static final Duration MAX_HOLD = Duration.ofMillis(500);
    /** Allows for the time until a claim is decided. */
    private static final Duration LEASE_MARGIN = Duration.ofSeconds(2);
    /** The window is refilled in this many parts. */
    private static final int PARTS = 4;

    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final IdempotentListener listener;
    private final IdempotentOptions options;
    private final ClaimBatches batches;
    private final ClientThreads threads;
    private final PendingSuccesses successes;
    private final ClaimWindow window = new ClaimWindow(System.nanoTime());
    /** In the order in which threads will start them; bounded by the consumer's prefetch. */
    private final Queue<Ticket> queued = new ArrayDeque<>();
    /** Tickets that count against the window. */
    private int ahead;

    ClaimPipeline(IdempotentListener listener, IdempotentOptions options, ClaimBatches batches, ClientThreads threads) {
        this.listener = listener;
        this.options = options;
        this.batches = batches;
        this.threads = threads;
        this.successes = new PendingSuccesses(options.maxPendingSuccesses());
    }

    /** Null unless the listener is an idempotent one whose deliveries wait long enough for a key that is claimed ahead. */
    public static @Nullable ClaimPipeline of(MessageListener listener) {
        return listener instanceof IdempotentListener idempotent && waitsLongEnough(idempotent.options())
                ? idempotent.newPipeline()
                : null;
    }

    /** Refuses pending successes in a consumer that could never have one. */
    public static void checkSupported(MessageListener listener, PushConsumerOptions consumer) {
        if (listener instanceof IdempotentListener idempotent
                && idempotent.options().maxPendingSuccesses() > 0
                && (consumer.mode() != PushMode.SHARED
                        || consumer.orderly()
                        || !consumer.interceptors().isEmpty()
                        || !waitsLongEnough(idempotent.options()))) {
            throw new IllegalArgumentException(
                    "maxPendingSuccesses needs a shared group, a consumer that is not orderly"
                            + " and has no interceptors, and a waiting time of at least 1 s; otherwise leave it at 0");
        }
    }

    private static boolean waitsLongEnough(IdempotentOptions options) {
        return options.waiting().compareTo(MAX_HOLD.multipliedBy(2)) >= 0;
    }

    /**
     * Registers a message that is queued for the listener's threads. The ticket must be processed or cancelled.
     *
     * @param leaseEndNanos until when the message's lease surely holds
     */
    public synchronized Ticket enqueue(MessageView message, long leaseEndNanos) {
        dropClosed();
        Ticket ticket = new Ticket(message, leaseEndNanos - options.lease().toNanos() - LEASE_MARGIN.toNanos());
        queued.add(ticket);
        return ticket;
    }

    private void dropClosed() {
        while (!queued.isEmpty() && queued.element().closed) {
            queued.remove();
        }
    }

    /** Runs on a listener thread, because keys come from the application's code. */
    private void claimAhead() {
        List<Ticket> tickets = nextPart();
        if (tickets.isEmpty()) {
            return;
        }
        List<@Nullable Claim> prepared = new ArrayList<>(tickets.size());
        tickets.forEach(ticket -> prepared.add(ticket.prepareAhead()));
        List<Claim> claims = new ArrayList<>(tickets.size());
        synchronized (this) {
            long now = System.nanoTime();
            for (int i = 0; i < tickets.size(); i++) {
                Claim claim = prepared.get(i);
                if (claim != null && tickets.get(i).hold(claim, now)) {
                    claims.add(claim);
                }
            }
        }
        try {
            batches.submit(claims);
        } finally {
            threads.after(MAX_HOLD, () -> tickets.forEach(Ticket::cancel));
        }
    }

    private synchronized List<Ticket> nextPart() {
        dropClosed();
        int size = window.size(System.nanoTime());
        int part = Math.max(1, size / PARTS);
        if (ahead + part > size || queued.isEmpty()) {
            return List.of();
        }
        List<Ticket> tickets = new ArrayList<>(Math.min(part, queued.size()));
        while (tickets.size() < part && !queued.isEmpty()) {
            Ticket ticket = queued.remove();
            if (!ticket.closed) {
                ticket.inWindow = true;
                ahead++;
                tickets.add(ticket);
            }
        }
        return tickets;
    }

    /** Completes, never with a failure, when the claim is released or turns out not to be granted. */
    private CompletableFuture<?> release(Claim claim) {
        return claim.result()
                .thenCompose(answer -> {
                    ClaimResult result = LeaderClaims.result(claim.key(), answer);
                    return result.isGranted()
                            ? batches.settle(claim, result.token(), ClaimAction.CLAIM_RELEASE, Duration.ZERO)
                                    .thenApply(done -> true)
                            : CompletableFuture.completedFuture(true);
                })
                .exceptionally(failure -> false); // it expires by itself
    }

    /** One delivery. Its fields are guarded by the pipeline. */
    public final class Ticket {
        /** A claim that is taken later may outlast the message's lease. */
        private final long latestClaimNanos;
        /** Null once it is not needed here, since the expiry timer keeps the ticket. */
        private volatile @Nullable MessageView message;

        private boolean inWindow;
        /** Processed, cancelled or expired: no claim is taken ahead any more. */
        private boolean closed;

        private @Nullable Claim held;
        private long heldSinceNanos;
        private volatile CompletableFuture<?> pending = DONE;

        private Ticket(MessageView message, long latestClaimNanos) {
            this.message = message;
            this.latestClaimNanos = latestClaimNanos;
        }

        /** Completes, never with a failure, when what was sent in the background for this delivery has been answered. */
        public CompletableFuture<?> pending() {
            return pending;
        }

        /** Releases the claim that was taken ahead, unless processing has begun. */
        public void cancel() {
            CompletableFuture<Boolean> released;
            Claim claim;
            synchronized (ClaimPipeline.this) {
                claim = close();
                if (claim == null) {
                    return;
                }
                released = new CompletableFuture<>();
                pending = released;
            }
            var unused = release(claim).thenRun(() -> released.complete(true));
        }

        /** Returns the claim that was taken ahead, the first time only. */
        private @Nullable Claim close() {
            Claim claim = held;
            ahead -= inWindow ? 1 : 0;
            inWindow = false;
            closed = true;
            held = null;
            message = null;
            return claim;
        }

        private boolean hold(Claim claim, long nowNanos) {
            if (closed) {
                return false;
            }
            held = claim;
            heldSinceNanos = nowNanos;
            return true;
        }

        private boolean mayBatch() {
            return batches.isSupported() && System.nanoTime() - latestClaimNanos <= 0;
        }

        private @Nullable Claim prepareAhead() {
            MessageView waiting = message;
            try {
                return waiting == null || !mayBatch() ? null : prepare(listener.keyOf(waiting));
            } catch (RuntimeException | Error e) {
                return null; // it is thrown again when the message is processed, and fails that message alone
            }
        }

        private @Nullable Claim prepare(@Nullable ClaimKey key) {
            ClaimBatches.Home home = key == null ? null : batches.homeOf(key);
            return key == null || home == null ? null : Claim.of(home, key, options.lease());
        }

        /** Calls the listener like {@link MessageListener#onMessage}. The outcome counts once {@link #pending} is complete. */
        public ConsumeResult process(MessageView delivered) {
            claimAhead();
            try {
                Claim claim;
                long sinceNanos;
                synchronized (ClaimPipeline.this) {
                    sinceNanos = heldSinceNanos;
                    // The timer may be late, as after a pause of the process.
                    claim = held != null && System.nanoTime() - sinceNanos > MAX_HOLD.toNanos() ? null : close();
                }
                if (claim == null) {
                    cancel();
                }
                return process(delivered, claim, sinceNanos);
            } finally {
                synchronized (ClaimPipeline.this) {
                    window.processed(System.nanoTime());
                }
            }
        }

        private ConsumeResult process(MessageView delivered, @Nullable Claim taken, long takenNanos) {
            ClaimKey key = taken != null ? taken.key() : listener.keyOf(delivered);
            Claim claim = taken;
            ClaimResult result;
            ClaimWatch.claiming(delivered);
            try {
                var unused = Blocking.await(pending);
                result = claim == null ? null : await(claim, takenNanos);
                if (result == null) {
                    // Queued behind this consumer's own successes, one of which may be of the same key.
                    claim = mayBatch() ? prepare(key) : null;
                    if (claim != null) {
                        batches.submit(List.of(claim));
                        result = await(claim, System.nanoTime());
                    }
                }
            } catch (RaftMqException e) {
                return listener.unclaimed(e);
            }
            ClaimWatch.answered(delivered);
            if (claim == null || result == null) {
                return listener.claimAndProcess(delivered, key);
            }
            Claim granted = claim;
            return result.isGranted()
                    ? listener.process(delivered, result, done -> succeed(granted, done))
                    : ConsumeResult.SUCCESS;
        }

        /** Null unless the key is granted or has succeeded. */
        private @Nullable ClaimResult await(Claim claim, long sinceNanos) {
            ClaimResponse answer;
            try {
                answer = Blocking.await(claim.result());
            } catch (RaftMqException e) {
                pending = release(claim); // after an interrupt it may still be granted
                throw e;
            }
            ClaimStatus status = LeaderClaims.result(claim.key(), answer).status();
            return status == ClaimStatus.GRANTED || status == ClaimStatus.SUCCEEDED
                    ? new ClaimResult(
                            claim.key(),
                            status,
                            answer.getToken(),
                            options.lease().minusNanos(System.nanoTime() - sinceNanos))
                    : null;
        }

        private void succeed(Claim claim, ClaimResult granted) {
            pending = Completion.after(
                    batches.settle(claim, granted.token(), ClaimAction.CLAIM_SUCCEED, options.kept()),
                    done -> {},
                    failure -> listener.unreported(granted, true, failure.summary()));
            successes.add(pending);
        }
    }
}
