package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.filter.BadFilterException;
import io.raftmq.broker.filter.Canaries;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.FilterCache;
import io.raftmq.broker.filter.Selection;
import io.raftmq.broker.filter.SubscribedFilters;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.broker.partition.decide.StartProbe;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the filters that apply to a receive or a fetch in this node's metadata. */
public final class GroupFilters {
    private static final int RETRY_MS = 50;

    private final Supplier<MetadataImage> image;
    private final HiddenRefusals refusals;

    /**
     * The filters of a receive.
     *
     * @param version the group's subscription version, or 0 for a receive that names none
     * @param group the metadata that they were taken from
     */
    public record Resolved(
            Selection selection, long version, @Nullable ConsumerGroup group, String canaryProperty) {}

    GroupFilters(Supplier<MetadataImage> image, HiddenRefusals refusals) {
        this.refusals = refusals;
        this.image = image;
    }

    /** The filter; or null, and the call is failed. */
    public static @Nullable Filter compile(Call call, String text) {
        try {
            return FilterCache.get(text);
        } catch (BadFilterException e) {
            call.fail(ErrorCode.BAD_FILTER, String.valueOf(e.getMessage()));
            return null;
        }
    }

    /** The filters; or null, and the call is failed. A group that never registered has none, nor have dead letters. */
    public @Nullable Resolved get(Call call, ReceiveRequest request) {
        MetadataImage now = image.get();
        GroupNames.requireNative(now, request.getGroup());
        ConsumerGroup group = now.groups().get(request.getGroup());
        long known = group == null ? 0 : group.version();
        long asked = request.getSubscriptionVersion();
        if (asked > known && !now.isOfDeletedGroup(request.getGroup(), asked)) {
            failAsUnknown(call, request);
            return null;
        }
        if (asked > known) {
            failAsOutdated(call, request);
            return null;
        }
        return group == null ? new Resolved(Selection.ALL, 0, null, "") : resolve(call, request, now, group);
    }

    /** As {@link #get}, for a receive that has waited: outdated filters would skip messages that a new member wants. */
    public @Nullable Resolved refresh(Call call, ReceiveRequest request, Resolved before) {
        MetadataImage now = image.get();
        ConsumerGroup group = now.groups().get(DeadLetterNames.readerOf(request.getGroup()));
        return group == null
                        || (group.equals(before.group())
                                && now.canaryPropertyOf(group.name()).equals(before.canaryProperty()))
                ? before
                : resolve(call, request, now, group);
    }

    private static @Nullable Resolved resolve(
            Call call, ReceiveRequest request, MetadataImage now, ConsumerGroup group) {
        long asked = request.getSubscriptionVersion();
        String topic = topic(now, request.getTopicUid());
        SubscriptionSets sets = group.sets();
        String text =
                asked == 0 ? group.subscriptions().getOrDefault(topic, FilterSyntax.ALL) : sets.filterAt(asked, topic);
        if (!request.getDeadLettersOf().isEmpty()
                || (text == null && group.storedSets().entries().isEmpty())) {
            text = FilterSyntax.ALL;
        }
        if (text == null || (asked > 0 && asked < sets.floor())) {
            failAsOutdated(call, request);
            return null;
        }
        Filter own = compile(call, text);
        if (own == null) {
            return null;
        }
        String property = now.canaryPropertyOf(group.name());
        Canaries canaries = request.getDeadLettersOf().isEmpty()
                ? SubscribedFilters.canaries(group, topic, property)
                : Canaries.NONE;
        return new Resolved(
                SubscribedFilters.selection(group, topic, own, canaries),
                asked == 0 ? 0 : group.version(),
                group,
                property);
    }

    /** The filters of a fetch. For classic groups the gateway applies the others, since it knows their members first. */
    public Selection of(FetchRequest request, Filter own) {
        MetadataImage now = image.get();
        ConsumerGroup group =
                request.hasFence() ? now.groups().get(request.getFence().getGroup()) : null;
        return group == null || !group.isAssigned() || now.featureLevel() < FeatureLevel.MEMBER_SUBSCRIPTIONS
                ? Selection.of(own)
                : SubscribedFilters.selection(group, topic(now, request.getTopicUid()), own);
    }

    /** For a receive that is refused because messages for other members fill the group's table. */
    public void reportFull(ReceiveRequest request, Resolved resolved) {
        ConsumerGroup group = resolved.group();
        String topic = topic(image.get(), request.getTopicUid());
        if (group != null
                && !SubscribedFilters.canaries(group, topic, resolved.canaryProperty())
                        .isEmpty()) {
            boolean canary = Canaries.isCanary(resolved.selection().own(), resolved.canaryProperty());
            refusals.report(Refusal.ofCanaryBacklog(group.name(), topic, canary));
        }
    }

    public void reportStopped(FetchRequest request) {
        refusals.report(Refusal.ofOtherFilter(
                "native", request.getFence().getGroup(), topic(image.get(), request.getTopicUid())));
    }

    /** For a receive that, or whose partition, knows a later version than this node's metadata. */
    public static void failAsUnknown(Call call, ReceiveRequest request) {
        failAsUnknown(call, request.getGroup(), StartProbe.retryCode(request));
    }

    private static void failAsUnknown(Call call, String group, ErrorCode code) {
        call.fail(
                Failures.of(code, "this node does not yet know the latest subscriptions of group " + group, RETRY_MS));
    }

    /** Whether this node knows the subscription version that a starting member names. If not, the call is failed. */
    public static boolean requireVersion(Call call, FetchOffsetRequest request, MetadataImage image) {
        long asked = request.getSubscriptionVersion();
        boolean known = asked
                        <= image.group(request.getGroup())
                                .map(ConsumerGroup::version)
                                .orElse(0L)
                || image.isOfDeletedGroup(request.getGroup(), asked);
        if (!known) {
            failAsUnknown(call, request.getGroup(), ErrorCode.NOT_READY);
        }
        return known;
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
        ConsumerGroup group = now.groups().get(request.getGroup());
        return group != null
                && !group.sets().filtersOf(topic(now, request.getTopicUid())).stream()
                        .allMatch(text -> text.strip().equals(FilterSyntax.ALL));
    }

    private static String topic(MetadataImage image, long uid) {
        return image.topic(uid).map(Topic::name).orElse("");
    }
}
