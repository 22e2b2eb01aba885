package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.gateway.remoting.codec.PopReceipt;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Models a POP push consumer's thread pool. The client queues what it pops, and silently drops a message whose invisible time ends
 * there. It is therefore given only what it finishes in half of that time. Not thread-safe.
 */
final class PopWindow {
    /** Also bounds what the node remembers for a consumer. */
    private static final int MAX_HELD = 4_096;

    /** By then the client has queued a delivery, and has answered most. */
    private static final int ANSWER_MS = 2_000;

    /** A client's count stays too high after it fails to report a batch. One that has held nothing this long gets a message anyway. */
    private static final int PROBE_MS = 60_000;

    /** @param position in the client's queue at its delivery, from 1 */
    private record Held(long deliveredMs, int invisibleMs, int position) {
        long leftMs(long nowMs) {
            return deliveredMs + invisibleMs - nowMs;
        }
    }

    /** @param batchSize the most messages in one listener call */
    record Pool(int threads, int batchSize) {
        static final Pool DEFAULT = new Pool(20, 1);

        int capacity() {
            return (int) Math.min(MAX_HELD, (long) threads * batchSize);
        }
    }

    private final Map<PopReceipt, Held> held = new HashMap<>();

    /** For each waiting suspect, the number of outcomes after which a thread has taken it. */
    private final Map<PopReceipt, Long> suspects = new HashMap<>();

    /** The held messages whose last attempt has reached the listener. */
    private final Set<PopReceipt> lastAttempts = new HashSet<>();

    private long lastHeldMs;
    private boolean probing;
    private Pool pool = Pool.DEFAULT;
    private int limit;
    private long outcomes;

    /** Includes expired messages, which may still occupy a thread. */
    private int unfinished;

    void setPool(Pool reported) {
        pool = reported;
    }

    /** How many more messages the consumer may get. */
    int room() {
        return Math.max(probing ? 1 : 0, Math.max(limit, pool.capacity()) - unfinished);
    }

    /** @param suspectOffsets the messages whose leases have expired repeatedly */
    void delivered(List<PopReceipt> receipts, List<Long> suspectOffsets, int invisibleMs, long nowMs) {
        int ahead = Math.max(unfinished, held.size());
        for (int i = 0; i < receipts.size() && held.size() < MAX_HELD; i++) {
            PopReceipt receipt = receipts.get(i);
            held.put(receipt, new Held(nowMs, invisibleMs, unfinished + i + 1));
            if (suspectOffsets.contains(receipt.offset())) {
                suspects.put(receipt, outcomes + ahead + i - i % pool.batchSize() + 1 - pool.threads());
            }
        }
        unfinished += receipts.size();
        lastHeldMs = nowMs;
        probing = false;
    }

    /** The listener has returned, with any result. */
    void finished(PopReceipt receipt, long nowMs) {
        Held message = held.remove(receipt);
        suspects.remove(receipt);
        lastAttempts.remove(receipt);
        if (message != null) {
            outcomes++;
            unfinished = Math.max(0, unfinished - 1);
            long inHalfTheTime = (long) Math.max(message.position, pool.threads())
                    * message.invisibleMs
                    / (2 * Math.max(1, nowMs - message.deliveredMs));
            int grown = Math.max(Math.max(limit, pool.capacity()) + 1, message.position);
            limit = (int) Math.min(inHalfTheTime, Math.min(MAX_HELD, grown));
        }
    }

    /** Passes on, once, each suspect that has reached the listener, with the rest of its invisible time. */
    void takeBegun(long nowMs, ObjIntConsumer<PopReceipt> begun) {
        suspects.entrySet().removeIf(suspect -> {
            Held message = held.get(suspect.getKey());
            if (message == null || message.leftMs(nowMs) <= 0) {
                return true;
            }
            if (suspect.getValue() > outcomes) {
                return false;
            }
            begun.accept(suspect.getKey(), (int) message.leftMs(nowMs));
            return true;
        });
    }

    /** @param reported the client's own count of unfinished messages, if it has told */
    void recount(OptionalInt reported) {
        unfinished = reported.orElse(held.size());
    }

    /** The suspects and last attempts that have had no outcome for a while, and are not known to have reached the listener. */
    List<PopReceipt> unanswered(long nowMs) {
        return held.entrySet().stream()
                .filter(each -> nowMs - each.getValue().deliveredMs >= ANSWER_MS)
                .map(Map.Entry::getKey)
                .filter(receipt -> suspects.containsKey(receipt)
                        || (receipt.kind() == PopReceipt.Kind.LAST && !lastAttempts.contains(receipt)))
                .toList();
    }

    /**
     * If no message waits for a thread, all that were {@link #unanswered} before the client counted have reached the listener.
     *
     * @param lastAttempt takes those that are not suspects, with the rest of their invisible time
     */
    void confirm(List<PopReceipt> unanswered, int reported, long nowMs, ObjIntConsumer<PopReceipt> lastAttempt) {
        if (reported > pool.threads()) {
            return;
        }
        for (PopReceipt receipt : unanswered) {
            Held message = held.get(receipt);
            if (message == null || message.leftMs(nowMs) < ANSWER_MS / 2) {
                continue; // the client may have dropped it as expired
            }
            if (suspects.containsKey(receipt)) {
                suspects.put(receipt, outcomes);
            } else if (receipt.kind() == PopReceipt.Kind.LAST && lastAttempts.add(receipt)) {
                lastAttempt.accept(receipt, (int) message.leftMs(nowMs));
            }
        }
    }

    /** Returns the expired messages whose last attempt had reached the listener. */
    List<PopReceipt> forgetExpired(long nowMs) {
        if (!held.isEmpty()) {
            lastHeldMs = nowMs;
        }
        probing = nowMs - lastHeldMs >= PROBE_MS;
        if (held.values().removeIf(message -> message.leftMs(nowMs) <= 0)) {
            limit = 0;
        }
        List<PopReceipt> failed = lastAttempts.stream()
                .filter(receipt -> !held.containsKey(receipt))
                .toList();
        failed.forEach(lastAttempts::remove);
        return failed;
    }

    /** Forgets and returns what the consumer holds. */
    List<PopReceipt> drain() {
        List<PopReceipt> all = List.copyOf(held.keySet());
        held.clear();
        lastAttempts.clear();
        unfinished = 0;
        return all;
    }
}
