package io.raftmq.rocketmq.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.rocketmq.grpc.ClassicRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Compares what was sent to a group with what its listeners saw, its dead letters and its ledger. A body starts with its kind. */
final class DeliveryChecker {
    static final String UNWANTED = "unwanted";
    static final String FAILS_ONCE = "flaky";
    static final String POISON = "poison";

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final Site site;
    private final Site.Group group;
    private final boolean onlyLeases;
    private final Map<String, List<String>> sent = new HashMap<>();
    private final Map<String, UnknownBound> unknown = new HashMap<>();
    private final Map<String, Integer> deliveries = new ConcurrentHashMap<>();

    /** @param onlyLeases the group never commits offsets, which do not tell what became of a single message */
    DeliveryChecker(Site site, Site.Group group, boolean onlyLeases) {
        this.site = site;
        this.group = group;
        this.onlyLeases = onlyLeases;
    }

    void sent(String topic, String body) {
        sent.computeIfAbsent(topic, name -> new ArrayList<>()).add(body);
        if (!onlyLeases) {
            unknown.computeIfAbsent(
                            topic, name -> new UnknownBound(site.nativeClient().admin(), group.name(), name))
                    .sent();
        }
    }

    /** The listener: returns whether this attempt succeeds. */
    boolean delivered(String body) {
        deliveries.merge(body, 1, Integer::sum);
        return isProcessed(body);
    }

    private boolean isProcessed(String body) {
        return !body.startsWith(POISON) && deliveries.getOrDefault(body, 0) > (body.startsWith(FAILS_ONCE) ? 1 : 0);
    }

    void awaitSettled() throws InterruptedException {
        eventually(() -> {
            assertThat(ofKind("").stream()
                            .filter(body ->
                                    !body.startsWith(UNWANTED) && !body.startsWith(POISON) && !isProcessed(body)))
                    .as("wanted by %s and not processed", group.name())
                    .isEmpty();
            if (!Site.LAST_RELEASE) {
                checkLedger(site.nativeClient().admin().groupLedger(group.name()));
            }
        });
        assertThat(deliveries.keySet()).noneMatch(body -> body.startsWith(UNWANTED));
    }

    private void checkLedger(GroupLedger ledger) {
        assertThat(ledger).matches(GroupLedger::isComplete, "complete").matches(GroupLedger::isBalanced, "balanced");
        assertThat(List.of(Part.RETRYING, Part.IN_FLIGHT, Part.WAITING))
                .as("%s", ledger)
                .allMatch(part -> ledger.counts().of(part) == 0);
        sent.forEach((topic, bodies) -> {
            GroupLedger.Counts counts = ledger.counts(topic);
            assertThat(counts.total()).as("%s", ledger).isEqualTo(bodies.size());
            Map<Part, Long> seen = Map.of(
                    Part.UNKNOWN,
                    onlyLeases ? 0 : unknown.get(topic).get(),
                    Part.ACKNOWLEDGED,
                    bodies.stream().filter(this::isProcessed).count(),
                    Part.FILTERED,
                    bodies.stream().filter(body -> body.startsWith(UNWANTED)).count(),
                    Part.DEAD_LETTERED,
                    bodies.stream().filter(body -> body.startsWith(POISON)).count());
            // The parts add up to the total, so with only leases these bounds are equalities.
            for (Part part : Part.values()) {
                if (onlyLeases || part != Part.COMMITTED) {
                    assertThat(counts.of(part))
                            .as("%s of %s in %s", part, topic, ledger)
                            .isLessThanOrEqualTo(seen.getOrDefault(part, 0L));
                }
            }
        });
    }

    /** The dead letters are the poison messages, each of which a listener has failed. */
    void checkDeadLetters() throws InterruptedException {
        Set<String> letters = new HashSet<>();
        try (SimpleConsumer reader = site.nativeClient()
                .simpleConsumer(SimpleConsumerOptions.builder(group.name() + "-letters")
                        .subscribe(group.deadLetters())
                        .startFrom(StartFrom.earliest())
                        .build())) {
            eventually(() -> {
                reader.receive(64, Duration.ofSeconds(10), Duration.ofSeconds(1))
                        .forEach(letter -> letters.add(new String(letter.body(), UTF_8)));
                assertThat(letters).as(group.deadLetters()).containsExactlyInAnyOrderElementsOf(ofKind(POISON));
            });
        }
        assertThat(deliveries.keySet()).containsAll(letters);
    }

    private List<String> ofKind(String kind) {
        return sent.values().stream()
                .flatMap(List::stream)
                .filter(body -> body.startsWith(kind))
                .toList();
    }

    /** Waits longer for each of the group's retries that the classic client itself has delayed. */
    private void eventually(Runnable check) throws InterruptedException {
        int extensions = 0;
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            try {
                check.run();
                return;
            } catch (AssertionError | RaftMqException notYet) {
                if (System.nanoTime() - deadline > 0) {
                    Duration delay =
                            ClassicRetries.remainingDelay(site.nativeClient().admin(), group.name());
                    if (delay.isZero() || ++extensions > group.retries()) {
                        throw notYet;
                    }
                    Thread.sleep(delay.toMillis());
                    deadline = System.nanoTime() + DEADLINE.toNanos();
                }
                Thread.sleep(300);
            }
        }
    }

    @Override
    public String toString() {
        return group.name() + ": " + ofKind("").size() + " sent, "
                + ofKind("").stream().filter(this::isProcessed).count() + " processed, "
                + ofKind(POISON).size() + " poison, " + ofKind(UNWANTED).size() + " unwanted";
    }
}
