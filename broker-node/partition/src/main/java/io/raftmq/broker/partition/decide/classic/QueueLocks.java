package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.proto.ClassicFilters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The locks of orderly consumers. A lock is for the whole queue or, in a split queue, for one filter; only those of different filters
 * can coexist. Holders are stored, and renewals are only in this leader's memory.
 *
 * <p>So that leader changes do not prolong a dead owner's lock, the time without a renewal is stored once the lock is overdue or
 * another client wants it. A new leader counts on from there, and a renewal is granted only with the entry that removes it. All times are
 * monotonic, so no wall clock can end a lock early.
 */
final class QueueLocks {
    static final long WHOLE_QUEUE = 0;

    /** Clients renew every 20 s. */
    private static final long OVERDUE_MS = 25_000;

    /** The stored time grows by at least this much. */
    private static final long STEP_MS = 5_000;

    private final Pipeline pipeline;
    private final PartitionState applied;

    /** Negative for a renewal under a former leader. */
    private final Map<Holder, Long> renewed = new HashMap<>();

    /** When each group's locks are next looked at. */
    private final Map<String, Long> watched = new HashMap<>();

    private boolean watchesInherited;
    private long sweptMs;

    private record Holder(String group, String client) {}

    QueueLocks(Pipeline pipeline, PartitionState applied) {
        this.pipeline = pipeline;
        this.applied = applied;
    }

    /** The queue without its expired locks. */
    ClassicQueue live(String group, ClassicQueue queue, long nowMs) {
        ClassicQueue live = queue;
        for (String client : holders(queue)) {
            if (unrenewedMs(group, client, queue, nowMs) >= ClassicDecider.LOCK_MS) {
                live = release(live, client);
            }
        }
        return live;
    }

    private static List<String> holders(ClassicQueue queue) {
        if (queue.marks().locks().isEmpty()) {
            return queue.holder().isEmpty() ? List.of() : List.of(queue.holder());
        }
        List<String> holders = new ArrayList<>(queue.marks().locks().values());
        if (!queue.holder().isEmpty()) {
            holders.add(queue.holder());
        }
        return holders;
    }

    private long unrenewedMs(String group, String client, ClassicQueue queue, long nowMs) {
        return nowMs - renewed.computeIfAbsent(new Holder(group, client), inherited -> -storedMs(client, queue));
    }

    private long storedMs(String client, ClassicQueue queue) {
        return queue.marks().unrenewedMs().getOrDefault(hash(client), 0L);
    }

    /** A recovery may have lost a renewal, so it voids the stored times. */
    private int hash(String client) {
        return (applied.head.reuse().raftIndex() + " " + client).hashCode();
    }

    /** The groups that need {@link #age}. */
    List<String> overdueGroups(long nowMs) {
        if (!watchesInherited) {
            watchesInherited = true;
            for (ConsumerGroup group : applied.groups.held()) {
                if (!holders(ClassicQueue.of(group.committedOrNothing())).isEmpty()) {
                    watched.put(group.name(), 0L);
                }
            }
        }
        return watched.entrySet().stream()
                .filter(due -> due.getValue() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean watchesAny() {
        return !watched.isEmpty();
    }

    /** The queue without its expired locks, and with the time for which overdue ones have not been renewed. */
    ClassicQueue age(String group, ClassicQueue queue, long nowMs) {
        ClassicQueue aged = live(group, queue, nowMs);
        watched.remove(group);
        for (String client : holders(aged)) {
            watched.put(group, nowMs + STEP_MS);
            if (storedMs(client, aged) > 0 || unrenewedMs(group, client, aged, nowMs) >= OVERDUE_MS) {
                aged = noteUnrenewed(group, client, aged, nowMs);
            }
        }
        return aged;
    }

    private ClassicQueue noteUnrenewed(String group, String client, ClassicQueue queue, long nowMs) {
        long ms = unrenewedMs(group, client, queue, nowMs);
        long stored = storedMs(client, queue);
        if (!pipeline.keepsClassicPositions() || ms < (stored == 0 ? 1 : stored + STEP_MS)) {
            return queue;
        }
        Map<Integer, Long> all = new HashMap<>(queue.marks().unrenewedMs());
        all.put(hash(client), ms);
        return queue.with(queue.marks().withUnrenewed(all));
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

    /** A member keeps its lock when a canary changes its effective filter. */
    static long filterOf(ClassicFilters filters) {
        return filters.getDeclared() != 0 ? filters.getDeclared() : filters.getOwn();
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
        String rival = rival(live, client, filter);
        if (!rival.isEmpty()) {
            return noteUnrenewed(group, rival, live, nowMs);
        }
        if (!locked.marks().fit()) {
            return live;
        }
        if (nowMs - sweptMs >= ClassicDecider.LOCK_MS) {
            sweptMs = nowMs;
            renewed.values().removeIf(atMs -> nowMs - atMs >= ClassicDecider.LOCK_MS);
        }
        renewed.put(new Holder(group, client), nowMs);
        watched.putIfAbsent(group, nowMs + STEP_MS);
        return locked;
    }

    ClassicQueue release(ClassicQueue queue, String client) {
        Map<Long, String> locks = new HashMap<>(queue.marks().locks());
        locks.values().removeIf(client::equals);
        ClassicQueue released = (queue.holder().equals(client) ? queue.heldBy("") : queue)
                .with(queue.marks().withLocks(locks));
        Map<Integer, Long> unrenewed = new HashMap<>(queue.marks().unrenewedMs());
        unrenewed.keySet().retainAll(holders(released).stream().map(this::hash).toList());
        unrenewed.remove(hash(client));
        return released.with(released.marks().withUnrenewed(unrenewed));
    }
}
