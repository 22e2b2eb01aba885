package io.raftmq.broker.gateway.remoting.consume;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a consumer's first heartbeat, which another node may have received. A pull consumer may send none, so a connection that
 * has waited in vain for a group does not wait again for the group's other queues. Thread-safe.
 */
final class HeartbeatWait {
    static final int WAIT_MS = 1_000;
    static final int MAX_REMEMBERED = 1_024;
    static final Duration REMEMBERED_FOR = Duration.ofSeconds(30);
    private static final int RECHECK_MS = 50;

    private final LongSupplier nanos;

    /** When each wait ended without a heartbeat, oldest first. */
    private final Map<Asker, Long> gaveUp = new LinkedHashMap<>();

    /** @param connection the client's address and port */
    record Asker(String connection, String group) {}

    HeartbeatWait(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Completes when the member is known, or the wait is over.
     *
     * @param after completes after that many milliseconds
     */
    CompletableFuture<@Nullable Void> await(
            Asker asker, BooleanSupplier isMember, IntFunction<CompletableFuture<@Nullable Void>> after) {
        return await(asker, isMember, after, WAIT_MS);
    }

    private CompletableFuture<@Nullable Void> await(
            Asker asker,
            BooleanSupplier isMember,
            IntFunction<CompletableFuture<@Nullable Void>> after,
            int remainingMs) {
        if (isMember.getAsBoolean() || gaveUpRecently(asker)) {
            return CompletableFuture.completedFuture(null);
        } else if (remainingMs <= 0) {
            giveUp(asker);
            return CompletableFuture.completedFuture(null);
        }
        return after.apply(RECHECK_MS).thenCompose(due -> await(asker, isMember, after, remainingMs - RECHECK_MS));
    }

    private synchronized boolean gaveUpRecently(Asker asker) {
        Long at = gaveUp.get(asker);
        return at != null && nanos.getAsLong() - at < REMEMBERED_FOR.toNanos();
    }

    private synchronized void giveUp(Asker asker) {
        gaveUp.remove(asker);
        gaveUp.put(asker, nanos.getAsLong());
        if (gaveUp.size() > MAX_REMEMBERED) {
            gaveUp.remove(gaveUp.keySet().iterator().next());
        }
    }
}
