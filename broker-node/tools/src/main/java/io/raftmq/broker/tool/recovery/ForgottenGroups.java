package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RecoveryConsumer;
import io.raftmq.client.wire.proto.RecoveryPlacement;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.GroupSettingsValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Registers again the consumer groups that partitions know and the surviving metadata does not. They would otherwise count as deleted,
 * and lose their progress and dead letters. Pure.
 */
final class ForgottenGroups {
    private ForgottenGroups() {}

    /** The registered groups that have progress in a partition. */
    static List<RecoveryConsumer> in(long topicUid, GroupStandings groups) {
        return groups.names().stream()
                .filter(name -> groups.subscriptionVersion(name) > 0)
                .map(name -> describe(topicUid, name, groups))
                .toList();
    }

    private static RecoveryConsumer describe(long topicUid, String name, GroupStandings groups) {
        CommittedOffset committed = groups.committed(name);
        GroupMode mode = groups.shared(name) != null
                ? GroupMode.SHARED
                : groups.members(name).isEmpty() ? GroupMode.QUEUE_BOUND : GroupMode.BROADCAST;
        return RecoveryConsumer.newBuilder()
                .setName(name)
                .setTopicUid(topicUid)
                .setVersion(groups.subscriptionVersion(name))
                .setMode(mode.getNumber())
                .setLite(groups.lite().contains(name))
                .setClassic(
                        mode == GroupMode.QUEUE_BOUND && committed != null && committed.epoch() == ClassicQueue.EPOCH)
                .build();
    }

    /** Those that were created in the part of the metadata's history that is lost. */
    static List<RecoveryConsumer> among(Collection<RecoverySurvey> surveys, RecoverySurvey metadata) {
        Set<String> known = new HashSet<>(metadata.getKnownGroupsList());
        Set<Long> topics = metadata.getPartitionsList().stream()
                .map(RecoveryPlacement::getTopicUid)
                .collect(Collectors.toSet());
        long floor = metadata.getSubscriptionFloor();
        return surveys.stream()
                .flatMap(survey -> survey.getConsumersList().stream())
                .filter(each ->
                        each.getVersion() > floor && topics.contains(each.getTopicUid()) && !known.contains(name(each)))
                .map(each -> each.toBuilder().setVersion(floor + 1).build())
                .distinct()
                .toList();
    }

    static List<String> names(RecoveryPlan plan) {
        return plan.getAdoptedList().stream()
                .map(ForgottenGroups::name)
                .distinct()
                .sorted()
                .toList();
    }

    static List<ConsumerGroup> adopted(RecoveryPlan plan, MetadataImage image) {
        Map<String, List<RecoveryConsumer>> byName = plan.getAdoptedList().stream()
                .collect(Collectors.groupingBy(ForgottenGroups::name, TreeMap::new, Collectors.toList()));
        return byName.values().stream().map(found -> group(found, image)).toList();
    }

    /** Binds the lite groups among them again, which nobody could do once they are registered. */
    static List<MetaRecord> bindings(RecoveryPlan plan, MetadataImage image) {
        List<MetaRecord> records = new ArrayList<>();
        for (RecoveryConsumer each : plan.getAdoptedList()) {
            GroupSettings known = image.storedSettingsOf(each.getName());
            if (each.getLite() && !known.attributes().lite().isSelective()) {
                MetaRecord.Builder record = MetaRecord.newBuilder();
                record.getGroupConfiguredBuilder()
                        .setName(each.getName())
                        .setSettings(GroupSettingsValues.of(known))
                        .getSettingsBuilder()
                        .getLiteBuilder()
                        .setTopic(image.topic(each.getTopicUid()).orElseThrow().name())
                        .setWildcard(false)
                        .setQuota(known.attributes().lite().quota());
                records.add(record.build());
            }
        }
        return records;
    }

    /** It wants all messages until a member names its filters, and begins at the oldest wherever it has no position. */
    private static ConsumerGroup group(List<RecoveryConsumer> found, MetadataImage image) {
        SortedMap<String, String> filters = new TreeMap<>();
        for (RecoveryConsumer each : found) {
            String owner = DeadLetterNames.queueOf(each.getName());
            filters.put(
                    owner == null
                            ? image.topic(each.getTopicUid()).orElseThrow().name()
                            : SystemTopic.DLQ.of(owner),
                    "*");
        }
        RecoveryConsumer first = found.get(0);
        ConsumerGroup group = new ConsumerGroup(
                        name(first),
                        GroupMode.forNumber(first.getMode()),
                        first.getVersion(),
                        first.getVersion(),
                        0,
                        filters,
                        new TreeMap<>(),
                        ConsumerGroup.RECOVERED,
                        false)
                .seeing(topic -> TopicSeen.of(null));
        return found.stream().anyMatch(RecoveryConsumer::getClassic) ? group.asClassic(GroupMode.QUEUE_BOUND) : group;
    }

    private static String name(RecoveryConsumer consumer) {
        return DeadLetterNames.readerOf(consumer.getName());
    }
}
