package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.broker.gateway.remoting.codec.PopReceipt;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Settles popped messages, and remembers those that a push consumer holds. It drops what it has prefetched when it shuts down, and
 * the other members should not have to wait for that. Owned by the connection's event loop.
 */
final class PopLeases {
    /** Keeps the lease of a last attempt until the node has noticed its expiry. */
    private static final int EXPIRY_GRACE_MS = 5_000;

    private final PopClient client;
    private final LeaseCalls calls;
    private final PopWindow window;

    /** The pops that wait for room, one for each topic. They take turns. */
    private final ArrayDeque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();

    PopLeases(PopClient client, String group, PopWindow window) {
        this.window = window;
        this.client = client;
        this.calls = new LeaseCalls(client, group);
    }

    int room() {
        return window.room();
    }

    /** Completes when an outcome has made room, or after that time. */
    CompletableFuture<?> awaitRoom(long maxWaitMs) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(turn);
        var timer = client.later(maxWaitMs, () -> turn.complete(waiting.remove(turn)));
        return turn.thenRun(() -> timer.cancel(false));
    }

    /** See {@link PopWindow#delivered}. */
    void hold(List<PopReceipt> receipts, List<Long> suspectOffsets, int invisibleMs) {
        if (!suspectOffsets.isEmpty()) {
            forgetExpired();
        }
        window.delivered(receipts, suspectOffsets, invisibleMs, client.nowMs());
        reportBegun();
    }

    /** The consumer has reported an outcome. */
    void finished(PopReceipt receipt) {
        window.finished(receipt, client.nowMs());
        reportBegun();
        if (room() > 0 && !waiting.isEmpty()) {
            CompletableFuture<Boolean> turn = waiting.remove();
            // After the other acks that were read from the socket in the same turn.
            client.loop().execute(() -> turn.complete(true));
        }
    }

    /**
     * Java's client sends nothing for some failures, such as that of a young message with a retry limit of 0. Its count tells those
     * from messages that still wait. If it gives none, the next call asks again.
     */
    void checkUnanswered(Supplier<CompletableFuture<OptionalInt>> askUnfinished) {
        List<PopReceipt> unanswered = window.unanswered(client.nowMs());
        if (!unanswered.isEmpty()) {
            var unused = askUnfinished.get().thenAccept(count -> count.ifPresent(known -> confirm(unanswered, known)));
        }
    }

    private void confirm(List<PopReceipt> unanswered, int unfinished) {
        window.confirm(unanswered, unfinished, client.nowMs(), (receipt, leftMs) -> {
            var unused = settle(receipt, LeaseCalls.Kind.RENEW, leftMs + EXPIRY_GRACE_MS, "");
        });
        reportBegun();
    }

    /** If a report fails, the suspect gets one more delivery. */
    private void reportBegun() {
        window.takeBegun(client.nowMs(), (receipt, leftMs) -> {
            var unused = settle(receipt, LeaseCalls.Kind.BEGIN, Math.max(Pop.MIN_INVISIBLE_MS, leftMs), "");
        });
    }

    /** See {@link LeaseCalls#failSuspects}. */
    void failSuspects(Leased leased) {
        calls.failSuspects(leased);
    }

    /** See {@link LeaseCalls#submit}. */
    CompletableFuture<Boolean> settle(PopReceipt receipt, LeaseCalls.Kind kind, int invisibleMs, String note) {
        return calls.submit(
                new Source(receipt.topicUid(), receipt.partition(), ""),
                kind,
                invisibleMs,
                note,
                LeaseCalls.runOf(receipt.offset(), receipt.leaseId()));
    }

    /** Makes the messages visible again, without counting an attempt. */
    CompletableFuture<?> handBack(List<PopReceipt> receipts) {
        return Futures.all(receipts.stream()
                .map(receipt -> settle(receipt, LeaseCalls.Kind.RENEW, 0, ""))
                .toList());
    }

    CompletableFuture<?> handBackHeld() {
        return handBack(window.drain());
    }

    void forgetExpired() {
        for (PopReceipt failed : window.forgetExpired(client.nowMs())) {
            var unused = settle(failed, LeaseCalls.Kind.DEAD_LETTER, 0, PopDelivery.EXHAUSTED);
        }
    }
}
