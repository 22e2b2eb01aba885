package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.filter.Filter;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The filter by which a group receives from a topic: that of the subscription version that the receive carries, and of no
 * other. What is passed over by one version's filter is not delivered when another version lets it pass.
 */
public final class GroupFilters {
    private static final int RETRY_MS = 50;

    private final CompiledFilters compiled;
    private final Supplier<MetadataImage> image;

    GroupFilters(CompiledFilters compiled, Supplier<MetadataImage> image) {
        this.compiled = compiled;
        this.image = image;
    }

    /** The filter; or null, and the call is failed. A group that never registered has none, nor have dead letters. */
    public @Nullable Filter get(Call call, ReceiveRequest request) {
        MetadataImage now = image.get();
        GroupNames.requireNative(now, request.getGroup());
        ConsumerGroup group = now.groups().get(request.getGroup());
        long known = group == null ? 0 : group.version();
        long asked = request.getSubscriptionVersion();
        if (asked > known && !now.isOfDeletedGroup(request.getGroup(), asked)) {
            call.fail(Failures.of(
                    ErrorCode.BUSY,
                    "this node does not yet know subscription version " + asked + " of group " + request.getGroup(),
                    RETRY_MS));
            return null;
        }
        if (asked > 0 && asked != known) {
            failAsOutdated(call, request);
            return null;
        }
        return request.getDeadLettersOf().isEmpty()
                ? compiled.get(call, text(now, group, request.getTopicUid()))
                : Filter.ALL;
    }

    /** Fails a waiting receive if its group has a newer subscription version by now, and returns whether it did. */
    public boolean failIfReplaced(Call call, ReceiveRequest request) {
        ConsumerGroup group = image.get().groups().get(request.getGroup());
        long asked = request.getSubscriptionVersion();
        if (group == null || asked == 0 || asked >= group.version()) {
            return false;
        }
        failAsOutdated(call, request);
        return true;
    }

    private static void failAsOutdated(Call call, ReceiveRequest request) {
        call.fail(
                ErrorCode.STALE_SUBSCRIPTION,
                "subscription version " + request.getSubscriptionVersion() + " of group " + request.getGroup()
                        + " is outdated: subscribe again");
    }

    /** Whether the group of an ack has a filter. */
    public boolean has(AckRequest request) {
        MetadataImage now = image.get();
        return !text(now, now.groups().get(request.getGroup()), request.getTopicUid())
                .strip()
                .equals(FilterSyntax.ALL);
    }

    private static String text(MetadataImage image, @Nullable ConsumerGroup group, long topicUid) {
        return image.topic(topicUid)
                .map(Topic::name)
                .map(topic -> group == null ? null : group.subscriptions().get(topic))
                .orElse(FilterSyntax.ALL);
    }
}
