package io.raftmq.broker.tool.dump;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.EntryCodec;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.meta.state.ImageStore;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.OfflineLog;
import io.raftmq.store.state.OfflineState;
import io.raftmq.store.state.StateException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the topics' names in the metadata group's state, and in its log entries behind that. */
final class TopicNames {
    private static final GroupId GROUP = GroupId.METADATA;

    private TopicNames() {}

    static Map<Long, String> byUid(@Nullable OfflineState state, OfflineLog log, Output output) {
        MetadataImage image = MetadataImage.EMPTY;
        try {
            image = state == null ? image : ImageStore.load(state.of(GROUP), FeatureLevel.SUPPORTED);
        } catch (StateException | UnreadableRecordException e) {
            output.gap("the metadata's state cannot be read: " + e.getMessage());
        }
        Map<Long, String> names = new HashMap<>();
        image.topics().forEach((uid, topic) -> names.put(uid, topic.name()));
        // An entry has no effect if another one came between it and the index that it was decided on.
        long previous = image.index();
        long last = log.bounds(GROUP).last();
        for (long index = log.firstFound(GROUP, previous + 1);
                index <= last;
                index = log.firstFound(GROUP, index + 1)) {
            OfflineLog.Entry entry = log.read(GROUP, index);
            if ((entry == null || !entry.intact()) && !log.mayBeTorn(GROUP, index)) {
                output.gap("metadata entry " + index + " is corrupt, so a topic's name may be missing");
            }
            if (entry == null || !entry.intact() || !entry.isData()) {
                continue;
            }
            try {
                var decoded = EntryCodec.decode(entry.payload(), index, FeatureLevel.SUPPORTED);
                if (decoded.getBaseIndex() >= previous) {
                    decoded.getRecordsList().stream()
                            .filter(record -> record.hasTopicCreated())
                            .map(record -> record.getTopicCreated().getTopic())
                            .forEach(topic -> names.putIfAbsent(topic.getUid(), topic.getName()));
                }
            } catch (UnreadableRecordException e) {
                output.gap(String.valueOf(e.getMessage()));
                break;
            }
            previous = index;
        }
        return names;
    }
}
