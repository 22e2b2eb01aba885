package io.raftmq.broker.system.consume;

import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;

/** A topic of numbered messages, and a client whose consumers are closed with it. */
final class LiveGroups implements AutoCloseable {
    static final int PARTITIONS = 6;

    private final String topic;
    final RaftMqClient client;
    final StreamFleet fleet;
    final long uid;
    int sent;

    LiveGroups(TestCluster cluster, String topic) throws Exception {
        this.topic = topic;
        client = RaftMqClient.connect(cluster.bootstrap());
        fleet = new StreamFleet(client);
        uid = cluster.createTopic(topic, PARTITIONS);
    }

    /** Sends, and returns when all is stored; the partitions take turns. */
    void send(int count) {
        try (Producer producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                var unused = producer.sendAsync(Message.builder(topic)
                        .partition(sent % PARTITIONS)
                        .property("n", Integer.toString(sent))
                        .body("m" + sent++)
                        .build());
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        try {
            fleet.close();
        } finally {
            client.close();
        }
    }
}
