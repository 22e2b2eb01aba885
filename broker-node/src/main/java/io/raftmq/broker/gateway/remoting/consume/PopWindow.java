package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.codec.PopReceipt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.ObjIntConsumer;

/**
 * Models a POP push consumer's thread pool. The client queues what it pops, and silently drops a message whose invisible time ends
 * there. It is therefore given only what it finishes in half of that time. Not thread-safe.
 */
final class PopWindow {
    /** Also bounds what the node remembers for a consumer. */
    private static final int MAX_HELD = 4_096;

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

    private Pool pool = Pool.DEFAULT;
    private int limit;
    private long outcomes;

    /** Includes expired messages, which may still occupy a thread. */
    private int unfinished;

    void setPool(Pool reported) {
        pool = reported;
    }

    /** How many more messages the consumer may get; 0 or less if none. */
    int room() {
        return Math.max(limit, pool.capacity()) - unfinished;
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
    }

    /** The listener has returned, with any result. */
    void finished(PopReceipt receipt, long nowMs) {
        Held message = held.remove(receipt);
        suspects.remove(receipt);
        if (message != null) {
            outcomes++;
            unfinished = Math.max(0, unfinished - 1);
            long inHalfTheTime = (long) Math.max(message.position, pool.threads())
                    * message.invisibleMs
                    / (2 * Math.max(1, nowMs - message.deliveredMs));
            limit = (int) Math.min(inHalfTheTime, Math.min(MAX_HELD, Math.max(limit, pool.capacity()) + 1));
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

    void forgetExpired(long nowMs) {
        if (held.values().removeIf(message -> message.leftMs(nowMs) <= 0)) {
            limit = 0;
        }
    }

    /** Forgets and returns what the consumer holds. */
    List<PopReceipt> drain() {
        List<PopReceipt> all = List.copyOf(held.keySet());
        held.clear();
        unfinished = 0;
        return all;
    }
}
