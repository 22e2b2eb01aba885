package io.raftmq.rocketmq.combination;

import io.raftmq.client.LiteGroupSettings;
import io.raftmq.rocketmq.combination.Timeline.Effect;
import io.raftmq.rocketmq.delivery.Site;
import io.raftmq.rocketmq.grpc.ClientSettings;
import io.raftmq.rocketmq.grpc.Fixture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;

/** A workload's two lite consumers. Each keeps one lite topic, and a third passes from the first to the second. */
final class LiteMembers implements AutoCloseable {
    private static final String OF_FIRST = "key-0";
    private static final String MOVING = "key-1";
    private static final String OF_SECOND = "key-2";

    private final Cluster cluster;
    private final Timeline timeline;
    private final String name;
    private final Traffic traffic;
    private final List<LitePushConsumer> consumers = new ArrayList<>();
    private volatile long releasedAt = Timeline.NEVER;
    private volatile boolean taken;

    LiteMembers(Cluster cluster, String name, Traffic traffic) {
        this.cluster = cluster;
        this.name = name;
        this.traffic = traffic;
        timeline = cluster.timeline;
    }

    /** Starts a consumer without subscriptions. The group and the parent topic share the name. */
    static LitePushConsumer connect(Site site, String name, Predicate<String> listener) throws Exception {
        return Fixture.PROVIDER
                .newLitePushConsumerBuilder()
                .setClientConfiguration(
                        ClientSettings.grpc(site.grpcEndpoints()).build())
                .setConsumerGroup(name)
                .bindTopic(name)
                .setConsumptionThreadCount(2)
                .setMessageListener(
                        message -> listener.test(Fixture.body(message)) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE)
                .build();
    }

    void start() throws Exception {
        cluster.admin().setLiteTopics(name, true);
        cluster.admin().alterLiteSettings(name, LiteGroupSettings.boundTo(name));
        add(OF_FIRST, message -> message.sentAt <= releasedAt);
        add(OF_SECOND, message -> taken);
        consumers.get(0).subscribeLite(MOVING);
    }

    private void add(String own, Predicate<TrackedMessage> mayGetMoving) throws Exception {
        Predicate<TrackedMessage> allowed = message -> message.messageGroup().equals(own)
                || (message.messageGroup().equals(MOVING) && mayGetMoving.test(message));
        LitePushConsumer consumer =
                connect(cluster.site(), name, body -> traffic.deliver(body, ConsumerKind.GRPC, allowed));
        consumers.add(consumer);
        consumer.subscribeLite(own);
    }

    /** Messages arrive while the lite topic has no subscriber. */
    void handOver() throws Exception {
        timeline.record("handover of a lite topic", name, Effect.REBALANCE, () -> {
            timeline.within(90, () -> consumers.get(0).unsubscribeLite(MOVING));
            releasedAt = timeline.now();
            Thread.sleep(500);
            traffic.sendBatch();
            Thread.sleep(500);
            taken = true;
            timeline.within(90, () -> consumers.get(1).subscribeLite(MOVING));
        });
    }

    @Override
    public void close() {
        timeline.forEach(consumers, consumer -> consumer::close);
        consumers.clear();
    }
}
