package io.raftmq.broker.tool.dump;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.EntryCodec;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.meta.state.ImageStore;
import io.raftmq.meta.state.MetadataSalvage;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.OfflineLog;
import io.raftmq.store.state.OfflineState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stopped node's metadata: its state, and the log entries after that. */
public final class StoredMetadata {
    private static final GroupId GROUP = GroupId.METADATA;

    private final MetadataSalvage replayed;
    private final long appliedIndex;
    private final Map<Long, String> topicNames = new HashMap<>();

    public StoredMetadata(@Nullable OfflineState state) {
        replayed = new MetadataSalvage(
                state == null ? MetadataImage.EMPTY : ImageStore.load(state.of(GROUP), FeatureLevel.SUPPORTED));
        appliedIndex = state == null ? 0 : state.appliedIndex(GROUP);
        image().topics().forEach((uid, topic) -> topicNames.put(uid, topic.name()));
    }

    /**
     * Replays the log to its end, and goes on past entries that are lost.
     *
     * @throws UnreadableRecordException if an intact entry cannot be replayed; the entries before it stay in effect
     */
    public void replay(OfflineLog log, Consumer<String> gaps) {
        long last = log.bounds(GROUP).last();
        for (long index = appliedIndex + 1; index <= last; index++) {
            OfflineLog.Entry entry = log.read(GROUP, index);
            if (entry == null || !entry.intact() || Tombstone.is(entry.payload())) {
                if (!log.mayBeTorn(GROUP, index)) {
                    gaps.accept("metadata entry " + index + " cannot be read, so a topic may be unknown");
                }
                replayed.apply(Tombstone.payload(), index);
                index = log.firstFound(GROUP, index + 1) - 1;
            } else if (entry.isData()) {
                apply(entry.payload(), index);
            }
        }
    }

    private void apply(ByteBuffer payload, long index) {
        MetaEntry entry = EntryCodec.decode(payload.duplicate(), index, FeatureLevel.SUPPORTED);
        // An entry has no effect if another one came between it and the index that it was decided on.
        if (entry.getBaseIndex() >= image().index()) {
            entry.getRecordsList().stream()
                    .filter(MetaRecord::hasTopicCreated)
                    .map(record -> record.getTopicCreated().getTopic())
                    .forEach(topic -> topicNames.putIfAbsent(topic.getUid(), topic.getName()));
        }
        replayed.apply(payload, index);
    }

    public MetadataImage image() {
        return replayed.image();
    }

    /** False for a topic that the image lacks because a lost entry may have created it. */
    public boolean isDeleted(long topicUid) {
        return topicUid < replayed.firstUncertainUid()
                && image().topic(topicUid).isEmpty();
    }

    /** By uid. Includes the topics that the log deletes, since their partitions may still be there. */
    Map<Long, String> topicNames() {
        return topicNames;
    }
}
