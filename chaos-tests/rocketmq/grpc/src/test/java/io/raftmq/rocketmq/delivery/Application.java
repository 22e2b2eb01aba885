package io.raftmq.rocketmq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.rocketmq.grpc.Fixture;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One consumer group that goes through every event of an application's life, in a seeded order, with traffic after each change. */
final class Application implements AutoCloseable {
    /** More than the leader kills and a failed first attempt can use up. */
    private static final int RETRIES = 6;

    private static final String MARKED = "marked";

    enum Event {
        SCALE,
        ADD_TAG_AFTER_A_ROLLBACK,
        REMOVE_TAG,
        ADD_TOPIC,
        CHANGE_LIBRARY,
        SHARE_CLIENT_ID,
        SLOW_DOWN,
        FAIL
    }

    private final Site site;
    private final Random random;
    private final Lock starting;
    private final Producer producer;
    private final Site.Group group;
    private final Site.Group neighbor;
    private final DeliveryChecker checker;
    private final Library nextLibrary;
    private final String laterTopic;
    private final List<String> topics = new ArrayList<>();
    private final List<String> tags = new ArrayList<>(List.of("created", "paid"));
    private final List<AutoCloseable> members = new ArrayList<>();
    private Library library;
    private String clientId;

    /** @param starting held while a consumer starts */
    Application(Site site, Library first, Library second, long seed, Lock starting) throws Exception {
        this.site = site;
        this.starting = starting;
        library = first;
        nextLibrary = second;
        random = new Random(seed);
        producer = site.nativeClient().producer();
        group = site.declare(first + "-then-" + second, RETRIES);
        neighbor = site.declare(Site.name("neighbor"), RETRIES);
        topics.add(site.createTopic(Site.name("orders")));
        laterTopic = site.createTopic(Site.name("returns"));
        checker = new DeliveryChecker(site, group, first != Library.CLASSIC && second != Library.CLASSIC);
    }

    void live(Runnable afterEvent) throws Exception {
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        Collections.shuffle(events, random);
        if (Site.LAST_RELEASE) {
            addMember();
        } else {
            startWithCanary();
        }
        for (Event event : events) {
            System.out.println(Instant.now() + " " + group.name() + ": " + event);
            apply(event);
            afterEvent.run();
        }
        markedTraffic();
        checker.awaitSettled();
        checker.checkDeadLetters();
        System.out.println(checker);
    }

    private void apply(Event event) throws Exception {
        switch (event) {
            case SCALE -> {
                addMember();
                removeMember(0);
            }
            case ADD_TAG_AFTER_A_ROLLBACK -> {
                tags.add("refunded");
                addMember();
                // The withdrawn release counts as recently live only for a while, which a node's restart could outlast.
                starting.lock();
                try {
                    removeMember(1);
                    addMember();
                } finally {
                    starting.unlock();
                }
                removeMember(0);
            }
            case REMOVE_TAG -> {
                checker.awaitSettled();
                tags.remove("created");
                addMember();
                removeMember(0);
            }
            case ADD_TOPIC -> {
                topics.add(laterTopic);
                addMember();
                removeMember(0);
            }
            case CHANGE_LIBRARY -> {
                traffic(DeliveryChecker.FAILS_ONCE);
                removeMember(0);
                library = nextLibrary;
                addMember();
                checker.awaitSettled();
            }
            case SHARE_CLIENT_ID -> {
                Member unrelated = new Member(neighbor, Map.of(laterTopic, "*"), clientId, body -> true);
                try (AutoCloseable other = start(Library.CLASSIC, unrelated)) {
                    traffic("plain");
                }
                traffic("plain");
            }
            case SLOW_DOWN -> traffic("slow");
            case FAIL -> {
                traffic(DeliveryChecker.FAILS_ONCE);
                traffic(DeliveryChecker.POISON);
            }
        }
    }

    /** The canary comes and goes first, so that the other events fill the time for which the group awaits it. */
    private void startWithCanary() throws Exception {
        site.nativeClient().admin().setCanaryProperty(group.name(), "env");
        addMember();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        Member canary = new Member(group, Map.of(topics.get(0), "sql: env = 'gray'"), Site.name("canary"), body -> {
            seen.add(body);
            return listen(body);
        });
        try (AutoCloseable running = start(library, canary)) {
            Fixture.await("the canary of " + group.name() + " in every queue", () -> {
                List<String> marked = markedTraffic();
                Thread.sleep(1_000);
                return seen.containsAll(marked);
            });
            traffic("plain");
            checker.awaitSettled();
        }
        assertThat(seen).allMatch(body -> body.startsWith(MARKED));
    }

    private List<String> markedTraffic() {
        return IntStream.range(0, Site.QUEUES)
                .mapToObj(queue -> send(topics.get(0), "paid", MARKED, queue))
                .toList();
    }

    private void addMember() throws Exception {
        clientId = Site.name("client");
        Collections.shuffle(tags, random);
        Map<String, String> subscriptions =
                topics.stream().collect(Collectors.toMap(topic -> topic, topic -> String.join(" || ", tags)));
        members.add(start(library, new Member(group, subscriptions, clientId, this::listen)));
        traffic("plain");
    }

    private AutoCloseable start(Library with, Member member) throws Exception {
        starting.lock();
        try {
            return with.start(site, member);
        } finally {
            starting.unlock();
        }
    }

    private void removeMember(int index) throws Exception {
        members.remove(index).close();
        traffic("plain");
    }

    private boolean listen(String body) {
        if (body.startsWith("slow")) {
            LockSupport.parkNanos(300_000_000);
        }
        return checker.delivered(body);
    }

    private void traffic(String kind) {
        for (String topic : topics) {
            for (int i = 0; i < 2 * tags.size(); i++) {
                send(topic, tags.get(i / 2), kind, i % 2);
            }
            send(topic, "viewed", DeliveryChecker.UNWANTED, random.nextInt(2));
        }
    }

    private String send(String topic, String tag, String kind, int partition) {
        String body = Site.name(kind + "-" + tag);
        producer.send(Message.builder(topic)
                .partition(partition)
                .tag(tag)
                .property("env", kind.equals(MARKED) ? "gray" : "prod")
                .body(body)
                .build());
        checker.sent(topic, body);
        return body;
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable member : members) {
            member.close();
        }
        producer.close();
    }
}
