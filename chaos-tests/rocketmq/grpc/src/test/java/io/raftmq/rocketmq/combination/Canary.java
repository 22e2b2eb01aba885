package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Admin;
import io.raftmq.rocketmq.combination.Timeline.Effect;
import io.raftmq.rocketmq.delivery.Member;
import io.raftmq.rocketmq.delivery.Site;
import io.raftmq.rocketmq.grpc.Fixture;
import java.util.Map;

/** A workload's member for the messages that are marked as gray. */
final class Canary implements AutoCloseable {
    static final String PROPERTY = "env";
    static final Map<String, String> MARK = Map.of(PROPERTY, "gray");
    static final String FILTER = "sql:env = 'gray'";

    /** The metadata leader lists a canary before the other nodes have applied its subscription. */
    private static final long PROPAGATION_MS = 500;

    private final Cluster cluster;
    private final WorkloadPlan plan;
    private final Traffic traffic;
    private volatile AutoCloseable consumer;

    Canary(Cluster cluster, WorkloadPlan plan, Traffic traffic) {
        this.cluster = cluster;
        this.plan = plan;
        this.traffic = traffic;
    }

    /** Returns when it has received a message. */
    void start(Site.Group group) throws Exception {
        cluster.admin().setCanaryProperty(group.name(), PROPERTY);
        Member member = new Member(
                group,
                Map.of(plan.name(), FILTER),
                Site.name("canary"),
                body -> traffic.deliver(body, plan.consumer(), message -> message.gray));
        consumer = plan.consumer().start(cluster.site(), member, cluster.plan.random("canary"));
        awaitListed(cluster.admin(), group.name());
        Thread.sleep(PROPAGATION_MS);
        traffic.markGray();
        cluster.timeline.within(60, () -> {
            traffic.sendPlain(plan.producer());
            assertThat(traffic.messages()).anyMatch(message -> message.gray && message.isProcessed());
        });
    }

    static void awaitListed(Admin admin, String group) throws Exception {
        Fixture.await(
                "the canary of " + group,
                () -> !admin.groupCanaries(group).canaries().isEmpty());
    }

    /** Whether no other member may receive the message now. */
    boolean reserves(TrackedMessage message) {
        return message.gray && consumer != null;
    }

    /** Leaves a batch partly consumed. */
    void leave() throws Exception {
        traffic.sendBatch();
        cluster.timeline.record("the canary leaves", plan.name(), Effect.REBALANCE, this::close);
    }

    @Override
    public void close() throws Exception {
        try (AutoCloseable leaving = consumer) {
            consumer = null;
        }
    }
}
