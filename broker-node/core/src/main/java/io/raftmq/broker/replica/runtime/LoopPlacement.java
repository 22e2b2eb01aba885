package io.raftmq.broker.replica.runtime;

import io.raftmq.store.GroupId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Chooses each replica's event loop: the one with the fewest replicas of its topic, since a topic's partitions are busy together,
 * and among those the one with the fewest replicas in all. Thread-safe.
 */
final class LoopPlacement<L> {
    private final List<L> loops;
    private final int[] totals;
    private final Map<Long, int[]> byTopic = new HashMap<>();
    private final Map<GroupId, Integer> assigned = new HashMap<>();

    LoopPlacement(List<? extends L> loops) {
        this.loops = List.copyOf(loops);
        this.totals = new int[loops.size()];
    }

    /** Replaces the replica's earlier assignment, which a failed start leaves behind. */
    synchronized L assign(GroupId replica) {
        remove(replica);
        int[] ofTopic = byTopic.computeIfAbsent(replica.topicUid(), uid -> new int[totals.length]);
        int best = 0;
        for (int i = 1; i < totals.length; i++) {
            if (ofTopic[i] < ofTopic[best] || (ofTopic[i] == ofTopic[best] && totals[i] < totals[best])) {
                best = i;
            }
        }
        ofTopic[best]++;
        totals[best]++;
        assigned.put(replica, best);
        return loops.get(best);
    }

    synchronized void remove(GroupId replica) {
        Integer loop = assigned.remove(replica);
        if (loop != null) {
            int[] ofTopic = Objects.requireNonNull(byTopic.get(replica.topicUid()));
            ofTopic[loop]--;
            totals[loop]--;
            if (Arrays.stream(ofTopic).sum() == 0) {
                byTopic.remove(replica.topicUid());
            }
        }
    }
}
