package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/operations/migrate.md under load. Start a new RocketMQ with {@code deploy/bench/peers/rocketmq/start.sh dledger},
 * and pass its name server as {@code -Drocketmq.migrate-from=127.0.0.1:19876}.
 */
@EnabledIfSystemProperty(named = "rocketmq.migrate-from", matches = "127\\.0\\.0\\.1:\\d+")
@Tag("realtime")
class LiveMigrationTest {
    private static final String SOURCE = System.getProperty("rocketmq.migrate-from");
    private static final Path DEPLOY = Path.of(System.getProperty("raftmq.deploy"));

    private final String topic = Clients.name("orders");
    /** The ids of the acknowledged messages, by number. */
    private final Map<Integer, String> sent = new ConcurrentHashMap<>();

    private final AtomicInteger numbers = new AtomicInteger();
    private final List<Process> processes = new ArrayList<>();
    private volatile DefaultMQProducer producer;
    private Broker raftMq;
    private Clients clients;

    @TempDir
    private Path dir;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void groupsAndProducersMoveWithoutLoss() throws Exception {
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try (Broker cluster = Broker.start("migration", 1);
                Clients all = new Clients(cluster)) {
            raftMq = cluster;
            clients = all;
            migrate(load);
        } finally {
            load.shutdownNow();
            processes.forEach(Process::destroyForcibly);
        }
    }

    private void migrate(ScheduledExecutorService load) throws Exception {
        DefaultMQAdminExt admin = clients.add(new DefaultMQAdminExt(Clients.TIMEOUT_MS), DefaultMQAdminExt::shutdown);
        admin.setNamesrvAddr(SOURCE);
        admin.start();
        var brokers = admin.examineBrokerClusterInfo().getBrokerAddrTable().values();
        assertThat(brokers.stream()
                        .mapToInt(broker -> broker.getBrokerAddrs().size())
                        .sum())
                .isEqualTo(3);
        for (var broker : brokers) {
            admin.createAndUpdateTopicConfig(broker.getBrokerAddrs().get(0L), new TopicConfig(topic, 4, 4, 6));
        }
        await(
                "the topic has a route",
                () -> admin.fetchAllTopicList().getTopicList().contains(topic));
        producer = producer(SOURCE);
        var unused = load.scheduleWithFixedDelay(this::send, 0, 20, TimeUnit.MILLISECONDS);
        List<Group> groups = List.of(new Group("billing"), new Group("shipping"));
        for (Group group : groups) {
            group.start(SOURCE, group.atSource);
        }
        await("both groups consume", () -> groups.stream().allMatch(group -> group.atSource.size() > 300));

        assertThat(run("plan", "", 0)).contains(topic, groups.get(0).name);
        Path firstLog = dir.resolve("first");
        Process mirror = start("mirror", "", firstLog, "--interval", "200ms");
        await("the mirror copies", () -> Files.readString(firstLog).matches("(?s).*copied [1-9]\\d\\d.*"));
        mirror.destroyForcibly().waitFor();
        awaitMoreSends();
        Path secondLog = dir.resolve("second");
        start("mirror", "", secondLog, "--interval", "200ms");
        await("the mirror resumes", () -> Files.readString(secondLog).matches("(?s).*copied [1-9]\\d\\d.*"));

        assertThat(run("group", groups.get(0).name, 1)).contains("live consumers at the source");
        for (Group group : groups) {
            group.consumer.shutdown();
            await("the group moves", () -> succeeds("group", group.name, ""));
            admin.examineConsumeStats(group.name)
                    .getOffsetTable()
                    .forEach((queue, progress) ->
                            group.committed.put(queue.getTopic() + queue.getQueueId(), progress.getConsumerOffset()));
            group.start(raftMq.nameServers(), group.here);
            await("the group consumes here", () -> !group.here.isEmpty());
        }
        producer = producer(raftMq.nameServers());
        awaitMoreSends();
        load.shutdown();
        assertThat(load.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        await("the source is drained and verified", () -> succeeds("verify", "", "not due yet at the source: 0"));
        for (Group group : groups) {
            await(
                    group.name + " has every message",
                    () -> group.counts().keySet().containsAll(sent.keySet()));
            group.check();
        }
        assertThat(Files.readString(secondLog)).doesNotContain("STOPPED");
    }

    private final class Group {
        final String name;
        final List<MessageExt> atSource = new CopyOnWriteArrayList<>();
        final List<MessageExt> here = new CopyOnWriteArrayList<>();
        final Map<String, Long> committed = new ConcurrentHashMap<>();
        final Set<Integer> failedAtSource = ConcurrentHashMap.newKeySet();
        DefaultMQPushConsumer consumer;

        Group(String prefix) {
            name = Clients.name(prefix);
        }

        /** Some first attempts fail, so that retries are waiting when the group moves. */
        void start(String nameServers, List<MessageExt> consumed) throws Exception {
            consumer = clients.pushConsumer(name, topic, "paid");
            consumer.setNamesrvAddr(nameServers);
            consumer.setPollNameServerInterval(1_000);
            consumer.setAwaitTerminationMillisWhenShutdown(10_000);
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                MessageExt message = messages.get(0);
                if (number(message) % 30 == 0 && message.getReconsumeTimes() == 0) {
                    if (nameServers.equals(SOURCE)) {
                        failedAtSource.add(number(message));
                    }
                    return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                }
                consumed.add(message);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.start();
        }

        Map<Integer, Integer> counts() {
            Map<Integer, Integer> counts = new ConcurrentHashMap<>();
            List.of(atSource, here)
                    .forEach(list -> list.forEach(message -> counts.merge(number(message), 1, Integer::sum)));
            return counts;
        }

        void check() {
            for (MessageExt message : here) {
                assertThat(new String(message.getBody(), StandardCharsets.UTF_8))
                        .isEqualTo(body(number(message)));
                assertThat(message.getMsgId()).isEqualTo(sent.getOrDefault(number(message), message.getMsgId()));
            }
            long inFlight = atSource.stream().filter(this::wasUncommitted).count();
            long repeats =
                    counts().values().stream().mapToLong(count -> count - 1).sum();
            long retriedHere = here.stream()
                    .filter(message -> failedAtSource.contains(number(message)))
                    .count();
            System.out.printf(
                    "%s: %d sent, %d consumed at the source, %d here, %d retries carried over, %d repeats, %d in flight%n",
                    name, sent.size(), atSource.size(), here.size(), retriedHere, repeats, inFlight);
            assertThat(retriedHere).isPositive();
            assertThat(repeats).isLessThanOrEqualTo(inFlight);
        }

        private boolean wasUncommitted(MessageExt message) {
            String queue = (message.getReconsumeTimes() > 0 ? "%RETRY%" + name : topic) + message.getQueueId();
            return message.getQueueOffset() >= committed.getOrDefault(queue, 0L);
        }
    }

    private DefaultMQProducer producer(String nameServers) throws Exception {
        DefaultMQProducer started =
                clients.add(new DefaultMQProducer(Clients.name("shop")), DefaultMQProducer::shutdown);
        started.setNamesrvAddr(nameServers);
        started.setRetryTimesWhenSendFailed(0);
        started.start();
        return started;
    }

    private void send() {
        int number = numbers.incrementAndGet();
        Message message = Clients.message(topic, "paid", body(number));
        message.setKeys("" + number);
        if (number % 25 == 1) {
            message.setDelayTimeLevel(2);
        }
        try {
            sent.put(number, producer.send(message).getMsgId());
        } catch (Exception e) {
            System.out.println("message " + number + " was not acknowledged: " + e);
        }
    }

    /** The client compresses the long ones. */
    private static String body(int number) {
        return ("order " + number).repeat(number % 7 == 0 ? 1_000 : 1);
    }

    private static int number(MessageExt message) {
        return Integer.parseInt(message.getKeys());
    }

    private void awaitMoreSends() throws Exception {
        int before = sent.size();
        await("more sends", () -> sent.size() > before + 100);
    }

    private boolean succeeds(String verb, String group, String expected) throws Exception {
        Path log = dir.resolve("out");
        int status = start(verb, group, log).waitFor();
        System.out.println(Files.readString(log));
        return status == 0 && Files.readString(log).contains(expected);
    }

    private String run(String verb, String group, int expectedStatus) throws Exception {
        Path log = dir.resolve("out");
        int status = start(verb, group, log).waitFor();
        String output = Files.readString(log);
        System.out.println(output);
        assertThat(status).as(output).isEqualTo(expectedStatus);
        return output;
    }

    /** Starts the runbook's first command with that verb. */
    private Process start(String verb, String group, Path log, String... more) throws IOException {
        String line = Files.readAllLines(DEPLOY.resolve("../docs/operations/migrate.md")).stream()
                .filter(text -> text.startsWith("    raftmq migrate " + verb))
                .findFirst()
                .orElseThrow();
        List<String> command = new ArrayList<>(List.of(line.strip()
                .replace("namesrv1:9876", SOURCE)
                .replace("billing", group)
                .split(" ")));
        command.set(0, DEPLOY.resolve("raftmq").toString());
        command.addAll(List.of(more));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("RAFTMQ_BOOTSTRAP", raftMq.bootstrap());
        builder.environment().put("RAFTMQ_NO_BUILD", "yes");
        builder.environment().put("RAFTMQ_JVM_OPTS", "-Xmx64m -XX:TieredStopAtLevel=1");
        Process process = builder.start();
        processes.add(process);
        return process;
    }
}
