package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import java.util.HashMap;
import java.util.Map;

/**
 * The locks of orderly consumers. A lock is for the whole queue or, in a split queue, for one filter; only those of different filters
 * can coexist. Holders are stored. Renewals are only in this leader's memory, so a new leader counts from when it took over.
 */
final class QueueLocks {
    static final long WHOLE_QUEUE = 0;

    private final Map<Holder, Long> renewed = new HashMap<>();
    private long sweptMs;

    private record Holder(String group, String client) {}

    /** The queue without its expired locks. */
    ClassicQueue live(String group, ClassicQueue queue, long nowMs) {
        ClassicQueue live = queue;
        if (!queue.holder().isEmpty() && hasExpired(group, queue.holder(), nowMs)) {
            live = live.heldBy("");
        }
        for (String client : queue.marks().locks().values()) {
            if (hasExpired(group, client, nowMs)) {
                live = release(live, client);
            }
        }
        return live;
    }

    private boolean hasExpired(String group, String client, long nowMs) {
        return nowMs - renewed.getOrDefault(new Holder(group, client), 0L) >= ClassicDecider.LOCK_MS;
    }

    /**
     * Another client whose lock keeps this one out; empty if none. A client that has reconnected has no id until its next heartbeat,
     * and may well be the holder.
     */
    static String rival(ClassicQueue live, String client, long filter) {
        if (client.isEmpty() || live.holder().equals(client)) {
            return "";
        }
        for (var lock : live.marks().locks().entrySet()) {
            if ((filter == WHOLE_QUEUE || filter == lock.getKey())
                    && !lock.getValue().equals(client)) {
                return lock.getValue();
            }
        }
        return live.holder();
    }

    static String holder(ClassicQueue live, long filter) {
        return live.marks().locks().getOrDefault(filter, live.holder());
    }

    /** Takes or renews a lock and releases the client's previous one, unless another client's lock conflicts. */
    ClassicQueue take(String group, ClassicQueue live, String client, long filter, long nowMs) {
        ClassicQueue locked = release(live, client);
        if (filter == WHOLE_QUEUE) {
            locked = locked.heldBy(client);
        } else {
            Map<Long, String> locks = new HashMap<>(locked.marks().locks());
            locks.put(filter, client);
            locked = locked.with(locked.marks().withLocks(locks));
        }
        if (!rival(live, client, filter).isEmpty() || !locked.marks().fit()) {
            return live;
        }
        if (nowMs - sweptMs >= ClassicDecider.LOCK_MS) {
            sweptMs = nowMs;
            renewed.values().removeIf(atMs -> nowMs - atMs >= ClassicDecider.LOCK_MS);
        }
        renewed.put(new Holder(group, client), nowMs);
        return locked;
    }

    static ClassicQueue release(ClassicQueue queue, String client) {
        Map<Long, String> locks = new HashMap<>(queue.marks().locks());
        locks.values().removeIf(client::equals);
        return (queue.holder().equals(client) ? queue.heldBy("") : queue)
                .with(queue.marks().withLocks(locks));
    }
}
