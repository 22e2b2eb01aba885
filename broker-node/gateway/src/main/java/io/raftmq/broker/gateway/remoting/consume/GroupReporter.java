package io.raftmq.broker.gateway.remoting.consume;

import io.netty.channel.EventLoop;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.filter.RocketMqFilters;
import io.raftmq.broker.filter.SubscribedFilters;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.ClassicMembers;
import io.raftmq.client.wire.proto.ClassicSubscription;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.RegisterClassicGroupResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers groups with the metadata and reports their members, for tools and metrics. Every node knows all members, so only the
 * active site's serving gateway with the lowest id reports them. Consumers never wait for this, so a metadata failover does not affect them.
 * Thread-safe; its state belongs to one event loop.
 */
public final class GroupReporter {
    private static final Logger LOG = LoggerFactory.getLogger(GroupReporter.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration REPORT_COMMITS_EVERY = Duration.ofSeconds(10);
    private static final int COALESCE_MS = 20;
    /** A report that still has the canary, and arrives later, would have it awaited as after a crash. */
    private static final int RETIRE_AFTER_MS = 200;

    private static final int MAX_IN_FLIGHT = 64;
    private static final int MAX_MEMBERS = 10_000;
    private static final int MAX_CANARIES = 100;
    private static final int MAX_TOPICS = 1_000;

    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9_.%|-]+");
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\p{Graph} ]");

    private final GatewayContext context;
    private final Subscriptions subscriptions;
    private final PopMode pop;
    private final EventLoop loop;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final Set<List<String>> adding = ConcurrentHashMap.newKeySet();
    private final Set<List<String>> reportedCommits = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();

    private final Set<String> due = new LinkedHashSet<>();
    private final Set<String> inFlight = new HashSet<>();
    private final Set<String> failed = new HashSet<>();
    private final Set<String> warned = new HashSet<>();
    /** By group, the topics that were reported as having different filters. */
    private final Map<String, Set<String>> stopping = new HashMap<>();

    private List<GatewayNodes.Gateway> gateways = List.of();
    private long renewEveryNanos = TICK.toNanos();
    private long renewedNanos = System.nanoTime();

    GroupReporter(GatewayContext context, Subscriptions subscriptions, PopMode pop) {
        this.pop = pop;
        this.context = context;
        this.subscriptions = subscriptions;
        this.loop = context.node().loops().next();
        context.every(TICK, loop, this::tick);
        context.every(REPORT_COMMITS_EVERY, loop, reportedCommits::clear);
    }

    void membersChanged(String group) {
        changed.add(group);
        if (context.open().getAsBoolean() && flushScheduled.compareAndSet(false, true)) {
            var unused = loop.schedule(this::flush, COALESCE_MS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Pull consumers need not subscribe, so a commit adds its topic to the group. After a failure the next commit tries again. With a
     * backlog limit this is repeated, so that the group counts for as long as it reads the topic.
     */
    void committed(String group, Topic topic) {
        ConsumerGroup known = context.node().api().image().groups().get(group);
        List<String> key = List.of(group, topic.name());
        boolean needed = known == null
                || !known.subscriptions().containsKey(topic.name())
                || (topic.backlogLimit().isOn()
                        && known.classic()
                        && !context.clients().members(group).isEmpty()
                        && reportedCommits.add(key));
        if (needed && adding.size() < MAX_TOPICS && adding.add(key)) {
            var unused = register(RegisterClassicGroupRequest.newBuilder()
                            .setGroup(group)
                            .addSubscriptions(ClassicSubscription.newBuilder().setTopic(topic.name()))
                            .build())
                    .whenComplete((response, thrown) -> adding.remove(key));
        }
    }

    /** A canary that has shut down is not awaited. Behind a load balancer only this node knows that it has. */
    void unregistered(@Nullable Member member) {
        if (member != null
                && context.open().getAsBoolean()
                && !subscriptions.canaryProperty(member.consumer().getGroup()).isEmpty()) {
            var unused = loop.schedule(() -> retireCanaries(member), RETIRE_AFTER_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void retireCanaries(Member member) {
        String group = member.consumer().getGroup();
        RegisterClassicGroupRequest.Builder request =
                RegisterClassicGroupRequest.newBuilder().setGroup(group);
        Map<String, Set<Selector>> inUse = subscriptions.inUse(group);
        Subscriptions.selectors(List.of(member))
                .forEach((topic, selectors) -> selectors.stream()
                        .filter(selector -> isCanary(group, selector)
                                && !inUse.getOrDefault(topic, Set.of()).contains(selector))
                        .forEach(selector -> request.addRetired(subscription(group, topic, selector))));
        if (request.getRetiredCount() > 0) {
            var unused = register(request.build()).whenComplete((response, thrown) -> {
                if (thrown != null) {
                    LOG.info(
                            "group {} awaits a canary that has shut down: {}",
                            RefusedException.quote(group),
                            Futures.cause(thrown).getMessage());
                }
            });
        }
    }

    private boolean isCanary(String group, Selector selector) {
        return selector.isCanary(subscriptions.canaryProperty(group));
    }

    private ClassicSubscription subscription(String group, String topic, Selector selector) {
        ClassicSubscription.Builder subscription =
                ClassicSubscription.newBuilder().setTopic(topic).setFilter(spelling(group, topic, selector));
        if (isCanary(group, selector)) {
            subscriptions.holders(group, TopicNames.toClient(topic), selector).stream()
                    .limit(MAX_CANARIES)
                    .map(GroupReporter::memberName)
                    .forEach(subscription::addCanaries);
        }
        return subscription.build();
    }

    private void flush() {
        flushScheduled.set(false);
        for (String group : List.copyOf(changed)) {
            changed.remove(group);
            subscriptions.refresh(group);
            due.add(group);
        }
        sendDue();
    }

    private void tick() {
        // When a node has gone, the metadata leader or the reporter may be a new one.
        List<GatewayNodes.Gateway> before = gateways;
        gateways = context.nodes().active();
        if (isReporter() && (!gateways.equals(before) || System.nanoTime() - renewedNanos >= renewEveryNanos)) {
            renewedNanos = System.nanoTime();
            Set<String> groups = context.clients().consumerGroups();
            warned.retainAll(groups);
            stopping.keySet().retainAll(groups);
            due.addAll(groups);
        }
        due.addAll(failed);
        failed.clear();
        sendDue();
    }

    private boolean isReporter() {
        GatewayNodes nodes = context.nodes();
        int self = nodes.self().nodeId();
        return nodes.hasHeardFromAll()
                && !nodes.isOnStandby(self)
                && nodes.active().stream().noneMatch(gateway -> gateway.serving() && gateway.nodeId() < self);
    }

    private void sendDue() {
        if (!isReporter()) {
            due.clear();
        }
        for (Iterator<String> groups = due.iterator(); groups.hasNext() && inFlight.size() < MAX_IN_FLIGHT; ) {
            String group = groups.next();
            if (inFlight.add(group)) {
                groups.remove();
                var unused = register(report(group))
                        .whenCompleteAsync((response, thrown) -> sent(group, response, thrown), loop);
            }
        }
    }

    private void sent(String group, @Nullable RegisterClassicGroupResponse response, @Nullable Throwable thrown) {
        inFlight.remove(group);
        if (response != null) {
            renewEveryNanos = TimeUnit.MILLISECONDS.toNanos(response.getSessionMs()) / 3;
        } else if (thrown != null && isRefusal(thrown)) {
            if (Futures.code(thrown) == ErrorCode.WRONG_GROUP_MODE && failed.size() < MAX_MEMBERS) {
                failed.add(group); // its members take the group over as soon as the others have gone
            }
            if (warned.add(group)) {
                LOG.warn(
                        "group {} of RocketMQ clients is not registered: {}",
                        RefusedException.quote(group),
                        Futures.cause(thrown).getMessage());
            }
        } else if (failed.size() < MAX_MEMBERS) {
            failed.add(group);
        }
        sendDue();
    }

    private static boolean isRefusal(Throwable thrown) {
        ErrorCode code = Futures.code(thrown);
        return code == ErrorCode.WRONG_GROUP_MODE
                || code == ErrorCode.INVALID_NAME
                || code == ErrorCode.INVALID_ARGUMENT;
    }

    private RegisterClassicGroupRequest report(String group) {
        List<Member> members = pop.classicMembers(group);
        int level = context.node().api().image().featureLevel();
        SortedMap<String, String> filters = new TreeMap<>();
        Subscriptions.newestFirst(members)
                .flatMap(member -> member.consumer().getSubscriptionsList().stream())
                .filter(subscription -> !GroupAccess.isPopRetryTopic(group, subscription.getTopic()))
                .forEach(subscription -> {
                    String topic = TopicNames.toNative(subscription.getTopic());
                    if (filters.size() < MAX_TOPICS && !filters.containsKey(topic) && isTopicName(topic)) {
                        Selector.ifValid(subscription)
                                .ifPresent(selector ->
                                        filters.put(topic, RocketMqFilters.atLevel(selector.nativeFilter(), level)));
                    }
                });
        RegisterClassicGroupRequest.Builder request = RegisterClassicGroupRequest.newBuilder()
                .setGroup(group)
                .setMembers(ClassicMembers.newBuilder()
                        .addAllIds(members.stream()
                                .limit(MAX_MEMBERS)
                                .map(member -> memberName(member.id()))
                                .toList())
                        .setBroadcast(members.stream()
                                .allMatch(member -> member.consumer().getBroadcast()))
                        .setAllTopics(!filters.isEmpty() && members.stream().allMatch(GroupAccess::isPush))
                        .addAllConflicts(subscriptions.describe(group)));
        filters.forEach((topic, filter) -> request.addSubscriptions(
                ClassicSubscription.newBuilder().setTopic(topic).setFilter(filter)));
        Map<String, Set<Selector>> inUse = members.isEmpty() ? Map.of() : subscriptions.inUse(group);
        reportStops(group, inUse);
        inUse.forEach((topic, selectors) -> selectors.stream()
                .limit(filters.containsKey(topic) ? SubscriptionSets.MAX_FILTERS_PER_TOPIC : 0)
                .forEach(selector -> request.getMembersBuilder().addFilters(subscription(group, topic, selector))));
        return request.build();
    }

    public static boolean isTopicName(String topic) {
        return topic.length() <= SystemTopic.maxChars(topic)
                && TOPIC.matcher(topic).matches();
    }

    /** A client id as the metadata accepts it. */
    public static String memberName(String clientId) {
        return NOT_ASCII.matcher(clientId).replaceAll("?");
    }

    private void reportStops(String group, Map<String, Set<Selector>> inUse) {
        HiddenRefusals refusals = context.node().refusals();
        Set<String> topics = new HashSet<>();
        inUse.forEach((topic, selectors) -> {
            if (selectors.stream()
                            .filter(selector -> !isCanary(group, selector))
                            .count()
                    > 1) {
                topics.add(topic);
                refusals.report(Refusal.ofOtherFilter("rocketmq", group, topic));
            }
        });
        Set<String> before = topics.isEmpty() ? stopping.remove(group) : stopping.put(group, topics);
        if (before != null) {
            before.removeAll(topics);
            before.forEach(topic -> refusals.resolved(Refusal.Kind.SUBSCRIPTION, group, topic));
        }
    }

    private String spelling(String group, String topic, Selector selector) {
        return context.node()
                .api()
                .image()
                .group(group)
                .map(known -> SubscribedFilters.spelling(known, topic, selector.toString()))
                .orElse(selector.toString());
    }

    private CompletableFuture<RegisterClassicGroupResponse> register(RegisterClassicGroupRequest request) {
        return context.node()
                .callAsNode(loop, Request.of(ApiKey.REGISTER_CLASSIC_GROUP, request))
                .thenApply(response -> response.header());
    }
}
