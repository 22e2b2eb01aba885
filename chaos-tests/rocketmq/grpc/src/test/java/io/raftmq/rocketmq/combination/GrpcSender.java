package io.raftmq.rocketmq.combination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import io.raftmq.rocketmq.grpc.ClientSettings;
import io.raftmq.rocketmq.grpc.Fixture;
import java.io.IOException;
import java.time.Duration;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

final class GrpcSender implements Sender {
    /** The SDK can deadlock if checks come from several nodes and its checker returns at once. */
    private static final Duration CHECK_TIME = Duration.ofMillis(50);

    private final Timeline timeline;
    private final Producer producer;

    GrpcSender(Cluster cluster) throws Exception {
        timeline = cluster.timeline;
        producer = Fixture.PROVIDER
                .newProducerBuilder()
                .setClientConfiguration(
                        ClientSettings.grpc(cluster.site().grpcEndpoints()).build())
                .setTopics(cluster.plan.workloads().stream()
                        .map(WorkloadPlan::name)
                        .toArray(String[]::new))
                .setTransactionChecker(message -> check(Fixture.body(message)))
                .build();
    }

    private static TransactionResolution check(String body) {
        try {
            Thread.sleep(CHECK_TIME.toMillis());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return TrackedMessage.commits(body) ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK;
    }

    @Override
    public void send(TrackedMessage message) throws Exception {
        var builder = Fixture.PROVIDER
                .newMessageBuilder()
                .setTopic(message.topic)
                .setTag(message.tag)
                .setBody(message.body().getBytes(UTF_8));
        message.properties().forEach(builder::addProperty);
        if (message.lite) {
            builder.setLiteTopic(message.messageGroup());
        } else if (message.kind == Kind.FIFO) {
            builder.setMessageGroup(message.messageGroup());
        } else if (message.isTimer()) {
            builder.setDeliveryTimestamp(timeline.instant(message.dueAt()).toEpochMilli());
        }
        if (!message.isTransaction()) {
            producer.send(builder.build());
            return;
        }
        Transaction transaction = producer.beginTransaction();
        producer.send(builder.build(), transaction);
        if (message.awaitsCheck()) {
            return;
        }
        if (message.kind == Kind.COMMITTED) {
            transaction.commit();
        } else {
            transaction.rollback();
        }
    }

    @Override
    public void close() throws IOException {
        producer.close();
    }
}
