package io.raftmq.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.console.Browser;
import io.raftmq.client.Admin;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.GroupTrace.Place;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * One incident, handled in the console with a browser. Real classic and gRPC consumers fail or hang on order 123, which follows a
 * message that their filter drops. Each test continues where the last one ended.
 */
@Isolated("its browser would starve the other clusters")
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("realtime")
class OnCallTest {
    private static final String TOPIC = "orders";
    private static final String POISON = "order-123";
    private static final String ORDERLY_FAILS = "orderly-fails";
    private static final String ORDERLY_HANGS = "orderly-hangs";
    private static final String CONCURRENT_FAILS = "concurrent-fails";
    private static final String CONCURRENT_HANGS = "concurrent-hangs";
    private static final String GIVES_UP = "concurrent-gives-up";
    private static final String GRPC_FAILS = "grpc-fails";
    private static final String GRPC_HANGS = "grpc-hangs";
    private static final Map<String, AutoCloseable> CONSUMERS = new ConcurrentHashMap<>();
    private static final Map<String, Set<String>> PROCESSED = new ConcurrentHashMap<>();
    private static final CompletableFuture<Boolean> END = new CompletableFuture<>();

    private static volatile boolean fixed;
    private static Browser browser;
    private static Broker broker;
    private static RaftMqClient client;
    private static Admin admin;
    private static Producer producer;
    private static MessageId poison;

    @BeforeAll
    static void start() throws Exception {
        broker = Broker.start("on-call", 1);
        Path profile = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "browser");
        browser = new Browser(profile, broker.values("http").get(0).replaceFirst(":[0-9]+$", ""));
        client = RaftMqClient.connect(broker.bootstrap());
        admin = client.admin();
        producer = client.producer();
        admin.createTopic(TOPIC, 1, TopicSettings.defaults());
        send("order-122", "paid");
        send("cart-7", "viewed");
        poison = send(POISON, "paid");
        send("order-124", "paid");
        for (String group : List.of(ORDERLY_FAILS, ORDERLY_HANGS, CONCURRENT_FAILS, CONCURRENT_HANGS, GIVES_UP)) {
            startClassic(group);
        }
        startGrpc(GRPC_FAILS);
        startGrpc(GRPC_HANGS);
    }

    @AfterAll
    static void stop() throws Exception {
        END.complete(true);
        try (Broker node = broker;
                RaftMqClient connection = client;
                Browser window = browser) {
            Fixture.closeTogether(CONSUMERS.values());
        }
    }

    @AfterEach
    void theBrowserLoggedNothing() {
        assertThat(browser.takeLog()).isEmpty();
    }

    @Test
    @Order(1)
    void whyIsThisGroupBehind() {
        open("/groups");
        browser.awaitText("[data-row=" + ORDERLY_HANGS + "]", "RocketMQ clustering");
        browser.await("all groups", () -> browser.count("#groups [data-row]") == CONSUMERS.size());

        openStuck(ORDERLY_HANGS);
        browser.awaitText("#outstanding", "@pod-" + ORDERLY_HANGS);
        browser.awaitText("#progress [data-row='orders/0']", "@pod-" + ORDERLY_HANGS);
        awaitFact("col.inFlight", "3");
        browser.awaitText("#settings", "Dead letter retention");
        assertThat(browser.text("#settings")).doesNotContain("Retry backoff");

        openStuck(CONCURRENT_HANGS);
        browser.awaitText("#outstanding", "@pod-" + CONCURRENT_HANGS);

        openStuck(GRPC_HANGS);
        browser.awaitText("#outstanding", "@" + ProcessHandle.current().pid() + "@");
        browser.awaitText("#settings", "Retry backoff");
    }

    @Test
    @Order(2)
    void whereIsOrder123() throws Exception {
        awaitPlace(GIVES_UP, Place.DEAD);
        awaitPlace(CONCURRENT_FAILS, Place.WAITING);
        browser.click("[data-nav=MESSAGES]");
        browser.type("#search-key", POISON + "\n");
        browser.press("#messages [data-row] a[href$='" + poison + "']");

        browser.awaitText(timeline(GIVES_UP) + " h2", "Dead letter");
        browser.awaitText(timeline(CONCURRENT_FAILS) + " li", "Failed");
        browser.awaitText(timeline(ORDERLY_HANGS) + " h2", "Not committed yet");
        browser.awaitText(timeline(GRPC_HANGS) + " li", "Delivered");
    }

    @Test
    @Order(3)
    void skipAPoisonMessage() throws Exception {
        open("/messages/" + poison);
        skip(timeline(CONCURRENT_FAILS), CONCURRENT_FAILS);
        for (String group : List.of(ORDERLY_HANGS, CONCURRENT_HANGS, GRPC_FAILS)) {
            Fixture.await(
                    group + " is stuck",
                    () -> admin.currentMessages(group, TOPIC).stream()
                            .anyMatch(each ->
                                    each.id().equals(poison) && !each.age().isZero()));
            admin.skipMessage(group, poison);
        }
        for (String group : List.of(ORDERLY_FAILS, GRPC_HANGS)) {
            openStuck(group);
            skip("#outstanding", group);
        }
        // Its client calls the listener for one message of a queue at a time.
        CONSUMERS.remove(ORDERLY_HANGS).close();
        startClassic(ORDERLY_HANGS);

        for (String group : CONSUMERS.keySet()) {
            Fixture.await(
                    group + " catches up",
                    () -> admin.groupProgress(group, TOPIC).get(0).lag() == 0);
            assertThat(PROCESSED.get(group)).as(group).containsExactlyInAnyOrder("order-122", "order-124");
            GroupLedger ledger = admin.groupLedger(group, List.of(TOPIC), Duration.ofMinutes(1));
            assertThat(ledger.counts(TOPIC).of(GroupLedger.Part.DEAD_LETTERED))
                    .as(group)
                    .isOne();
            assertThat(ledger.isBalanced()).as(group).isTrue();
        }
        open("/groups/" + CONCURRENT_FAILS);
        awaitFact("col.retrying", "0");
    }

    @Test
    @Order(4)
    void resendItsDeadLetters() throws Exception {
        fixed = true;
        List<String> groups = List.of(GIVES_UP, GRPC_HANGS);
        for (String group : groups) {
            open("/dead-letters");
            browser.press("[data-row=" + group + "] a");
            browser.awaitText("#letters", group.equals(GIVES_UP) ? poison.toString() : "skipped by an operator");
            browser.press("[data-action=dead-letters-resend]");
            submit("resent: 1");
        }
        for (String group : groups) {
            awaitProcessed(group, POISON);
        }
        assertThat(PROCESSED.get(ORDERLY_FAILS)).doesNotContain(POISON);
    }

    @Test
    @Order(5)
    void pauseAndResume() throws Exception {
        List<String> groups = List.of(ORDERLY_FAILS, GRPC_HANGS);
        for (String group : groups) {
            open("/groups/" + group);
            browser.press("[data-action=group-pause]");
            submit("is paused");
        }
        open("/groups");
        groups.forEach(group -> browser.awaitText("[data-row=" + group + "]", "Paused"));
        send("order-125", "paid");
        awaitProcessed(GIVES_UP, "order-125");
        open("/");
        browser.awaitText(".notice", "is paused");

        for (String group : groups) {
            open("/groups/" + group);
            awaitFact("col.ready", "1");
            assertThat(PROCESSED.get(group)).doesNotContain("order-125");
            browser.press("[data-action=group-resume]");
            submit("is resumed");
        }
        for (String group : groups) {
            awaitProcessed(group, "order-125");
        }
    }

    private static void startClassic(String group) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        ClientSettings.configure(consumer, broker.nameServers());
        consumer.setInstanceName("pod-" + group);
        consumer.setPersistConsumerOffsetInterval(500);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "paid");
        if (group.startsWith("orderly")) {
            consumer.registerMessageListener((MessageListenerOrderly)
                    (messages, context) -> process(group, messages.get(0).getKeys())
                            ? ConsumeOrderlyStatus.SUCCESS
                            : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            // The client takes a send-back for failed after 5 s, and makes a second copy. Creating a topic can take
            // that long.
            admin.createTopic((group.equals(GIVES_UP) ? "%DEAD%" : "%RETRY%") + group, 1, TopicSettings.defaults());
            consumer.setMaxReconsumeTimes(group.equals(GIVES_UP) ? 0 : 16);
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                context.setDelayLevelWhenNextConsume(17); // an hour
                return process(group, messages.get(0).getKeys())
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        }
        CONSUMERS.put(group, consumer::shutdown);
        consumer.start();
    }

    private static void startGrpc(String group) throws Exception {
        admin.alterGroup(
                group,
                GroupSettings.unchanged().withMaxAttempts(1_000).withRetry(RetryPolicy.fixed(Duration.ofSeconds(2))));
        ClientConfiguration configuration =
                ClientSettings.grpc(broker.values("grpc").get(0)).build();
        CONSUMERS.put(
                group,
                Fixture.PROVIDER
                        .newPushConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(group)
                        .setSubscriptionExpressions(Map.of(TOPIC, new FilterExpression("paid")))
                        .setMessageListener(message ->
                                process(group, Fixture.body(message)) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE)
                        .build());
    }

    private static boolean process(String group, String order) {
        if (order.equals(POISON) && !fixed) {
            return group.endsWith("hangs") && END.join();
        }
        PROCESSED
                .computeIfAbsent(group, absent -> ConcurrentHashMap.newKeySet())
                .add(order);
        return true;
    }

    private static MessageId send(String key, String tag) {
        return producer.send(Message.builder(TOPIC)
                        .key(key)
                        .tag(tag)
                        .messageGroup("customer-1")
                        .body(key)
                        .build())
                .messageId();
    }

    private static void awaitProcessed(String group, String order) throws Exception {
        Fixture.await(group + " processes " + order, () -> PROCESSED.get(group).contains(order));
    }

    private static void awaitPlace(String group, Place place) throws Exception {
        Fixture.await(
                place + " in " + group,
                () -> admin.trace(poison).orElseThrow().groups().stream()
                        .anyMatch(trace -> trace.group().equals(group) && trace.place() == place));
    }

    private static void open(String path) {
        browser.open("http://" + broker.values("http").get(0) + path);
    }

    private static void openStuck(String group) {
        open("/groups/" + group);
        browser.awaitText("#outstanding", poison.toString());
    }

    private static String timeline(String group) {
        return "[data-timeline=" + group + "]";
    }

    private static void awaitFact(String key, String value) {
        browser.await(
                key + " is " + value,
                () -> browser.text("[data-fact='" + key + "'] dd").strip().equals(value));
    }

    private static void skip(String within, String group) {
        browser.press(within + " [data-action=group-skip-message]");
        browser.awaitText("dialog .command", "raftmq group skip-message " + group + " " + poison);
        submit("is now a dead letter");
    }

    private static void submit(String result) {
        browser.click("#action-submit");
        browser.awaitText("#action-result", result);
    }
}
