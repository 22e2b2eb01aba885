package io.raftmq.meta.state;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.proto.FlushMode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.EntryCodec;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.StateWriter;
import io.raftmq.store.Tombstone;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replays metadata entries of which some may be lost. After a loss, each record counts that still has what it refers to. Only one
 * replica stores the result, while it is stopped; the others copy it.
 */
public final class MetadataSalvage {
    private final ImageDraft draft;
    private final Replay replay;
    private final Set<Long> deleted = new HashSet<>();
    private final Set<String> deletedGroups = new HashSet<>();
    private long firstUncertainUid = Long.MAX_VALUE;
    private long certainFloor = Long.MAX_VALUE;

    public MetadataSalvage(MetadataImage image) {
        draft = new ImageDraft(image);
        replay = new Replay(draft, FeatureLevel.SUPPORTED);
    }

    /** Applies an entry, which may be a {@link Tombstone}. */
    public void apply(ByteBuffer payload, long index) {
        if (Tombstone.is(payload)) {
            firstUncertainUid = firstUncertainUid();
            certainFloor = certainFloor();
            return;
        }
        MetaEntry entry = EntryCodec.decode(payload, index, FeatureLevel.SUPPORTED);
        if (!hasLoss() || entry.getBaseIndex() < draft.cluster().index()) {
            replay.apply(entry, index);
            return;
        }
        for (MetaRecord record : entry.getRecordsList()) {
            if (record.hasTopicDeleted()) {
                deleted.add(record.getTopicDeleted().getUid());
            }
            if (record.hasGroupDeleted()) {
                deletedGroups.add(record.getGroupDeleted().getName());
            }
            if (record.hasTopicCreated()) { // the deletion that freed its name may be lost
                image().topic(record.getTopicCreated().getTopic().getName()).ifPresent(draft::removeTopic);
            }
            try {
                replay.apply(record);
            } catch (UnreadableRecordException e) {
                if (record.hasFeatureLevelRaised()) {
                    throw e;
                }
            }
        }
        draft.cluster(cluster ->
                cluster.withIndex(index).withFeatureLevel(Math.max(cluster.featureLevel(), entry.getFeatureLevel())));
    }

    /** A consumer group with no higher version that the image lacks was deleted. */
    public long certainFloor() {
        return Math.min(certainFloor, draft.cluster().subscriptionFloor());
    }

    /** The consumer groups that exist, or were deleted after a loss. */
    public SortedSet<String> knownGroups() {
        SortedSet<String> known = new TreeSet<>(deletedGroups);
        known.addAll(image().groups().keySet());
        return known;
    }

    private boolean hasLoss() {
        return firstUncertainUid != Long.MAX_VALUE;
    }

    /** A topic with a lower uid that the image lacks was deleted. */
    public long firstUncertainUid() {
        return Math.min(firstUncertainUid, image().nextTopicUid());
    }

    /**
     * Adds those of the partitions that a lost entry may have created. A topic whose name is lost is called {@code recovered-UID}, and
     * keeps its messages without limit.
     *
     * @param voters of a partition, as its own log has them
     */
    public void adopt(Collection<GroupId> partitions, Function<GroupId, Set<PeerAddress>> voters) {
        for (GroupId id : partitions) {
            Topic topic = image().topic(id.topicUid()).orElse(null);
            boolean unknown = topic == null
                    ? id.topicUid() >= firstUncertainUid && !deleted.contains(id.topicUid())
                    : id.partition() >= topic.partitions();
            if (hasLoss() && unknown && !id.equals(GroupId.METADATA)) {
                adopt(id, topic, voters.apply(id));
            }
        }
    }

    private void adopt(GroupId id, @Nullable Topic known, Set<PeerAddress> voters) {
        List<Replica> replicas = voters.stream()
                .sorted(Comparator.comparing(PeerAddress::toString))
                .map(peer -> new Replica(image().nodeAt(peer).map(Node::id).orElse(Replica.UNKNOWN_NODE), peer))
                .toList();
        if (replicas.isEmpty()) {
            return;
        }
        TopicConfig config = new TopicConfig(
                replicas.size(),
                TopicConfig.UNLIMITED,
                TopicConfig.UNLIMITED,
                FlushMode.SYNC,
                TopicConfig.DEFAULT_MAX_MESSAGE_BYTES,
                TopicConfig.DEFAULT_DEDUPE_WINDOW_MS);
        Topic topic = known != null
                ? known
                : new Topic(id.topicUid(), "recovered-" + id.topicUid(), 0, config, ByteString.EMPTY, 1);
        for (int number = topic.partitions(); number <= id.partition(); number++) {
            draft.partitions().put(topic.group(number), Partition.placed(topic.group(number), replicas));
        }
        draft.putTopic(topic.withPartitions(id.partition() + 1));
        draft.cluster(cluster -> cluster.withNextTopicUid(Math.max(cluster.nextTopicUid(), id.topicUid() + 1)));
    }

    public MetadataImage image() {
        return draft.image();
    }

    public void write(StateWriter writer) {
        ImageStore.write(draft, writer);
    }
}
