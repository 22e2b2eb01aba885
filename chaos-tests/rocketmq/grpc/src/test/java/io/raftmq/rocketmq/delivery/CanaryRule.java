package io.raftmq.rocketmq.delivery;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.common.message.Message;

/** A group of each library reads one topic, with a stable member and a canary that cannot process some of its messages. */
final class CanaryRule implements AutoCloseable {
    private static final int RETRIES = 500;

    private final Site site;
    private final ClosingConsumers closing;
    private final String topic;
    private final List<Version> stable = new ArrayList<>();
    private final List<Version> canaries = new ArrayList<>();
    private final List<AutoCloseable> running = new ArrayList<>();

    private record Version(Library library, Site.Group group, List<String> seen, AutoCloseable consumer) {}

    CanaryRule(Site site, ClosingConsumers closing) throws Exception {
        this.site = site;
        this.closing = closing;
        this.topic = site.createTopic(Site.name("orders"));
    }

    void check() throws Exception {
        Admin admin = site.nativeClient().admin();
        for (Library library : Library.values()) {
            Site.Group group = site.declare(Site.name(library.name()), RETRIES);
            admin.setCanaryProperty(group.name(), "env");
            stable.add(start(library, group, "*"));
        }
        expect(stable, send("before", "gray"), 1);
        for (Version old : stable) {

            canaries.add(start(old.library(), old.group(), "sql: env = 'gray'"));
        }

        // A classic client's start can return before its first heartbeat.
        await("every canary in every queue", () -> {
            List<String> probes = send("probe", "gray");
            Thread.sleep(1_000);
            return canaries.stream().allMatch(canary -> canary.seen().containsAll(probes));
        });
        transferLeader(admin);
        List<String> gray = send("gray", "gray");
        List<String> hard = send("hard", "gray");
        List<String> others = send("plain", null);
        others.addAll(send("blue", "blue"));
        expect(canaries, gray, 1);
        expect(canaries, hard, 2);
        expect(stable, others, 1);
        for (Version old : stable) {
            assertThat(old.seen())
                    .as(old.group().name())
                    .doesNotContainAnyElementsOf(gray)
                    .doesNotContainAnyElementsOf(hard);
            assertThat(admin.groupCanaries(old.group().name()).canaries())
                    .as(old.group().name())
                    .hasSize(1);
        }

        for (Version canary : canaries) {
            assertThat(canary.seen()).as(canary.group().name()).doesNotContainAnyElementsOf(others);
            running.remove(canary.consumer());
            closing.add(canary.consumer());
        }
        expect(stable, hard, 1);
        expect(stable, send("after", "gray"), 1);
        for (Version old : stable) {
            assertThat(admin.groupLedger(old.group().name()))
                    .matches(GroupLedger::isBalanced, "balanced")
                    .matches(ledger -> ledger.counts().of(GroupLedger.Part.FILTERED) == 0, "nothing filtered");
        }
    }

    private void transferLeader(Admin admin) {
        var partition = admin.describeTopic(topic).orElseThrow().partitions().get(0);
        partition.replicas().stream()
                .filter(node -> node != partition.leader())
                .findFirst()
                .ifPresent(node -> admin.transferLeader(new TopicPartition(topic, 0), node));
    }

    private Version start(Library library, Site.Group group, String filter) throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        AutoCloseable consumer = library.start(
                site,
                new Member(
                        group,
                        Map.of(topic, filter),
                        Site.name("client"),
                        body -> seen.add(body) && (filter.equals("*") || !body.startsWith("hard"))));
        running.add(consumer);
        return new Version(library, group, seen, consumer);
    }

    private List<String> send(String kind, String env) throws Exception {
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < Site.QUEUES; i++) {
            bodies.add(Site.name(kind));
            Message message = new Message(topic, bodies.get(i).getBytes(UTF_8));
            if (env != null) {
                message.putUserProperty("env", env);
            }
            site.classicClient().send(message, (queues, sent, index) -> queues.get((Integer) index), i);
        }
        return bodies;
    }

    private static void expect(List<Version> versions, List<String> bodies, int times) throws Exception {
        for (Version version : versions) {
            await(
                    bodies + " through " + version.library(),
                    () -> bodies.stream().allMatch(body -> Collections.frequency(version.seen(), body) >= times));
        }
    }

    @Override
    public void close() {
        running.forEach(closing::add);
    }
}
