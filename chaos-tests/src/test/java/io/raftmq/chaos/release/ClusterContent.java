package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.client.Admin;
import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.Compression;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.User;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What a release's cluster holds, and the client calls that put it there.
 *
 * <p>It is written with the clock at {@link #WRITTEN}, far in the future. Group time never goes back, so whenever the
 * directories are opened it resumes from there: timers, retries and transactions are as old as they were at the shutdown.
 */
final class ClusterContent {
    static final Instant WRITTEN = Instant.parse("2100-01-01T00:00:00Z");
    static final Instant FAR_TIMER = WRITTEN.plus(Duration.ofDays(300));

    /** Messages of every kind. */
    static final TopicPartition MESSAGES = new TopicPartition("messages", 0);

    /** Messages that a shared group works on. */
    static final TopicPartition WORK = new TopicPartition("work", 0);

    /** A log whose beginning was deleted by retention. */
    static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);

    static final int TRIMMED_MESSAGES = 20;
    static final String SHARED_GROUP = "billing";
    static final String PULL_GROUP = "archive";
    static final String PRODUCER_GROUP = "shop";
    static final long PULL_OFFSET = 3;
    static final Duration RETRY_DELAY = Duration.ofHours(1);
    static final ClaimKey CLAIM = new ClaimKey(WORK.topic(), SHARED_GROUP, "order-1");
    static final Quota QUOTA = new Quota(Quota.Kind.TOPIC, MESSAGES.topic(), 10_000, 20_000_000, 30_000, 40_000_000);
    static final User ADMINISTRATOR = new User("alice", true, User.Grants.NONE);
    static final User SENDER = new User("bob", false, new User.Grants(List.of(MESSAGES.topic()), List.of(), List.of()));
    static final String PASSWORD = "a password for tests";
    static final String COMPRESSIBLE = "compressible ".repeat(100);

    /** The bodies in {@link #MESSAGES}, by offset. */
    static final List<String> BODIES = List.of(
            "plain",
            "attributes",
            "fifo",
            "priority",
            "expiring",
            "deduplicated",
            COMPRESSIBLE + Compression.LZ4,
            COMPRESSIBLE + Compression.ZSTD,
            "timer fired",
            "transaction committed");

    private static final Duration UNLIMITED = Duration.ofMillis(-1);

    private ClusterContent() {}

    static void write(RaftMqClient client) {
        Admin admin = client.admin();
        TopicSettings kept = TopicSettings.defaults().withReplicationFactor(3).withRetention(UNLIMITED);
        admin.createTopic(MESSAGES.topic(), 1, kept);
        admin.createTopic(WORK.topic(), 1, kept);
        admin.createTopic(TRIMMED.topic(), 1, kept.withRetentionBytes(5_000));
        admin.createTopic("deleted", 1, kept);
        writeMessages(client);
        writeTransactions(client);
        writeGroups(client);
        writeTrimmed(client);
        admin.deleteTopic("deleted");
        Deadline.await(
                ReleaseNodes.PATIENCE,
                () -> admin.describeCluster().featureLevel() > 1,
                () -> "the feature level of users");
        admin.createUser(ADMINISTRATOR, PASSWORD.toCharArray());
        admin.createUser(SENDER, PASSWORD.toCharArray());
        admin.setQuota(QUOTA);
    }

    static Message.Builder message(String body) {
        return Message.builder(MESSAGES.topic()).body(body);
    }

    private static void writeMessages(RaftMqClient client) {
        try (Producer producer = client.producer();
                PullConsumer reader = client.pullConsumer(PullConsumerOptions.defaults())) {
            producer.send(message("plain").build());
            producer.send(message("attributes")
                    .tag("paid")
                    .key("order-1")
                    .uniqueId("unique-1")
                    .property("region", "EU")
                    .flag(9)
                    .build());
            producer.send(message("fifo").messageGroup("customer-7").build());
            producer.send(message("priority").priority(5).build());
            producer.send(message("expiring").timeToLive(Duration.ofDays(1)).build());
            producer.send(message("deduplicated").dedupeKey("order-1").build());
            for (Compression codec : List.of(Compression.LZ4, Compression.ZSTD)) {
                try (Producer compressing = client.producer(
                        ProducerOptions.builder().compression(codec).build())) {
                    compressing.send(message(COMPRESSIBLE + codec).build());
                }
            }
            producer.send(message("timer far").deliverAt(FAR_TIMER).build());
            SendReceipt cancelled = producer.send(
                    message("timer cancelled").deliverAt(FAR_TIMER).build());
            assertThat(client.admin().cancelTimer(cancelled.messageId())).isTrue();
            producer.send(message("timer fired").delay(Duration.ofSeconds(2)).build());
            Deadline.await(
                    ReleaseNodes.PATIENCE,
                    () -> reader.endOffset(MESSAGES) == BODIES.indexOf("timer fired") + 1,
                    () -> "the timer to fire");
        }
    }

    private static void writeTransactions(RaftMqClient client) {
        TransactionProducerOptions options = TransactionProducerOptions.builder(PRODUCER_GROUP)
                .topic(MESSAGES.topic())
                .build();
        try (TransactionProducer producer =
                client.transactionProducer(options, question -> TransactionDecision.UNKNOWN)) {
            producer.begin(List.of(message("transaction committed").build())).commit();
            producer.begin(List.of(message("transaction rolled back").build())).rollback();
            producer.begin(List.of(message("transaction open").build()));
        }
    }

    private static void writeGroups(RaftMqClient client) {
        client.admin()
                .alterGroup(
                        SHARED_GROUP,
                        GroupSettings.unchanged().withMaxAttempts(7).withDeadLetterRetention(UNLIMITED));
        try (Producer producer = client.producer();
                SimpleConsumer consumer = sharedConsumer(client)) {
            Map<String, Consumer<MessageView>> outcomes = new LinkedHashMap<>();
            outcomes.put("acknowledged", consumer::ack);
            outcomes.put("retry later", message -> consumer.retry(message, RETRY_DELAY));
            outcomes.put("dead letter", message -> consumer.reject(message, "no stock"));
            outcomes.put("leased", message -> {});
            outcomes.put("retry now", message -> consumer.retry(message, Duration.ZERO));
            outcomes.forEach((body, outcome) -> {
                producer.send(Message.builder(WORK.topic()).body(body).build());
                outcome.accept(receive(consumer));
            });
            producer.send(Message.builder(WORK.topic()).body("never delivered").build());
        }
        try (PullConsumer consumer = client.pullConsumer(
                PullConsumerOptions.builder().group(PULL_GROUP).build())) {
            consumer.assign(List.of(MESSAGES));
            consumer.commit(Map.of(MESSAGES, PULL_OFFSET));
        }
        ClaimResult claim = client.claims().claim(CLAIM, Duration.ofMinutes(1), Duration.ZERO);
        client.claims().succeed(CLAIM, claim.token(), Duration.ofDays(1));
    }

    private static void writeTrimmed(RaftMqClient client) {
        try (Producer producer = client.producer();
                PullConsumer reader = client.pullConsumer(PullConsumerOptions.defaults())) {
            for (int i = 0; i < TRIMMED_MESSAGES; i++) {
                producer.send(
                        Message.builder(TRIMMED.topic()).body(COMPRESSIBLE + i).build());
            }
            Deadline.await(
                    ReleaseNodes.PATIENCE,
                    () -> reader.beginningOffset(TRIMMED) > TRIMMED_MESSAGES / 2,
                    () -> "retention");
        }
    }

    static SimpleConsumer sharedConsumer(RaftMqClient client) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(SHARED_GROUP)
                .subscribe(WORK.topic())
                .startFrom(StartFrom.earliest())
                .build());
    }

    /** Waits for a message, and leases it for an hour. */
    static MessageView receive(SimpleConsumer consumer) {
        List<MessageView> received = new ArrayList<>();
        Deadline.await(
                ReleaseNodes.PATIENCE,
                () -> received.addAll(consumer.receive(1, Duration.ofHours(1), Duration.ofSeconds(1))),
                () -> "a message");
        return received.get(0);
    }
}
