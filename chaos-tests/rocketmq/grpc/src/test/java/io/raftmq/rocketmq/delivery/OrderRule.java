package io.raftmq.rocketmq.delivery;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import io.raftmq.simulation.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Every {@link OrderedConsumer} applies versions 0 to 5 of one message group. Version 2 fails, and all must still end on version 5. */
final class OrderRule implements AutoCloseable {
    private static final int FAILING = 2;
    private static final int NEWEST = 5;

    /** Longer than the leases of native, HTTP and gRPC consumers. */
    private static final Duration FREEZE = Duration.ofSeconds(25);

    /** What happens during the failing version's second attempt. Its first one always ends in a plain retry. */
    enum Event {
        LEADER_CHANGE,
        EXPIRED_LEASE,
        DEAD_LETTER
    }

    private final Host application = new Host("application");
    private final Map<OrderedConsumer, Account> accounts = new EnumMap<>(OrderedConsumer.class);
    private final List<AutoCloseable> running = new ArrayList<>();
    private final CompletableFuture<Boolean> eventOver = new CompletableFuture<>();
    private final String topic = Site.name("versions");
    private final Event event;
    private final Site site;
    private final Admin admin;

    OrderRule(Broker broker, Event event) throws Exception {
        this.event = event;
        site = application.call(() -> new Site(broker));
        admin = site.nativeClient().admin();
    }

    void check() throws Exception {
        admin.createTopic(topic, 1, TopicSettings.defaults());
        site.awaitRoute(topic);
        for (OrderedConsumer kind : OrderedConsumer.values()) {
            Account account = new Account(site.declare(Site.name(kind.name()), event == Event.DEAD_LETTER ? 1 : 16));
            accounts.put(kind, account);
            Member member = new Member(account.group, Map.of(topic, "*"), Site.name("client"), account::apply);
            running.add(application.call(() -> kind.start(site, member)));
        }
        try (Producer producer = site.nativeClient().producer()) {
            producer.send(version(0));
            awaitFinished();
            producer.sendBatch(
                    IntStream.rangeClosed(1, NEWEST).mapToObj(this::version).toList());
        }
        await("the second attempts", () -> accounts.values().stream().allMatch(account -> account.attempts.get() > 1));
        if (event == Event.LEADER_CHANGE) {
            transferLeader();
        } else if (event == Event.EXPIRED_LEASE) {
            application.freeze(FREEZE);
            Thread.sleep(FREEZE.toMillis());
        }
        eventOver.complete(true);
        awaitFinished();

        List<Integer> expected = IntStream.rangeClosed(0, NEWEST)
                .filter(version -> version != FAILING || event != Event.DEAD_LETTER)
                .boxed()
                .toList();
        assertThat(accounts)
                .allSatisfy((kind, account) -> assertThat(account.byLastDelivery())
                        .as("%s applied %s", kind, account.applied)
                        .isEqualTo(expected));
    }

    private Message version(int number) {
        return Message.builder(topic)
                .messageGroup("account")
                .body(Integer.toString(number))
                .build();
    }

    private void transferLeader() {
        var partition = admin.describeTopic(topic).orElseThrow().partitions().get(0);
        partition.replicas().stream()
                .filter(node -> node != partition.leader())
                .findFirst()
                .ifPresent(node -> admin.transferLeader(new TopicPartition(topic, 0), node));
    }

    private void awaitFinished() throws Exception {
        for (Account account : accounts.values()) {
            await(
                    account.group + " to finish",
                    () -> admin.groupProgress(account.group.name(), topic).stream()
                            .anyMatch(progress ->
                                    progress.outstanding() == 0 && progress.offset() == progress.endOffset()));
        }
    }

    private final class Account {
        final Site.Group group;
        final List<Integer> applied = new CopyOnWriteArrayList<>();
        final AtomicInteger attempts = new AtomicInteger();

        Account(Site.Group group) {
            this.group = group;
        }

        /** The failing version's second attempt lasts until the event is over. */
        boolean apply(String body) {
            int version = Integer.parseInt(body);
            if (version == FAILING) {
                int attempt = attempts.incrementAndGet();
                if (attempt == 2) {
                    eventOver.join();
                }
                if (attempt <= 2 || event == Event.DEAD_LETTER) {
                    return false;
                }
            }
            return applied.add(version);
        }

        List<Integer> byLastDelivery() {
            List<Integer> all = List.copyOf(applied);
            return IntStream.range(0, all.size())
                    .filter(i -> all.lastIndexOf(all.get(i)) == i)
                    .mapToObj(all::get)
                    .toList();
        }
    }

    @Override
    public void close() throws Exception {
        eventOver.complete(true);
        try (site) {
            ClosingConsumers closing = new ClosingConsumers();
            running.forEach(closing::add);
            closing.await();
        }
    }
}
