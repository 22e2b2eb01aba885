package io.raftmq.example.plain;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import io.raftmq.client.Compression;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;

/**
 * Sends a greeting as a Protobuf message of its own, and prints the topic's greetings until it reads "bye".
 *
 * <p>Arguments: the bootstrap address, the topic, the compression, and what {@code main} does at its end: "await",
 * "keep-alive" or "return".
 */
public final class Greeter {
    private Greeter() {}

    public static void main(String[] args) throws InterruptedException {
        String topic = args[1];
        RaftMqClient client = RaftMqClient.connect(args[0]);
        Producer producer = client.producer(ProducerOptions.builder()
                .compression(Compression.valueOf(args[2]))
                .build());
        PushConsumer consumer = client.pushConsumer(
                PushConsumerOptions.builder(topic)
                        .subscribe(topic)
                        .keepAlive(args[3].equals("keep-alive"))
                        .build(),
                message -> greet(client, message));
        consumer.start();
        producer.send(Message.of(topic, StringValue.of("hello ".repeat(1_000)).toByteArray()));
        if (args[3].equals("await")) {
            consumer.awaitClose();
        }
        System.out.println("main returns");
    }

    private static ConsumeResult greet(RaftMqClient client, MessageView message) {
        try {
            String greeting = StringValue.parseFrom(message.body()).getValue();
            System.out.println("received " + greeting.substring(0, Math.min(greeting.length(), 11)));
            if (greeting.equals("bye")) {
                client.close();
            }
            return ConsumeResult.SUCCESS;
        } catch (InvalidProtocolBufferException e) {
            return ConsumeResult.DEAD_LETTER;
        }
    }
}
