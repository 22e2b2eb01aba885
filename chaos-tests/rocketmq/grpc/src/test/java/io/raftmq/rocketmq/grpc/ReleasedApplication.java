package io.raftmq.rocketmq.grpc;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A native producer and consumer for a class loader with a release's jars. It shares only the JDK's types with its caller. */
public final class ReleasedApplication implements Consumer<String>, AutoCloseable {
    private final RaftMqClient client;
    private final Producer producer;
    private final String topic;

    /** @param listener returns whether it has processed a body */
    public ReleasedApplication(String bootstrap, String topic, String group, Predicate<String> listener) {
        this.topic = topic;
        client = RaftMqClient.connect(bootstrap);
        producer = client.producer();
        client.pushConsumer(
                        PushConsumerOptions.builder(group)
                                .subscribe(topic)
                                .startFrom(StartFrom.earliest())
                                .build(),
                        message -> listener.test(message.bodyAsString()) ? ConsumeResult.SUCCESS : ConsumeResult.RETRY)
                .start();
    }

    /** Sends a body as a plain, timed, deduplicated or FIFO message. */
    @Override
    public void accept(String body) {
        Message.Builder message = Message.builder(topic).key(body).body(body);
        switch (Math.floorMod(body.hashCode(), 4)) {
            case 0 -> message.delay(Duration.ofSeconds(1));
            case 1 -> message.dedupeKey(body);
            case 2 -> message.messageGroup(body);
            default -> {}
        }
        producer.send(message.build());
    }

    @Override
    public void close() {
        client.close();
    }
}
