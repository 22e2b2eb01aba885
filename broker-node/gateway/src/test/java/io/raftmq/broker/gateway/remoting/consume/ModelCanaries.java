package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.StoredProperties;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.consume.ModelQueue.Message;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * What one gateway knows of a group with a canary property, in the real {@link Subscriptions} and {@link FilterSplits}. A message's
 * tag stands for that property, and a consumer's filter for the value that it requires.
 */
final class ModelCanaries {
    /** The filter {@code *}. */
    static final int STABLE = 0;

    private static final String GROUP = ModelQueue.GROUP;
    private static final String TOPIC = "t";

    /** By tag. */
    private static final List<MessageRecord> RECORDS = IntStream.rangeClosed(STABLE, 2)
            .mapToObj(tag -> SubscriptionsTest.message("", tag == STABLE ? Map.of() : Map.of("env", "v" + tag)))
            .toList();

    private final Map<String, Member> members = new TreeMap<>();
    private String property = "env";
    private SubscriptionSets sets = SubscriptionSets.NONE;
    private Optional<ConsumerGroup> registered = Optional.empty();
    private long nanos;
    private final Subscriptions subscriptions = new Subscriptions(
            group -> List.copyOf(members.values()),
            new GatewayCounters(),
            group -> registered,
            group -> property,
            () -> nanos);
    private final FilterSplits splits = SubscriptionsTest.splits(subscriptions, () -> nanos);

    /** Another gateway, which knows the same now and learns nothing more. */
    ModelCanaries copy() {
        ModelCanaries copy = new ModelCanaries();
        copy.members.putAll(members);
        copy.property = property;
        copy.register(sets);
        return copy;
    }

    void subscribe(ModelConsumer client) {
        members.put(client.id, member(client));
        register(sets.add(Map.of(TOPIC, selector(client.filter).toString())));
    }

    boolean knows(ModelConsumer client) {
        return member(client).equals(members.get(client.id));
    }

    void unregistered(int filter) {
        if (filter != STABLE && isOn() && !isLive(filter)) {
            register(sets.retire(new TopicFilter(TOPIC, selector(filter).toString())));
        }
    }

    /** Without the property, a group that has forgotten its stable members may skip their messages. */
    void forgetDeparted() {
        IntStream.rangeClosed(isOn() ? STABLE : 1, 2)
                .filter(filter -> !isLive(filter))
                .forEach(filter -> register(
                        sets.remove(new TopicFilter(TOPIC, selector(filter).toString()))));
    }

    void forgetSplit() {
        nanos += TimeUnit.HOURS.toNanos(1);
        splits.evict();
    }

    void toggleProperty() {
        property = isOn() && isLive(STABLE) ? "" : "env";
        subscriptions.changed(GROUP);
    }

    boolean isOn() {
        return !property.isEmpty();
    }

    /** Whether only a canary may be handed the message. */
    boolean isReserved(Message message) {
        return isOn()
                && message.tag != STABLE
                && sets.versionOf(Map.of(TOPIC, selector(message.tag).toString())) > 0;
    }

    Optional<ClassicFilters> filters(String client) {
        return splits.of(GROUP, TOPIC, members.get(client));
    }

    /** @param id empty before the connection's first heartbeat */
    PullFilter filter(ModelConsumer client, String id) {
        PullFilter filter =
                subscriptions.filter(GROUP, TOPIC, members.get(id), client.isPush() ? null : selector(client.filter));
        return splits.readsApart(GROUP, TOPIC, members.get(id), filter) ? filter.apart() : filter;
    }

    static PullFilter.Verdict verdict(PullFilter filter, Message message, Finished finished) {
        return filter.verdict(message.offset, RECORDS.get(message.tag), finished);
    }

    static boolean matches(Filter filter, Message message) {
        return filter.matches(StoredProperties.of(RECORDS.get(message.tag)));
    }

    private boolean isLive(int filter) {
        return !subscriptions.holders(GROUP, TOPIC, selector(filter)).isEmpty();
    }

    private void register(SubscriptionSets changed) {
        sets = changed;
        registered = Optional.of(new ConsumerGroup(
                GROUP,
                GroupMode.QUEUE_BOUND,
                1,
                sets.version(),
                0,
                new TreeMap<>(),
                new TreeMap<>(),
                "",
                true,
                sets,
                false,
                List.of()));
        subscriptions.changed(GROUP);
    }

    private static Selector selector(int filter) {
        return Selector.of(subscription(filter));
    }

    private static GatewaySubscription subscription(int filter) {
        return GatewaySubscription.newBuilder()
                .setTopic(TOPIC)
                .setType("SQL92")
                .setExpression(filter == STABLE ? "*" : "env = 'v" + filter + "'")
                .build();
    }

    private static Member member(ModelConsumer client) {
        return new Member(
                GatewayClient.newBuilder().setId(client.id).build(),
                GatewayConsumer.newBuilder()
                        .setConsumeType(client.isPush() ? "CONSUME_PASSIVELY" : "CONSUME_ACTIVELY")
                        .setLitePull(!client.isPush())
                        .addSubscriptions(subscription(client.filter))
                        .build());
    }
}
