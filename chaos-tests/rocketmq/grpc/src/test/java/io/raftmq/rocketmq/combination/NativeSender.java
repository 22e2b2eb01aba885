package io.raftmq.rocketmq.combination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import java.time.Duration;
import java.util.List;

final class NativeSender implements Sender {
    private final Timeline timeline;
    private final Admin admin;
    private final Producer producer;
    private final TransactionProducer transactions;

    NativeSender(Cluster cluster) {
        timeline = cluster.timeline;
        admin = cluster.admin();
        producer = cluster.site().nativeClient().producer();
        var options = TransactionProducerOptions.builder("native-producers")
                .firstCheck(Duration.ofSeconds(6))
                .checkInterval(Duration.ofSeconds(5))
                .maxCheckInterval(Duration.ofSeconds(5));
        cluster.plan.workloads().stream()
                .filter(workload -> workload.producer() == Protocol.NATIVE)
                .forEach(workload -> options.topic(workload.name()));
        transactions = cluster.site()
                .nativeClient()
                .transactionProducer(
                        options.build(),
                        check -> decision(new String(check.message().body(), UTF_8)));
    }

    @Override
    public void send(TrackedMessage message) {
        if (message.isTransaction()) {
            transactions.send(
                    build(message),
                    transaction -> message.awaitsCheck() ? TransactionDecision.UNKNOWN : decision(message.body()));
        } else if (message.kind == Kind.CANCELLATION) {
            admin.cancelTimers(message.topic, message.timerKey());
        } else {
            producer.send(build(message));
        }
    }

    void sendBatch(List<TrackedMessage> messages) {
        producer.sendBatch(messages.stream().map(this::build).toList());
    }

    private Message build(TrackedMessage message) {
        Message.Builder builder =
                Message.builder(message.topic).tag(message.tag).body(message.body());
        message.properties().forEach(builder::property);
        if (message.lite) {
            builder.liteTopic(message.messageGroup());
        } else if (message.kind == Kind.FIFO) {
            builder.messageGroup(message.messageGroup());
        }
        switch (message.kind) {
            case TIMER, SUPERSEDED, REPLACEMENT -> builder.deliverAt(timeline.instant(message.dueAt()));
            case EXPIRING -> builder.timeToLive(TrackedMessage.TIME_TO_LIVE);
            default -> {}
        }
        return builder.build();
    }

    private static TransactionDecision decision(String body) {
        return TrackedMessage.commits(body) ? TransactionDecision.COMMIT : TransactionDecision.ROLLBACK;
    }

    @Override
    public void close() {
        try (producer) {
            transactions.close();
        }
    }
}
