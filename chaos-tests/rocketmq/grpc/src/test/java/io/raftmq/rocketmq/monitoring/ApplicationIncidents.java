package io.raftmq.rocketmq.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupSettings;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.rocketmq.delivery.Library;
import io.raftmq.rocketmq.delivery.Member;
import io.raftmq.rocketmq.delivery.Site;
import io.raftmq.rocketmq.grpc.ClientSettings;
import io.raftmq.rocketmq.grpc.Fixture;
import io.raftmq.simulation.Host;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;

/** Applications at work, and their mistakes. {@link StalledGroups} has the consumers that fail or hang. */
final class ApplicationIncidents {
    private ApplicationIncidents() {}

    /** A classic consumer is at work, while each node in turn is down for 45 s. */
    static List<Incident> rollingRestart() throws Exception {
        try (Stage stage = new Stage("restart", 3, "rocketmq.drain-time=3s")) {
            Site site = stage.keep(new Site(stage.broker));
            startHealthy(stage, site, Library.CLASSIC);
            stage.keepSending();
            Recording restart = stage.record(() -> stage.restartInTurn(3, Duration.ofSeconds(45)));
            return List.of(new Incident("rolling-restart", restart), new Incident("rollout", restart.withDiscovery()));
        }
    }

    /** Each protocol consumes, and fails now and then. */
    static List<Incident> healthy() throws Exception {
        try (Stage stage = new Stage("healthy", 1)) {
            Site site = stage.keep(new Site(stage.broker));
            for (Library library : Library.protocols()) {
                startHealthy(stage, site, library);
            }
            stage.keepSending();
            Recording healthy = stage.record(() -> {});
            // A busy group has some retries, and so some blocked message groups, in every sample.
            Recording busy = healthy.edited("raftmq_consumer_retrying_messages", seconds -> 20)
                    .edited("raftmq_consumer_messages_out_total", seconds -> 100.0 * seconds)
                    .edited("raftmq_consumer_blocked_message_groups", seconds -> 3)
                    .edited("raftmq_consumer_lag_seconds", seconds -> 30)
                    .edited("raftmq_consumer_held_seconds", seconds -> 2);
            return List.of(new Incident("healthy", healthy), new Incident("busy", busy));
        }
    }

    private static void startHealthy(Stage stage, Site site, Library library) throws Exception {
        AtomicInteger deliveries = new AtomicInteger();
        Member member = new Member(
                site.declare(library.name(), 16),
                Map.of(Stage.TOPIC, "*"),
                library.name(),
                body -> deliveries.incrementAndGet() % 10 != 0);
        stage.keep(library.start(site, member));
    }

    /** It also gives each panel of the dashboard something to show. */
    static Incident mistakes(Path store) throws Exception {
        try (Stage stage = new Stage("mistakes", 1, "retention.check=5s", "tier.store=" + store)) {
            Site site = stage.keep(new Site(stage.broker));
            stage.abandon("behind", TopicSettings.defaults().withLocalRetention(Duration.ofDays(1)));
            stage.abandon("losing", TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
            stage.abandon("limited", TopicSettings.defaults());
            stage.admin.alterTopicSettings("limited", 1, Map.of("backlog-limit", "1", "backlog-groups", "limited"));
            stage.admin.alterGroup("poisoned", GroupSettings.unchanged().withMaxAttempts(1));
            stage.keep(Library.NATIVE.start(site, member("poisoned", Stage.TOPIC)));
            Recording recording = stage.record(() -> {
                stage.send("behind", 10_000);
                stage.send("limited", 5);
                beginTransaction(stage, Duration.ofHours(2));
                beginTransaction(stage, Duration.ofSeconds(5));
                // Refused, since the group has a member of another protocol.
                stage.keep(Library.CLASSIC.start(site, member("poisoned", Stage.TOPIC)));
                crashWithAMessage(stage);
                stage.every(5_000, count -> {
                    stage.send("behind", 20);
                    stage.send("losing", 1);
                    stage.producer.send(Message.builder(Stage.TOPIC)
                            .body("poison")
                            .delay(Duration.ofSeconds(1))
                            .build());
                    var refused = stage.producer.sendAsync(Message.of("limited", new byte[1]));
                });
            });
            return new Incident(
                    "mistakes",
                    recording,
                    "GroupFallsBehind behind",
                    "GroupStuck behind",
                    "GroupLosesMessages losing",
                    "BacklogLimitReached",
                    "GroupStuck limited",
                    "MessageOverdue crashed",
                    "DeadLetters",
                    "OldTransactions",
                    "TransactionsExpired",
                    "ClientsRefused");
        }
    }

    private static Member member(String group, String topic) {
        return new Member(new Site.Group(group, 0), Map.of(topic, "*"), group, body -> false);
    }

    private static void crashWithAMessage(Stage stage) {
        stage.abandon("crashed", TopicSettings.defaults());
        stage.send("crashed", 1);
        SimpleConsumer consumer = stage.keep(stage.client.simpleConsumer(
                SimpleConsumerOptions.builder("crashed").subscribe("crashed").build()));
        assertThat(consumer.receive(1, Duration.ofSeconds(1), Duration.ofSeconds(1)))
                .hasSize(1);
    }

    private static void beginTransaction(Stage stage, Duration timeout) {
        var options = TransactionProducerOptions.builder("undecided")
                .topic(Stage.TOPIC)
                .firstCheck(Duration.ofSeconds(1))
                .timeout(timeout);
        TransactionProducer producer =
                stage.keep(stage.client.transactionProducer(options.build(), check -> TransactionDecision.UNKNOWN));
        producer.begin(List.of(Message.of(Stage.TOPIC, new byte[1])));
    }

    static List<Incident> silentLiteConsumer() throws Exception {
        try (Stage stage = new Stage("lite", 1, "retention.check=5s")) {
            stage.admin.createTopic("chats", 1, TopicSettings.defaults());
            stage.admin.setLiteTopics("chats", true);
            stage.admin.alterLiteSettings("web", LiteGroupSettings.boundTo("chats"));
            String endpoint = stage.broker.values("grpc").get(0);
            Host host = new Host("web");
            LitePushConsumer consumer = stage.keep(host.call(() -> Fixture.PROVIDER
                    .newLitePushConsumerBuilder()
                    .setClientConfiguration(ClientSettings.grpc(endpoint).build())
                    .setConsumerGroup("web")
                    .bindTopic("chats")
                    .setMessageListener(message -> ConsumeResult.SUCCESS)
                    .build()));
            consumer.subscribeLite("chat-1");
            Recording recording = stage.record(() -> {
                host.freeze(Duration.ofHours(1));
                Thread.sleep(10_000);
                stage.producer.send(Message.builder("chats")
                        .liteTopic("chat-1")
                        .body("hello")
                        .build());
                Thread.sleep(180_000);
            });
            host.heal();
            return List.of(new Incident("silent-lite-consumer", recording, "LiteTopicsAbandoned", "GroupStuck web"));
        }
    }
}
