package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.RebalancePlan;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.delivery.Site;
import io.raftmq.simulation.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

/** A fault that strikes alone, so that something can be required while it lasts. */
enum Scenario {
    /** The other replicas go on applying and trimming. */
    NODE_DOWN {
        @Override
        void run(Cluster cluster, Random random) throws Exception {
            int node = Plan.pick(cluster.serving, random);
            cluster.kill(node);
            Thread.sleep(Workload.RETENTION.multipliedBy(2).plusSeconds(2).toMillis());
            cluster.timeline.require("progress without node " + node, new ClusterChecks(cluster)::awaitReplicas);
            cluster.restart(node);
        }
    },
    /** A new application's first send creates its topic, and succeeds if the client waits long enough. */
    SLOW_DISKS {
        @Override
        void run(Cluster cluster, Random random) throws Exception {
            DefaultMQProducer producer = new DefaultMQProducer("newcomers");
            producer.setNamesrvAddr(cluster.broker.nameServers());
            producer.setInstanceName(Site.name("newcomer"));
            producer.setSendMsgTimeout(30_000);
            producer.setRetryTimesWhenSendFailed(0);
            producer.setDefaultTopicQueueNums(1);
            producer.start();
            try {
                withSlowFsync(
                        cluster,
                        cluster.serving,
                        250 + random.nextInt(150),
                        () -> producer.send(new Message("newcomer", new byte[1])));
            } finally {
                producer.shutdown();
            }
        }
    },
    /** A new application's first receive succeeds through a node whose metadata lags. */
    LAGGING_NODE {
        @Override
        void run(Cluster cluster, Random random) throws Exception {
            String topic = "latecomer";
            cluster.admin().createTopic(topic, 1, TopicSettings.defaults());
            HttpSender.post(
                    cluster.http(cluster.serving.get(0)), "topics/" + topic + "/messages", Map.of("body", "backlog"));
            List<Integer> followers = new ArrayList<>(cluster.serving);
            followers.removeAll(List.of(
                    cluster.admin().describeCluster().metaLeader(),
                    cluster.admin()
                            .describeTopic(topic)
                            .orElseThrow()
                            .partitions()
                            .get(0)
                            .replicas()
                            .get(0)));
            int node = Plan.pick(followers, random);
            withSlowFsync(
                    cluster,
                    List.of(node),
                    2_000 + random.nextInt(800),
                    () -> assertThat(HttpSender.post(
                                    cluster.http(node),
                                    "groups/latecomers/receive",
                                    Map.of("topic", topic, "wait", "20s")))
                            .contains("backlog"));
        }
    },
    /** A drain, and a rebalance that brings replicas back, each meet a split. Their moves must end after it. Needs a fourth node. */
    MOVES_UNDER_SPLITS {
        @Override
        void run(Cluster cluster, Random random) throws Exception {
            int node = Plan.pick(cluster.serving, random);
            ClusterChecks checks = new ClusterChecks(cluster);
            // The metadata leader may still go by reports from before the last fault ended.
            cluster.timeline.within(60, () -> cluster.admin().drainNode(node));
            splitWhileVotersChange(cluster, random);
            checks.awaitMoves();
            cluster.timeline.within(60, () -> cluster.admin().undrainNode(node));
            checks.awaitMoves();
            checks.awaitReplicas();
            cluster.timeline.within(60, () -> {
                RebalancePlan plan = cluster.admin().planRebalance();
                assertThat(plan.skippedPartitions()).isZero();
                cluster.admin().startRebalance(plan, 4);
            });
            splitWhileVotersChange(cluster, random);
            cluster.timeline.within(60, () -> cluster.admin().cancelRebalance());
        }
    };

    abstract void run(Cluster cluster, Random random) throws Exception;

    /** Separates a leader in a joint configuration, alone or with one more node, from the others. */
    private static void splitWhileVotersChange(Cluster cluster, Random random) throws Exception {
        int leader = cluster.raft
                .awaitChangeOfVoters(Duration.ofSeconds(30))
                .orElseThrow(() -> new AssertionError("no change of voters began"));
        List<Integer> others = Plan.shuffled(cluster.serving, random);
        others.remove(Integer.valueOf(leader));
        List<Integer> side = random.nextBoolean() ? List.of(leader) : List.of(leader, others.remove(0));
        List<Host> far = others.stream().map(cluster.broker::host).toList();
        System.out.println("history: split of " + side + " from " + others + " at " + cluster.timeline.now());
        side.forEach(node -> far.forEach(cluster.broker.host(node)::cutOff));
        Thread.sleep(1_000 + random.nextInt(4_000));
        side.forEach(node -> far.forEach(cluster.broker.host(node)::reconnect));
    }

    private static void withSlowFsync(Cluster cluster, List<Integer> nodes, int millis, Timeline.Action action)
            throws Exception {
        nodes.forEach(node -> cluster.broker.host(node).slowFsync(Duration.ofMillis(millis)));
        try {
            action.run();
        } finally {
            nodes.forEach(node -> cluster.broker.host(node).slowFsync(Duration.ZERO));
        }
    }
}
