package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.SendBacks;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Finds the classic groups that must read messages again, because a promotion loses their retries or dead letters. Pure. */
final class LostRetries {
    private final RecoveryPlan plan;
    private final Map<GroupId, RecoveryGroup> partitions = new HashMap<>();

    LostRetries(RecoveryPlan plan) {
        this.plan = plan;
        plan.getGroupsList()
                .forEach(group -> partitions.put(new GroupId(group.getTopicUid(), group.getPartition()), group));
    }

    /** Where each classic group of a partition resumes; empty if none has to go back. */
    Map<String, Long> resumeOffsets(GroupStandings groups) {
        Map<String, Long> stored = new TreeMap<>();
        Map<String, Long> resumed = new TreeMap<>();
        groups.committed().forEach((name, committed) -> {
            if (committed.epoch() == ClassicQueue.EPOCH && committed.offset() >= 0) {
                long firstLost = ClassicQueue.of(committed)
                        .marks()
                        .sendBacks()
                        .firstOffset(this::isLost)
                        .orElse(Long.MAX_VALUE);
                stored.put(name, committed.offset());
                resumed.put(name, Math.min(committed.offset(), firstLost));
            }
        });
        return resumed.equals(stored) ? Map.of() : resumed;
    }

    private boolean isLost(SendBacks.Entry entry) {
        SendBacks.Target target = entry.target();
        if (target.cluster() != plan.getOldClusterId().hashCode() || target.topicUid() <= 0 || target.partition() < 0) {
            return false;
        }
        RecoveryGroup kept = partitions.get(new GroupId(target.topicUid(), target.partition()));
        if (kept == null) {
            return target.topicUid() >= plan.getFirstUnknownTopicUid(); // an older topic was deleted
        }
        return kept.hasLoss() || entry.position() >= (target.held() ? kept.getNextHeldId() : kept.getLogEndOffset());
    }
}
