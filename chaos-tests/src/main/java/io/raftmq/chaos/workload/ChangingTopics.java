package io.raftmq.chaos.workload;

import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.LifecycleEvent.TopicDeleted;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Creates, grows, deletes and sends to the topics of the lifecycle workload, and records it. Thread-safe. */
final class ChangingTopics {
    /** One incarnation of a topic. */
    record Topic(String name, int number, int partitions) {}

    private final RaftMqClient client;
    private final History history;
    private final Runnable acknowledged;
    private final Producer producer;
    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicLong sequences = new AtomicLong();

    ChangingTopics(RaftMqClient client, History history, Runnable acknowledged) {
        this.client = client;
        this.history = history;
        this.acknowledged = acknowledged;
        producer = client.producer(
                ProducerOptions.builder().autoCreateTopics(false).build());
    }

    Topic create(String name, int partitions) {
        change(
                () -> client.admin()
                        .createTopic(name, partitions, TopicSettings.defaults().withReplicationFactor(3)),
                FailureCode.TOPIC_EXISTS);
        return new Topic(name, numbers.getAndIncrement(), partitions);
    }

    Topic grow(Topic topic) {
        int partitions = topic.partitions() + 1;
        Rest.askAll(
                history,
                List.of(topic.name()),
                name -> client.admin().alterTopic(name, partitions, TopicSettings.defaults()));
        return new Topic(topic.name(), topic.number(), partitions);
    }

    /** Deletes it while it is consumed: what it holds may never be delivered. */
    void delete(Topic topic) {
        history.add(nanos -> new TopicDeleted(nanos, topic.number()));
        cleanUp(topic);
    }

    /** Deletes it when everything in it must have been delivered. */
    void cleanUp(Topic topic) {
        change(() -> client.admin().deleteTopic(topic.name()), FailureCode.UNKNOWN_TOPIC);
    }

    /** Sends so many messages to each partition, and returns when all have an outcome. */
    void send(Topic topic, int each) {
        List<CompletableFuture<?>> outcomes = new ArrayList<>();
        for (int i = 0; i < each * topic.partitions(); i++) {
            Stamp stamp = new Stamp(topic.number(), sequences.getAndIncrement());
            int partition = i % topic.partitions();
            history.sendInvoked(stamp, partition);
            try {
                Message message = Message.builder(topic.name())
                        .partition(partition)
                        .property(Stamp.PROPERTY, stamp.toString())
                        .body("lifecycle")
                        .build();
                outcomes.add(producer.sendAsync(message).handle((receipt, failure) -> {
                    if (failure == null) {
                        history.sendAcknowledged(
                                stamp, partition, receipt.messageId().offset());
                        acknowledged.run();
                    } else {
                        Failures.write(history, stamp, failure);
                    }
                    return stamp;
                }));
            } catch (RaftMqException e) {
                Failures.write(history, stamp, e);
            }
        }
        outcomes.forEach(CompletableFuture::join);
    }

    /** Repeats a change until it succeeds, or fails with the code that says that an earlier attempt did. */
    private void change(Runnable change, FailureCode doneBefore) {
        Rest.askAll(history, List.of("a topic change"), what -> {
            try {
                change.run();
            } catch (RaftMqException e) {
                if (e.code() != doneBefore) {
                    throw e;
                }
            }
        });
    }
}
