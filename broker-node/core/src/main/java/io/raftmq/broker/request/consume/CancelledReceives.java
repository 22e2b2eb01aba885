package io.raftmq.broker.request.consume;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The latest cancel ids that consumers have cancelled. A receive with one of them leases nothing. Thread-safe. */
final class CancelledReceives {
    private static final int MAX_IDS = 10_000;

    private final Set<Long> ids = ConcurrentHashMap.newKeySet();
    private final Queue<Long> oldestFirst = new ArrayDeque<>();

    synchronized void add(long id) {
        if (id != 0 && ids.add(id)) {
            oldestFirst.add(id);
            if (oldestFirst.size() > MAX_IDS) {
                ids.remove(oldestFirst.remove());
            }
        }
    }

    boolean contains(long id) {
        return id != 0 && ids.contains(id);
    }
}
