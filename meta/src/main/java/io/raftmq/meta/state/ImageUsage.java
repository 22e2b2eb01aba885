package io.raftmq.meta.state;

import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Measures the metadata against its limits. Topics, groups and users are scanned again only after a change. Used by one thread. */
public final class ImageUsage {
    private static final String CLUSTER = "the cluster";

    private final Scan topics = new Scan();
    private final Scan groups = new Scan();
    private final Scan users = new Scan();

    private static final class Scan {
        private Object scanned = new Object();
        private List<LimitUsage.Use> result = List.of();

        @SuppressWarnings("ReferenceEquality") // images share what did not change
        List<LimitUsage.Use> of(Object table, Consumer<LimitUsage> scan) {
            if (table != scanned) {
                LimitUsage usage = new LimitUsage();
                scan.accept(usage);
                result = usage.uses();
                scanned = table;
            }
            return result;
        }
    }

    public void measure(MetadataImage image, LimitUsage usage) {
        usage.add(Limit.NODES, image.nodes().size(), Bounds.MAX_NODES, () -> CLUSTER);
        usage.add(Limit.TOPICS, image.topics().size(), Bounds.MAX_TOPICS, () -> CLUSTER);
        usage.add(Limit.PARTITIONS, image.partitions().size(), Bounds.MAX_PARTITIONS, () -> CLUSTER);
        usage.add(
                Limit.GROUPS,
                Math.max(image.groups().size(), image.groupSettings().size()),
                Bounds.MAX_GROUPS,
                () -> CLUSTER);
        usage.add(Limit.USERS, image.users().size(), Bounds.MAX_USERS, () -> CLUSTER);
        usage.add(Limit.QUOTAS, image.quotas().size(), Bounds.MAX_QUOTAS, () -> CLUSTER);
        usage.add(Limit.OVERRIDES, image.overrides().size(), OverrideRules.MAX_OVERRIDES, () -> CLUSTER);
        usage.addAll(topics.of(image.topics(), to -> measureTopics(image, to)));
        usage.addAll(groups.of(image.groups(), to -> measureGroups(image, to)));
        usage.addAll(users.of(image.users(), to -> measureUsers(image, to)));
    }

    private static void measureTopics(MetadataImage image, LimitUsage usage) {
        for (var topic : image.topics().values()) {
            usage.add(
                    Limit.TOPIC_PARTITIONS,
                    topic.partitions(),
                    Bounds.MAX_PARTITIONS_PER_TOPIC,
                    () -> "topic " + topic.name());
        }
    }

    private static void measureUsers(MetadataImage image, LimitUsage usage) {
        for (var user : image.users().values()) {
            // Not by name: observers see the result, and may not list users.
            usage.add(
                    Limit.GRANTS,
                    UserRules.grants(user),
                    Bounds.MAX_GRANTS_PER_USER,
                    () -> "a user (see raftmq user list)");
        }
    }

    private static void measureGroups(MetadataImage image, LimitUsage usage) {
        long total = 0;
        long largest = 0;
        String largestGroup = "";
        for (ConsumerGroup group : image.groups().values()) {
            measureGroup(group, usage);
            long chars = group.subscribedChars();
            total += chars > Bounds.SMALL_SUBSCRIPTIONS ? chars : 0;
            if (chars > largest) {
                largest = chars;
                largestGroup = " (largest: group " + group.name() + ")";
            }
        }
        String subject = CLUSTER + largestGroup;
        usage.add(Limit.SUBSCRIPTION_SIZE, total, Bounds.MAX_SUBSCRIPTION_CHARS, () -> subject);
    }

    private static void measureGroup(ConsumerGroup group, LimitUsage usage) {
        Supplier<String> name = () -> "group " + group.name();
        SubscriptionSets sets = group.storedSets();
        usage.add(Limit.SUBSCRIPTIONS, group.subscriptions().size(), Bounds.MAX_SUBSCRIPTIONS, name);
        usage.add(Limit.FILTER_COMBINATIONS, Math.max(1, sets.entries().size()), SubscriptionChange.MAX_SETS, name);
        if (sets.entries().size() <= 1) {
            usage.add(Limit.FILTERS, 1, SubscriptionSets.MAX_FILTERS_PER_TOPIC, name);
            return;
        }
        for (String topic : sets.topics()) {
            long inUse = sets.filtersOf(topic).stream()
                    .filter(filter -> !sets.isRetired(topic, filter))
                    .count();
            usage.add(
                    Limit.FILTERS,
                    inUse,
                    SubscriptionSets.MAX_FILTERS_PER_TOPIC,
                    () -> name.get() + " on topic " + topic);
        }
    }
}
