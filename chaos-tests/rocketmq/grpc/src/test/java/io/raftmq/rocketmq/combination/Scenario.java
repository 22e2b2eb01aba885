package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.delivery.Site;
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
    };

    abstract void run(Cluster cluster, Random random) throws Exception;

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
