package io.raftmq.broker.system.backup;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import java.util.stream.IntStream;

/** Batches with enough keys for the key index to pack them. */
final class PackedBatches {
    static final int SIZE = 200;

    private PackedBatches() {}

    /** Sends the keys k0, k1 and so on to partition 0. They accumulate while the producer starts and its one batch is in flight. */
    static void send(RaftMqClient client, String topic) {
        try (Producer producer =
                client.producer(ProducerOptions.builder().maxInFlight(1).build())) {
            producer.sendBatch(IntStream.range(0, SIZE)
                    .mapToObj(slot -> Message.builder(topic)
                            .partition(0)
                            .key("k" + slot)
                            .body("packed")
                            .build())
                    .toList());
        }
    }
}
