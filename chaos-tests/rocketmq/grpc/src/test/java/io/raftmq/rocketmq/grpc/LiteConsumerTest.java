package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.admin;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static io.raftmq.rocketmq.grpc.Fixture.body;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.TopicSettings;
import io.raftmq.simulation.Simulation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;
import org.apache.rocketmq.client.apis.consumer.OffsetOption;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.java.exception.LiteSubscriptionQuotaExceededException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The Java client's lite push consumer. */
class LiteConsumerTest {
    private static final Path GUIDE = Path.of(System.getProperty("raftmq.deploy"), "../docs/semantics/lite-topics.md");
    private static final Path SOURCE = Path.of("src/test/java/io/raftmq/rocketmq/grpc/LiteConsumerTest.java");

    /** Keeps the cluster running between the tests. */
    @AutoClose
    private static final Fixture CLUSTER = new Fixture();

    @AutoClose
    private final Fixture fixture = new Fixture();

    private final List<String> received = new CopyOnWriteArrayList<>();
    private Producer sender;

    @Test
    void theGuidesExampleRuns() throws Exception {
        String guide = Files.readString(GUIDE);
        assertThat(Files.readString(SOURCE))
                .containsIgnoringWhitespaces(block(guide, "java").replaceAll("import .*", ""));
        for (String command :
                guide.lines().filter(line -> line.startsWith("    raftmq ")).toList()) {
            Fixture.broker().raftmq(command.substring("    raftmq ".length()).split(" ", -1));
        }
        var provider = Fixture.PROVIDER;
        var config = fixture.configuration();
        Producer producer = fixture.producer();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);

        LitePushConsumer consumer = provider.newLitePushConsumerBuilder()
                .setClientConfiguration(config)
                .setConsumerGroup("gateways")
                .bindTopic("replies")
                .setMessageListener(message -> {
                    out.println(message.getLiteTopic().get() + ": " + UTF_8.decode(message.getBody()));
                    return ConsumeResult.SUCCESS;
                })
                .build();
        consumer.subscribeLite("session-7");

        for (String word : List.of("Hello", "world")) {
            for (String session : List.of("session-7", "session-8")) {
                producer.send(provider.newMessageBuilder()
                        .setTopic("replies")
                        .setLiteTopic(session)
                        .setBody(word.getBytes(UTF_8))
                        .build());
            }
        }

        fixture.keep(consumer);
        // A leader change may repeat a message.
        Supplier<List<String>> lines =
                () -> printed.toString(UTF_8).lines().distinct().toList();
        await("two lines", () -> lines.get().size() >= 2);
        assertThat(lines.get()).isEqualTo(block(guide, "text").lines().toList());
        consumer.subscribeLite("session-8");
        await("the earlier messages", () -> lines.get().size() >= 4);
        assertThat(lines.get()).endsWith("session-8: Hello", "session-8: world");
    }

    @Test
    void aSessionMovesBetweenTheMembersOfAnExclusiveGroup() throws Exception {
        bind(LiteGroupSettings.boundTo(fixture.topic).withExclusive(true).withQuota(2));
        LitePushConsumer first = consumer("first", 0);
        LitePushConsumer second = consumer("second", 1);
        first.subscribeLite("a");
        first.subscribeLite("b");
        assertThatThrownBy(() -> first.subscribeLite("c")).isInstanceOf(LiteSubscriptionQuotaExceededException.class);
        send("a", "1");
        expect("first a 1");

        second.subscribeLite("a");
        long takenNanos = System.nanoTime();
        await("the notice", () -> first.getLiteTopicSet().equals(Set.of("b")));
        if (Simulation.isActive()) {
            assertThat(Duration.ofNanos(System.nanoTime() - takenNanos))
                    .as("before its next complete set")
                    .isLessThan(Duration.ofSeconds(2));
        }
        send("a", "2");
        expect("second a 2");

        second.unsubscribeLite("a");
        send("a", "3");
        send("b", "1");
        expect("first b 1");
        first.subscribeLite("a", OffsetOption.ofTailN(1));
        expect("first a 2", "first a 3");
    }

    @Test
    void aWildcardGroupRetriesByItsPolicyAndInOrder() throws Exception {
        fixture.retries(3);
        bind(LiteGroupSettings.boundTo(fixture.topic).withWildcard(true));
        consumer("all", 2);
        send("a", "poison");
        send("a", "next");

        expect("all a poison", "all a poison", "all a poison", "all a next");
        assertThat(admin().deadLetters(fixture.group, DeadLetterFilter.all(), null, 10)
                        .letters())
                .hasSize(1);
    }

    private void bind(LiteGroupSettings settings) throws Exception {
        // With one replica the leader never changes, so nothing is delivered twice.
        admin().createTopic(fixture.topic, 3, TopicSettings.defaults().withReplicationFactor(1));
        admin().setLiteTopics(fixture.topic, true);
        admin().alterLiteSettings(fixture.group, settings);
        sender = fixture.producer();
    }

    /** It knows only one node, so a notice for it must come from there. */
    private LitePushConsumer consumer(String name, int node) throws Exception {
        return fixture.keep(Fixture.PROVIDER
                .newLitePushConsumerBuilder()
                .setClientConfiguration(
                        ClientSettings.grpc(Fixture.broker().values("grpc").get(node))
                                .enableSsl(false)
                                .build())
                .setConsumerGroup(fixture.group)
                .bindTopic(fixture.topic)
                .setConsumptionThreadCount(2)
                .setMessageListener(message -> {
                    received.add(name + " " + message.getLiteTopic().orElse("") + " " + body(message));
                    return body(message).equals("poison") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                })
                .build());
    }

    private void send(String liteTopic, String body) throws Exception {
        sender.send(fixture.message(body).setLiteTopic(liteTopic).build());
    }

    private void expect(String... deliveries) throws Exception {
        await(
                "the deliveries and their acks",
                () -> received.size() >= deliveries.length
                        && admin().groupProgress(fixture.group, fixture.topic).stream()
                                .allMatch(each -> each.lag() == 0));
        assertThat(received).containsExactly(deliveries);
        received.clear();
    }

    private static String block(String page, String language) {
        int start = page.indexOf('\n', page.indexOf("```" + language)) + 1;
        return page.substring(start, page.indexOf("```", start));
    }
}
