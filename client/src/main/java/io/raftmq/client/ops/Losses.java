package io.raftmq.client.ops;

import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.settings.TopicTable;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts what each operation that deletes would take now. Changes nothing. */
public final class Losses {
    private Losses() {}

    public static Loss ofDeletingTopic(Admin admin, String topic) {
        return Loss.of(admin.previewDeleteTopic(topic), true);
    }

    /** {@link Loss#NONE} unless the change shortens the retention. */
    public static Loss ofAlteringTopic(Admin admin, String topic, Map<String, String> values) {
        TopicSettingsChange.Builder given = TopicTable.CHANGE.parse(values);
        TopicSettings change = new TopicSettings(
                null,
                given.hasRetentionMs() ? Duration.ofMillis(given.getRetentionMs()) : null,
                given.hasRetentionBytes() ? given.getRetentionBytes() : null,
                null,
                null,
                null);
        if (change.retention() == null && change.retentionBytes() == null) {
            return Loss.NONE;
        }
        TopicSettings now = TopicOps.existing(admin, topic).settings();
        return isLower(millis(change.retention()), millis(now.retention()))
                        || isLower(change.retentionBytes(), now.retentionBytes())
                ? Loss.of(admin.previewRetention(topic, change))
                : Loss.NONE;
    }

    /** The group's backlog and dead letters. */
    public static Loss ofDeletingGroup(Admin admin, String group) {
        PartitionUsage.Report usage = admin.usage(List.of());
        List<PartitionUsage.Group> parts = usage.partitions().stream()
                .flatMap(each -> each.groups().stream())
                .filter(each -> each.name().equals(group))
                .toList();
        if (parts.isEmpty()
                && usage.unavailable().isEmpty()
                && admin.describeGroup(group).isEmpty()) {
            throw new RaftMqException(FailureCode.UNKNOWN_GROUP, false, false, "there is no consumer group " + group);
        }
        return Loss.ofGroups(parts.stream(), usage.unavailable().isEmpty());
    }

    /** {@link Loss#NONE} unless the change shortens the dead letter retention. */
    public static Loss ofAlteringGroup(Admin admin, String group, Map<String, String> values) {
        var change = GroupTable.CHANGE.parse(values);
        Duration kept = Duration.ofMillis(change.getDeadLetterRetentionMs());
        if (!change.hasDeadLetterRetentionMs()
                || admin.describeGroup(group)
                        .filter(now ->
                                isLower(millis(kept), millis(now.settings().deadLetterRetention())))
                        .isEmpty()) {
            return Loss.NONE;
        }
        long letters = ((ClusterAdmin) admin).countExpiringDeadLetters(group, kept);
        return Loss.ofGroups(Stream.of(new PartitionUsage.Group(group, 0, letters)), true);
    }

    public static Loss ofDeletingLetters(Admin admin, String group, List<DeadLetterFilter> selections) {
        long letters = selections.stream()
                .mapToLong(each -> admin.countDeadLetters(group, each))
                .sum();
        return Loss.ofGroups(Stream.of(new PartitionUsage.Group(group, 0, letters)), true);
    }

    /** For a count before the operation itself, which an old or unavailable broker must not prevent. */
    public static Loss orUnknown(Supplier<Loss> count) {
        try {
            return count.get();
        } catch (RaftMqException e) {
            return switch (e.code()) {
                case INTERRUPTED, UNAUTHENTICATED -> throw e;
                // It is new to this node, or the operation reports the same.
                case UNKNOWN_TOPIC, UNKNOWN_GROUP -> Loss.NONE;
                default -> Loss.UNKNOWN;
            };
        }
    }

    private static @Nullable Long millis(@Nullable Duration duration) {
        return duration == null ? null : duration.toMillis();
    }

    /** A negative value means no limit. */
    private static boolean isLower(@Nullable Long wanted, @Nullable Long now) {
        return wanted != null && wanted >= 0 && (now == null || now < 0 || wanted < now);
    }
}
