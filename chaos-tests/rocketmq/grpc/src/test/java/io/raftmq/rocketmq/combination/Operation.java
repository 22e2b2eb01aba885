package io.raftmq.rocketmq.combination;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Loops;
import io.raftmq.rocketmq.combination.Timeline.Effect;
import java.util.List;
import java.util.Random;

/** Planned work on a healthy cluster, during which no send may fail. */
enum Operation {
    TRANSFERS {
        @Override
        void run(Cluster cluster, List<Workload> workloads, Random random) throws Exception {
            for (Workload workload : workloads) {
                cluster.timeline.record("leader transfers", workload.plan.name(), Effect.PLANNED, () -> {
                    try (Loops senders = new Loops()) {
                        for (Protocol protocol : List.of(
                                Protocol.CLASSIC, Protocol.CLASSIC, Protocol.NATIVE, workload.plan.producer())) {
                            senders.add(5, count -> workload.traffic.sendPlain(protocol));
                        }
                        Thread.sleep(random.nextInt(20));
                        transfer(cluster, workload.plan.name(), random);
                        Thread.sleep(30);
                    }
                });
            }
        }
    },
    MOVE {
        @Override
        void run(Cluster cluster, List<Workload> workloads, Random random) throws Exception {
            String topic = Plan.pick(workloads, random).plan.name();
            cluster.timeline.record("move", topic, Effect.PLANNED, () -> {
                move(cluster, topic, random);
                new ClusterChecks(cluster).awaitMoves();
            });
        }
    },
    RESTART {
        @Override
        void run(Cluster cluster, List<Workload> workloads, Random random) throws Exception {
            Integer node = Plan.pick(cluster.serving, random);
            cluster.serving.remove(node);
            Thread.sleep(500);
            cluster.timeline.record("restart of node " + node, Effect.PLANNED, () -> cluster.restart(node));
        }
    },
    /** Writes more than a segment to a topic that keeps little, so that the other topics' entries must outlive their segment. */
    BULK_LOAD {
        @Override
        void run(Cluster cluster, List<Workload> workloads, Random random) throws Exception {
            byte[] body = new byte[Cluster.SEGMENT_BYTES / 32];
            random.nextBytes(body);
            cluster.timeline.record("bulk load", Effect.NONE, () -> {
                cluster.admin().createTopic("bulk", 1, TopicSettings.defaults().withRetentionBytes(2L * body.length));
                try (Producer producer = cluster.site().nativeClient().producer()) {
                    for (int i = 0; i < 34; i++) {
                        producer.send(Message.of("bulk", body));
                        Thread.sleep(100);
                    }
                }
            });
        }
    };

    abstract void run(Cluster cluster, List<Workload> workloads, Random random) throws Exception;

    static void transfer(Cluster cluster, String topic, Random random) {
        for (var partition : cluster.admin().describeTopic(topic).orElseThrow().partitions()) {
            List<Integer> followers = partition.replicas().stream()
                    .filter(node -> node != partition.leader())
                    .toList();
            cluster.admin()
                    .transferLeader(new TopicPartition(topic, partition.partition()), Plan.pick(followers, random));
        }
    }

    /** Replaces a replica. A site of three nodes has no other, so there only the preferred leader changes. */
    static void move(Cluster cluster, String topic, Random random) {
        List<Integer> replicas = Plan.shuffled(
                cluster.admin()
                        .describeTopic(topic)
                        .orElseThrow()
                        .partitions()
                        .get(0)
                        .replicas(),
                random);
        cluster.serving.stream()
                .filter(node -> !replicas.contains(node))
                .findFirst()
                .ifPresent(node -> replicas.set(0, node));
        cluster.admin().movePartition(new TopicPartition(topic, 0), replicas);
    }
}
