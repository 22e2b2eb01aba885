package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.SendBacks;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryLoss;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.GroupId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the classic groups that must read messages again, because a recovery loses their retries or dead letters. Pure. */
final class LostRetries {
    private final List<Cut> cuts;

    /** @param plans those that this node has finished, oldest first, and then the current one */
    LostRetries(List<RecoveryPlan> plans) {
        cuts = plans.stream().map(Cut::new).toList();
    }

    /** Send-backs are recorded with a standby site, and from feature level 5 in every cluster. */
    static boolean areRecorded(RecoveryPlan plan) {
        return plan.getWithSites() || plan.getKeepsLowestCut();
    }

    /** Where each classic group of a partition resumes; empty if none has to go back. */
    Map<String, Long> resumeOffsets(RecoveryGroup partition, Map<String, CommittedOffset> groups) {
        Map<String, Long> stored = new TreeMap<>();
        Map<String, Long> resumed = new TreeMap<>();
        groups.forEach((name, committed) -> {
            if (committed.epoch() == ClassicQueue.EPOCH && committed.offset() >= 0) {
                long firstLost = ClassicQueue.of(committed)
                        .marks()
                        .sendBacks()
                        .firstOffset(entry -> needsRewind(partition, entry))
                        .orElse(Long.MAX_VALUE);
                stored.put(name, committed.offset());
                resumed.put(name, Math.min(committed.offset(), firstLost));
            }
        });
        return resumed.equals(stored) ? Map.of() : resumed;
    }

    /** The first plan that lost the copy moved the group back, but the only node with that entry may have died since. */
    private boolean needsRewind(RecoveryGroup partition, SendBacks.Entry entry) {
        return cuts.stream()
                .dropWhile(cut ->
                        cut.plan.getOldClusterId().hashCode() != entry.target().cluster())
                .filter(cut -> cut.loses(entry))
                .findFirst()
                .filter(cut -> !cut.isInLogOf(partition))
                .isPresent();
    }

    private static GroupId id(RecoveryGroup group) {
        return new GroupId(group.getTopicUid(), group.getPartition());
    }

    /** Where one plan ends each partition's history. */
    private static final class Cut {
        private final RecoveryPlan plan;
        private final Map<GroupId, RecoveryGroup> partitions = new HashMap<>();

        Cut(RecoveryPlan plan) {
            this.plan = plan;
            plan.getGroupsList().forEach(group -> partitions.put(id(group), group));
        }

        boolean isInLogOf(RecoveryGroup partition) {
            RecoveryGroup planned = partitions.get(id(partition));
            return planned != null && partition.getAfterTerm() >= planned.getTerm();
        }

        boolean loses(SendBacks.Entry entry) {
            SendBacks.Target target = entry.target();
            if (target.topicUid() <= 0 || target.partition() < 0) {
                return false;
            }
            RecoveryGroup kept = partitions.get(new GroupId(target.topicUid(), target.partition()));
            if (kept == null) {
                return target.topicUid() >= plan.getFirstUnknownTopicUid(); // an older topic was deleted
            }
            RecoveryLoss loss = kept.getLoss();
            return loss.getUnappliedEntries() > 0
                    || loss.getWaitingMessages() > 0
                    || loss.getOffsetsCount() > 0
                    || entry.position() >= (target.held() ? kept.getNextHeldId() : kept.getLogEndOffset());
        }
    }
}
