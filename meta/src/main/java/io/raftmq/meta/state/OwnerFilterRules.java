package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.TopicFilter;
import java.util.Set;

/**
 * A partition's owner stops at a message that only another member wants. So the filters of an assigned group must contain one
 * another, and the widest gets the partitions.
 */
final class OwnerFilterRules {
    private OwnerFilterRules() {}

    /** @param current the live members that are not superseded */
    static void check(ConsumerGroup group, SubscribeRequest request, Set<String> current, SubscriptionUse use) {
        String member = request.getMember();
        for (Subscription subscription : request.getSubscriptionsList()) {
            TopicFilter own = own(subscription);
            for (String filter : subscription.getUnrelatedList()) {
                // Members that joined at the same moment were not compared. One side of them stays.
                boolean stays = use.of(member).contains(own) && own.filter().compareTo(filter) < 0;
                for (String other : use.membersWith(new TopicFilter(own.topic(), filter))) {
                    if (!stays && !other.equals(member) && current.contains(other)) {
                        throw new MetaException(
                                ErrorCode.SUBSCRIPTION_CONFLICT,
                                "group " + group.name() + ", " + SubscriptionDifferences.name(own)
                                        + " neither contains nor is part of that of member " + other
                                        + ", so they cannot share partitions: use the same filter, a higher revision, or another group");
                    }
                }
            }
        }
    }

    static void remember(SubscribeRequest request, SubscriptionUse use) {
        for (Subscription subscription : request.getSubscriptionsList()) {
            TopicFilter own = own(subscription);
            subscription.getWiderList().forEach(filter -> use.covers(new TopicFilter(own.topic(), filter), own));
            subscription.getNarrowerList().forEach(filter -> use.covers(own, new TopicFilter(own.topic(), filter)));
        }
    }

    private static TopicFilter own(Subscription subscription) {
        return new TopicFilter(
                subscription.getTopic(), subscription.getFilter().isEmpty() ? "*" : subscription.getFilter());
    }
}
