package io.raftmq.broker.replica.host;

import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the replicas that this node has started with have what was committed while it was away. Until then it adds nothing to
 * their majorities, and whoever stops another node in that belief leaves partitions that cannot commit before it has caught
 * up. Each replica asks its leader until it has, once, what the leader had when it was asked. What is placed here later does
 * not count, nor does who does not vote.
 *
 * <p>Not for ever: where a replica cannot keep pace, the others must be allowed to restart all the same.
 */
final class FirstCatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(FirstCatchUp.class);
    static final Duration PATIENCE = Duration.ofMinutes(5);
    /** Each question costs the leader a round of heartbeats, and a node may have thousands of replicas. */
    private static final int ASKED_AT_ONCE = 100;

    private final LongSupplier monotonicNanos;
    private final long startNanos;
    private final Map<GroupId, RaftGroup> behind = new ConcurrentHashMap<>();
    private final Set<GroupId> asked = ConcurrentHashMap.newKeySet();
    /** Not asked yet since the last look. */
    private final Queue<RaftGroup> toAsk = new ConcurrentLinkedQueue<>();

    private volatile boolean begun;

    FirstCatchUp(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.startNanos = monotonicNanos.getAsLong();
    }

    /** Whether it is known which replicas the node has started with. */
    boolean hasBegun() {
        return begun;
    }

    /** Whether nothing is left to be done. */
    boolean isOver() {
        return begun && behind.isEmpty();
    }

    /** Replicas that may lack something. */
    int behind(Predicate<GroupId> except) {
        return (int) behind.values().stream()
                .filter(group -> !group.isLeader() && !except.test(group.id()))
                .count();
    }

    /** Called now and then by one thread, from when all replicas run that are placed here, with all that run. */
    void look(Set<RaftGroup> running) {
        if (!begun) {
            running.stream()
                    .filter(group -> group.membership().voters().contains(group.self()))
                    .forEach(group -> behind.put(group.id(), group));
            begun = true;
        }
        behind.values().removeIf(group -> group.isLeader() || !running.contains(group));
        if (!behind.isEmpty() && monotonicNanos.getAsLong() - startNanos > PATIENCE.toNanos()) {
            LOG.warn(
                    "{} replicas have not caught up with their leaders in {} min; reporting the node as ready anyway",
                    behind.size(),
                    PATIENCE.toMinutes());
            behind.clear();
        }
        toAsk.clear();
        toAsk.addAll(behind.values());
        askMore();
    }

    /** Also called for each success, so that the pace is that of the leaders and not that of the looks. */
    private void askMore() {
        while (asked.size() < ASKED_AT_ONCE) {
            RaftGroup next = toAsk.poll();
            if (next == null) {
                return;
            }
            ask(next);
        }
    }

    private void ask(RaftGroup group) {
        if (behind.containsKey(group.id()) && asked.add(group.id())) {
            group.catchUp().whenComplete((done, failure) -> {
                if (failure == null) {
                    behind.remove(group.id());
                }
                asked.remove(group.id());
                if (failure == null) {
                    askMore();
                }
            });
        }
    }
}
