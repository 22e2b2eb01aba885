package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.combination.Timeline.Effect;
import io.raftmq.rocketmq.delivery.Member;
import io.raftmq.rocketmq.delivery.Site;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

/** One topic and its consumer group, with the changes that the group goes through. */
final class Workload implements AutoCloseable {
    static final Duration RETENTION = Duration.ofSeconds(5);
    private static final int RETRIES = 3;

    final WorkloadPlan plan;
    final Traffic traffic;

    private final Cluster cluster;
    private final Timeline timeline;
    private final Random random;
    private final Site.Group group;
    private final Canary canary;
    private final LiteMembers liteMembers;
    /** By their filters. */
    private final Map<String, AutoCloseable> members = new LinkedHashMap<>();
    /**
     * A queue-bound member waits for the sessions of classic members, which a new metadata leader renews. So its takeover, which moves
     * it back to their retries, can come long after its start.
     */
    private final AtomicBoolean awaitsTakeover = new AtomicBoolean();

    private ConsumerKind consumer;
    private boolean sideBySide;
    private long addedTagWantedFrom;

    Workload(WorkloadPlan plan, Cluster cluster, Map<Protocol, Sender> senders) throws Exception {
        this.plan = plan;
        this.cluster = cluster;
        timeline = cluster.timeline;
        random = cluster.plan.random(plan.name());
        traffic = new Traffic(plan, cluster, senders);
        consumer = plan.consumer();
        TopicSettings settings = TopicSettings.defaults();
        if (plan.has(Feature.RETENTION)) {
            settings = settings.withRetention(RETENTION);
        }
        if (plan.has(Feature.TIER)) {
            settings = settings.withLocalRetention(Duration.ofSeconds(1));
        }
        cluster.admin().createTopic(plan.name(), plan.partitions(), settings);
        group = cluster.site().declare(plan.name(), RETRIES);
        canary = new Canary(cluster, plan, traffic);
        liteMembers = new LiteMembers(cluster, plan.name(), traffic);
    }

    void start() throws Exception {
        if (plan.has(Feature.LITE)) {
            liteMembers.start();
        } else {
            addMember(plan.has(Feature.FILTER) ? TrackedMessage.FIRST_TAG : "*");
        }
        if (plan.has(Feature.CANARY)) {
            canary.start(group);
        }
        traffic.start();
    }

    /** Makes each change once, at a random time, while a batch is partly consumed. */
    void change() throws Exception {
        long canaryLeavesAt = timeline.now() + 15_000 + random.nextInt(15_000);
        Map<Feature, Timeline.Action> changes = new EnumMap<>(Feature.class);
        changes.put(Feature.FILTER, this::addTag);
        changes.put(Feature.TAKEOVER, this::takeOver);
        changes.put(Feature.RESET, this::reset);
        changes.put(Feature.RETENTION, () -> pause(RETENTION.plusSeconds(3)));
        changes.put(Feature.TTL, () -> pause(TrackedMessage.TIME_TO_LIVE.plusSeconds(1)));
        changes.put(Feature.TIER, () -> pause(Duration.ofSeconds(4)));
        changes.put(Feature.BACKLOG_LIMIT, this::exceedBacklogLimit);
        changes.put(Feature.LITE, liteMembers::handOver);
        changes.keySet().retainAll(plan.features());
        for (Timeline.Action change : Plan.shuffled(List.copyOf(changes.values()), random)) {
            Thread.sleep(random.nextInt(24_000 / changes.size()));
            traffic.sendBatch();
            Thread.sleep(random.nextInt(500));
            change.run();
        }
        if (plan.has(Feature.CANARY)) {
            Thread.sleep(Math.max(0, canaryLeavesAt - timeline.now()));
            canary.leave();
        }
    }

    private void addTag() throws Exception {
        sideBySide = !plan.anyConsumer(ConsumerKind.QUEUE_BOUND::equals) && random.nextBoolean();
        String filter = (sideBySide ? "" : TrackedMessage.FIRST_TAG + " || ") + TrackedMessage.ADDED_TAG;
        timeline.record("new member with the filter " + filter, plan.name(), Effect.REBALANCE, () -> {
            long start = timeline.now();
            addMember(filter);
            // A start waits only for a limited time until all leaders know its filter, and a classic one not at all.
            boolean waited = consumer.isNative() && timeline.now() - start < 10_000;
            if (!waited
                    && !timeline.during(plan.name(), start - Excuses.RECOVERY_MS, timeline.now(), Effect.FAULT)
                            .isEmpty()) {
                addedTagWantedFrom = Timeline.NEVER;
            }
            traffic.addTag();
            traffic.sendBatch();
            if (!sideBySide) {
                Thread.sleep(random.nextInt(2_000));
                members.remove(TrackedMessage.FIRST_TAG).close();
            }
        });
    }

    private void takeOver() throws Exception {
        awaitsTakeover.set(consumer.isClassic());
        consumer = plan.successor();
        replaceMembers("takeover by " + consumer);
    }

    private void reset() throws Exception {
        timeline.within(
                60,
                () -> timeline.record(
                        "reset",
                        plan.name(),
                        Effect.RESET,
                        () -> cluster.admin().resetOffset(group.name(), plan.name(), StartFrom.earliest())));
    }

    /** Leaves a backlog to expire, or to be read from the archive. */
    private void pause(Duration time) throws Exception {
        timeline.record("pause", plan.name(), Effect.NONE, () -> {
            timeline.within(60, () -> cluster.admin().pauseGroup(group.name()));
            Thread.sleep(time.toMillis());
            timeline.within(60, () -> cluster.admin().resumeGroup(group.name()));
        });
    }

    /** Afterwards the limit is one that the group never reaches. */
    private void exceedBacklogLimit() throws Exception {
        timeline.record("backlog limit", plan.name(), Effect.BACKLOG_LIMIT, () -> {
            timeline.within(
                    60,
                    () -> cluster.admin()
                            .alterTopicSettings(
                                    plan.name(), 0, Map.of("backlog-limit", "3", "backlog-groups", group.name())));
            timeline.within(60, () -> cluster.admin().pauseGroup(group.name()));
            timeline.within(
                    90,
                    () -> assertThat(traffic.sendPlain(Protocol.HTTP).failure)
                            .hasMessageContaining("group " + group.name() + " lags"));
            timeline.within(60, () -> cluster.admin().resumeGroup(group.name()));
            timeline.within(60, () -> cluster.admin().setBacklogLimit(plan.name(), 10_000));
        });
    }

    void afterRecovery() {
        addedTagWantedFrom = Math.min(addedTagWantedFrom, timeline.now() + Excuses.RECOVERY_MS);
    }

    void afterPromotion() throws Exception {
        if (consumer.isNative()) {
            replaceMembers("restart");
        }
    }

    /** One member takes all filters. With several, a filter could lapse while its member waits to start. */
    private void replaceMembers(String why) throws Exception {
        timeline.record(why, plan.name(), Effect.REBALANCE, () -> {
            String filter = String.join(" || ", members.keySet());
            stopMembers();
            addMember(filter);
        });
    }

    private void addMember(String filter) throws Exception {
        ConsumerKind kind = consumer;
        timeline.within(90, () -> {
            Member member = new Member(group, Map.of(plan.name(), filter), Site.name("client"), body -> {
                if (kind == ConsumerKind.QUEUE_BOUND && awaitsTakeover.getAndSet(false)) {
                    timeline.mark("first delivery after the takeover", plan.name(), Effect.REBALANCE);
                }
                return traffic.deliver(body, kind, message -> !canary.reserves(message));
            });
            members.put(filter, kind.start(cluster.site(), member, random));
        });
    }

    private void stopMembers() {
        timeline.forEach(members.keySet(), filter -> members.get(filter)::close);
        members.clear();
    }

    /** Whether classic members may have read the same queues with different filters. */
    boolean splitsQueues() {
        return (sideBySide || plan.has(Feature.CANARY)) && plan.anyConsumer(ConsumerKind::isClassic);
    }

    /** Whether the group's filters must let the message through. */
    boolean wants(TrackedMessage message) {
        return message.tag.equals(TrackedMessage.FIRST_TAG)
                || (message.tag.equals(TrackedMessage.ADDED_TAG) && message.sentAt >= addedTagWantedFrom);
    }

    @Override
    public void close() throws Exception {
        traffic.stop();
        stopMembers();
        canary.close();
        liteMembers.close();
    }

    @Override
    public String toString() {
        return plan.name();
    }
}
