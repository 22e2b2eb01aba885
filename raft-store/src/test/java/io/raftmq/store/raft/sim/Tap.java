package io.raftmq.store.raft.sim;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** What the {@link Network} does to one group's requests, and what it has seen of them. */
final class Tap {
    /** The pre-vote requests that were delivered since the last vote request. */
    final AtomicInteger preVotesInARow = new AtomicInteger();

    /** The nodes whose pre-vote or vote requests were delivered. */
    final Set<Character> candidates = ConcurrentHashMap.newKeySet();

    /** Leaders of this term and earlier ones reach nobody. */
    volatile long mutedTerm;

    /** Whether a leader's requests that a successor stand for election are lost. */
    volatile boolean losesHandovers;

    private final Ledger ledger;
    private final Map<Character, Stall> stalls = new ConcurrentHashMap<>();

    private static final class Stall {
        final long limit;
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        volatile boolean reached;

        Stall(long limit) {
            this.limit = limit;
        }
    }

    Tap(Ledger ledger) {
        this.ledger = ledger;
    }

    /** No entry after {@code limit} reaches {@code node}; with a negative limit no heartbeat or vote request does either. */
    void stall(char node, long limit) {
        end(stalls.put(node, new Stall(limit)));
    }

    void unstall(char node) {
        end(stalls.remove(node));
    }

    boolean isDeaf(char node) {
        Stall stall = stalls.get(node);
        return stall != null && stall.limit < 0;
    }

    Set<Character> stalled() {
        return stalls.keySet();
    }

    private static void end(@Nullable Stall stall) {
        if (stall != null) {
            stall.ended.complete(true);
        }
    }

    /**
     * {@code from} acts as the leader of {@code term}, and sends entries up to {@code last} (0: none). Answers the highest index
     * that is let through, or -1 if the request is not.
     */
    long limit(char from, char to, long term, long last) {
        ledger.leads(from, term);
        Stall stall = stalls.get(to);
        if (stall != null && last > stall.limit) {
            stall.reached = true;
        }
        return term <= mutedTerm ? -1 : stall == null ? Long.MAX_VALUE : stall.limit;
    }

    /** What a probe of {@code to} waits for, if anything. Else the leader would resend the stalled entries ten times a second. */
    @Nullable
    CompletableFuture<Boolean> probeDelay(char to) {
        Stall stall = stalls.get(to);
        return stall == null || !stall.reached
                ? null
                : stall.ended.copy().completeOnTimeout(false, 2, TimeUnit.SECONDS);
    }
}
