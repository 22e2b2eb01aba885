package io.raftmq.example;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import java.util.concurrent.CountDownLatch;

/** The README's program. */
public final class FirstProgram {
    private FirstProgram() {}

    public static void main(String[] args) throws InterruptedException {
        try (RaftMqClient client = RaftMqClient.connect(args[0])) {
            Producer producer = client.producer(); // thread-safe: keep it and share it
            // Returns once the message is synced on a majority of disks. The topic is made by its first message.
            producer.send(Message.builder("greetings").body("hello").build());

            CountDownLatch received = new CountDownLatch(1);
            PushConsumer consumer = client.pushConsumer(
                    PushConsumerOptions.builder("greeters")
                            .subscribe("greetings")
                            .startFrom(StartFrom.earliest()) // else a new group begins now
                            .build(),
                    message -> {
                        System.out.println(message.bodyAsString());
                        received.countDown();
                        return ConsumeResult.SUCCESS;
                    });
            consumer.start();
            received.await();
        }
    }
}
