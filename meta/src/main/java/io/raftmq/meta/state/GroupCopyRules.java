package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import io.raftmq.client.wire.proto.CopyGroupResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.proto.GroupConfigured;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.GroupSettingsValues;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Registers the target of a clone or fork. The client then copies the progress partition by partition and may be interrupted, so a
 * copy carries a mark until its first member joins. Only a request that matches the mark may name an existing group.
 */
final class GroupCopyRules {

    private GroupCopyRules() {}

    static Decision copy(CopyGroupRequest request, MetadataImage image, LeaderMemory memory, long now) {
        ConsumerGroup source = GroupRules.present(image, request.getSource());
        String name = Bounds.name("group", request.getTarget(), image);
        if (source.mode() == GroupMode.BROADCAST) {
            throw new MetaException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + source.name() + " is a broadcast group: its members have offsets, it has none to copy");
        }
        for (String group : List.of(source.name(), name)) {
            if (image.settingsOf(group).attributes().lite().isSelective()) {
                throw new MetaException(
                        ErrorCode.WRONG_GROUP_MODE,
                        "group " + group
                                + " has a position for each lite topic, so it cannot take part in a clone or fork");
            }
        }
        SortedMap<String, String> subscriptions = new TreeMap<>(source.subscriptions());
        if (source.classic()) {
            subscriptions.remove(SystemTopic.RETRY.of(source.name())); // the copy has a retry topic of its own
        }
        SortedMap<String, TopicSeen> seen = new TreeMap<>(source.seen());
        seen.keySet().retainAll(subscriptions.keySet());
        String mark = source.name() + '@' + request.getAtMs();
        ConsumerGroup existing = image.groups().get(name);
        if (existing != null) {
            boolean marked = mark.equals(existing.copyOf())
                    || mark.equals(memory.members().copyOf(name));
            if (marked
                    && existing.mode() == source.mode()
                    && existing.subscriptions().equals(subscriptions)) {
                return Decision.unchanged(
                        CopyGroupResponse.newBuilder().setRepeat(true).build());
            }
            throw new MetaException(
                    ErrorCode.GROUP_EXISTS,
                    "group " + name + " exists, and a copy of " + source.name()
                            + " would overwrite its progress: choose another name, or delete it first");
        }
        Bounds.roomForGroup(image);
        // Below this level, older replicas would drop the mark. A repeat is then only recognised by the same leader.
        boolean stored = image.featureLevel() >= FeatureLevel.INTEGRITY;
        long version = image.cluster().subscriptionFloor() + 1;
        ConsumerGroup made = new ConsumerGroup(
                name,
                source.mode(),
                version,
                version,
                source.revision(),
                subscriptions,
                seen,
                stored ? mark : "",
                source.classic(),
                source.storedSets().copiedAt(version),
                false,
                List.of());
        GroupRules.checkRoom(made, image);
        List<MetaRecord> records = new ArrayList<>(List.of(GroupRules.subscribed(made)));
        GroupSettings settings = image.groupSettings().get(source.name());
        if (settings != null && !image.groupSettings().containsKey(name)) {
            Bounds.atMost("groups with settings", image.groupSettings().size() + 1, Bounds.MAX_GROUPS);
            records.add(MetaRecord.newBuilder()
                    .setGroupConfigured(GroupConfigured.newBuilder()
                            .setName(name)
                            .setSettings(
                                    GroupSettingsValues.of(settings).toBuilder().clearPaused()))
                    .build());
        }
        memory.members().created(name, now);
        if (!stored) {
            memory.members().copied(name, mark);
        }
        return new Decision(records, after -> CopyGroupResponse.getDefaultInstance());
    }
}
