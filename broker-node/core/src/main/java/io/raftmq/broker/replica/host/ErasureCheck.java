package io.raftmq.broker.replica.host;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.placement.Repair;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.RaftStore;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last check before a healthy replica is erased: the leader that reported its removal must have had every entry that the replica
 * applied. If it did not, this copy may be the only one of acknowledged messages. Owned by the host's thread.
 */
final class ErasureCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ErasureCheck.class);

    private final RaftStore store;

    /** Remembered because the leader's log grows, after which its reports no longer show what it lacks. */
    private final Set<GroupId> kept = ConcurrentHashMap.newKeySet();

    ErasureCheck(RaftStore store) {
        this.store = store;
    }

    /** The replicas that failed the check. Any thread. */
    Set<GroupId> kept() {
        return Set.copyOf(kept);
    }

    /** Whether the replica has failed the check since this process started, and its topic still exists. */
    boolean keeps(MetadataImage image, GroupId id) {
        if (image.wasDeleted(id.topicUid())) {
            kept.remove(id);
        }
        return kept.contains(id);
    }

    /** Whether a majority of the partition's replicas is alive. Until it is, a copy that was given up may be needed for a recovery. */
    static boolean isHeldElsewhere(MetadataImage image, GroupId id) {
        return image.partition(id)
                .map(partition -> Repair.hasMajority(image, partition))
                .orElse(true);
    }

    /** Checks a stopped replica. Topics with {@code flush=async} are exempt: they may lose their last entries by design. */
    boolean mayErase(MetadataImage image, GroupId id) {
        Partition partition = image.partition(id).orElse(null);
        boolean synced = image.topic(id.topicUid())
                .map(topic -> topic.config().syncBeforeAck())
                .orElse(false);
        if (partition == null
                || !synced
                || partition.configurationIndex() == 0
                || !store.hasAppliedEarlierTermAt(id, partition.configurationIndex(), partition.term())) {
            return true;
        }
        kept.add(id);
        LOG.error(
                "group {}: the replica on this node is not erased: node {} reported its removal at index {} in term {}, but lacks"
                        + " entries that were committed here. Acknowledged messages may exist only in this data directory:"
                        + " keep a copy of it",
                id,
                partition.leader(),
                partition.configurationIndex(),
                partition.term());
        return false;
    }
}
