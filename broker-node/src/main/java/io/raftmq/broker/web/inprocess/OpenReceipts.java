package io.raftmq.broker.web.inprocess;

import java.util.LinkedHashMap;
import java.util.Map;

/** The latest receipts of an HTTP consumer that were not settled through this node, with their deadlines. Thread-safe. */
final class OpenReceipts {
    private static final int MAX_RECEIPTS = 1_000;

    private final Map<Receipt, Long> deadlines = new LinkedHashMap<>();

    synchronized void add(Receipt receipt, long deadlineMs) {
        deadlines.put(receipt, deadlineMs);
        if (deadlines.size() > MAX_RECEIPTS) {
            deadlines.remove(deadlines.keySet().iterator().next());
        }
    }

    synchronized void renew(Receipt receipt, long deadlineMs) {
        deadlines.replace(receipt, deadlineMs);
    }

    synchronized void remove(Receipt receipt) {
        deadlines.remove(receipt);
    }

    /** Receipts that were settled through another node would otherwise stay. */
    synchronized void expire(long nowMs) {
        deadlines.values().removeIf(deadlineMs -> deadlineMs <= nowMs);
    }

    synchronized boolean anyAt(long nowMs) {
        return deadlines.values().stream().anyMatch(deadlineMs -> deadlineMs > nowMs);
    }
}
