package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.record.FeatureLevel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A consumer that waits to take a group over has started, as far as its application knows. Its filters therefore count like those of
 * a member that has just left, so that the present members skip nothing that it wants.
 */
final class StandbyRules {
    private StandbyRules() {}

    /** Stores the consumer's filters for the group's topics, and then refuses it. */
    static Decision refuse(
            MetaException refusal,
            ConsumerGroup known,
            Set<TopicFilter> wanted,
            MetadataImage image,
            LeaderMemory memory,
            long now) {
        if (image.featureLevel() < FeatureLevel.TAKEOVER || known.mode() == GroupMode.BROADCAST) {
            throw refusal;
        }
        Set<TopicFilter> shared = new HashSet<>(wanted);
        shared.removeIf(each -> !known.subscriptions().containsKey(each.topic()));
        SubscriptionSets sets = SubscriptionChange.including(known.sets(), shared);
        if (sets.entries().size() > SubscriptionChange.MAX_SETS
                || shared.stream()
                        .anyMatch(
                                each -> sets.filtersOf(each.topic()).size() > SubscriptionSets.MAX_FILTERS_PER_TOPIC)) {
            throw refusal;
        }
        memory.members().use(known.name(), now).touch(shared, now);
        if (sets.equals(known.sets())) {
            throw refusal;
        }
        ConsumerGroup group =
                known.withSets(sets, known.revision(), known.subscriptions(), topic -> GroupRules.seen(image, topic));
        GroupRules.checkRoom(group, image);
        return new Decision(List.of(GroupRules.subscribed(group)), after -> {
            throw refusal;
        });
    }
}
