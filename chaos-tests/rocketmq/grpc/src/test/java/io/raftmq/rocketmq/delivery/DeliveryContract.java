package io.raftmq.rocketmq.delivery;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The delivery rules, through every protocol. */
abstract class DeliveryContract {
    static final String REFERENCE = System.getProperty("rocketmq.reference");
    private static final int BURST = 8;
    private static final int ENDLESS = 500;

    final List<String> processed = new CopyOnWriteArrayList<>();
    final Set<String> startedGroups = new HashSet<>();

    private final Site site;
    private final ClosingConsumers closing;
    private final List<AutoCloseable> running = new ArrayList<>();
    private final List<String> failed = new CopyOnWriteArrayList<>();
    private String topic;
    private Site.Group group;

    DeliveryContract(Site site, ClosingConsumers closing) {
        this.site = site;
        this.closing = closing;
    }

    @BeforeEach
    void provision() throws Exception {
        topic = createTopic(Site.name("orders"));
        group = site.declare(Site.name("billing"), ENDLESS);
    }

    /** On RocketMQ, POP has no dead letters. */
    static Stream<Library> libraries() {
        return Arrays.stream(Library.values())
                .filter(library -> REFERENCE == null || (library.isRocketMq() && library != Library.POP));
    }

    static Stream<Library> rocketMqLibraries() {
        return libraries().filter(Library::isRocketMq);
    }

    /** The classic client consumes by offset and the others by lease, so these changes convert the group. */
    static Stream<Arguments> changes() {
        return libraries()
                .filter(other -> other != Library.CLASSIC)
                .flatMap(
                        other -> Stream.of(Arguments.of(Library.CLASSIC, other), Arguments.of(other, Library.CLASSIC)));
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aDeclaredGroupGetsWhatIsSentAfterItsStartAndAgainAfterAReset(Library library) throws Exception {
        start(library, "*");
        List<String> sent = send(topic, "paid");
        expect(sent);

        processed.clear();
        site.rewind(group, topic);
        expect(sent);
    }

    @ParameterizedTest
    @MethodSource("rocketMqLibraries")
    void theFirstConsumerOfAYoungTopicGetsItsBacklog(Library library) throws Exception {
        group = site.isRaftMq() ? new Site.Group(Site.name("undeclared"), ENDLESS) : group;
        List<String> sent = send(topic, "paid");
        start(library, "*");
        expect(sent);
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void membersMayDifferInTheirTopics(Library library) throws Exception {
        assumeTrue(site.isRaftMq() || library == Library.GRPC, "RocketMQ does not promise this");
        String other = createTopic(Site.name("refunds"));
        start(library, group, topic, "*", body -> !body.startsWith("paid") || failHardOnesOnce(body));
        start(library, group, other, "*", body -> !body.startsWith("refunded") || failHardOnesOnce(body));
        expect(send(other, "refunded"));
        expect(send(topic, "paid"));

        if (library == Library.CLASSIC) { // its retries from all topics share one queue
            List<String> retried = send(other, "refunded-hard");
            retried.addAll(send(topic, "paid-hard"));
            retried.addAll(send(other, "refunded-hard"));
            expect(retried);
        }
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aRollingChangeOfFilterAndItsRollbackLoseNothing(Library library) throws Exception {
        assumeTrue(site.isRaftMq(), "RocketMQ does not promise this");
        AutoCloseable old = start(library, "paid");
        expect(send(topic, "paid"));
        AutoCloseable next = start(library, "paid || refunded");
        List<String> refunds = send(topic, "refunded");
        List<String> unwanted = send(topic, "viewed");
        stop(old);
        expect(refunds);

        start(library, "paid");
        List<String> payments = send(topic, "paid");
        stop(next);
        expect(payments);
        expect(send(topic, "paid"));
        assertThat(processed).doesNotContainAnyElementsOf(unwanted);
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void membersMayDifferInTheirFiltersForGood(Library library) throws Exception {
        assumeTrue(site.isRaftMq(), "RocketMQ does not promise this");
        start(library, "paid");
        AutoCloseable refunds = start(library, "refunded");
        List<String> sent = send(topic, "paid");
        sent.addAll(send(topic, "refunded"));
        sent.addAll(send(topic, "paid"));
        expect(sent);

        stop(refunds);
        // In one call, which a tiered topic archives once: a classic group keeps these for only 30 s.
        List<String> missed = send(topic, "refunded", "paid");
        start(library, "refunded");
        expect(missed);
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aFilterInAnotherSpellingIsTheSameFilter(Library library) throws Exception {
        // A member that keeps up may get every message, so the first one is busy until the second has got one.
        CompletableFuture<Boolean> shared = new CompletableFuture<>();
        start(library, group, topic, "paid || refunded", body -> shared.join() && processed.add(body));
        start(library, group, topic, "refunded||paid", body -> {
            shared.complete(true);
            return processed.add(body);
        });
        List<String> sent = new ArrayList<>();
        try {
            await("the second member gets a share", () -> {
                sent.addAll(send(topic, "refunded"));
                Thread.sleep(500);
                return shared.isDone();
            });
        } finally {
            shared.complete(true);
        }
        expect(sent);
        if (site.isRaftMq()) {
            assertThat(site.nativeClient()
                            .admin()
                            .describeGroup(group.name())
                            .orElseThrow()
                            .conflicts())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("rocketMqLibraries")
    void aTagListMayBeLongAndHaveEmptyItems(Library library) throws Exception {
        start(
                library,
                IntStream.range(0, 200)
                        .mapToObj(i -> "event-number-" + i + "||")
                        .collect(Collectors.joining()));
        expect(send(topic, "event-number-199"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aGroupKeepsItsPositionAndRetriesUnderAnotherLibrary(Library before, Library after) throws Exception {
        AutoCloseable old = start(before, group, topic, "*", this::failHardOnes);
        List<String> done = send(topic, "paid");
        List<String> retrying = send(topic, "hard");
        expect(done);
        await("retries", () -> retrying.stream().allMatch(body -> Collections.frequency(failed, body) > 1));
        stop(old);
        processed.clear();
        List<String> backlog = send(topic, "paid");

        start(after, "*");
        expect(backlog);
        assertThat(processed).doesNotContainAnyElementsOf(done);
        if (site.isRaftMq()) { // RocketMQ has separate retry topics for its two clients
            expect(retrying);
        }
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void theDeadLettersOfAGroupWithTheLongestNameCanBeConsumed(Library library) throws Exception {
        int longest = site.isRaftMq() && !library.isClassicClient() ? 127 : 120;
        Site.Group strict = site.declare((Site.name("strict") + "x".repeat(longest)).substring(0, longest), 1);
        start(library, strict, topic, "*", this::failHardOnes);
        List<String> hard = send(topic, "hard");
        if (!site.isRaftMq() || library.isClassicClient()) {
            site.awaitRoute(strict.deadLetters());
        }
        start(library, group, strict.deadLetters(), "*", processed::add);
        expect(library == Library.NATIVE ? send(topic, "hard") : hard); // a native group starts at the end
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aSlowListenerSeesEachMessageOnce(Library library) throws Exception {
        start(library, group, topic, "*", body -> {
            LockSupport.parkNanos(100_000_000);
            return processed.add(body);
        });
        List<String> sent = new ArrayList<>();
        for (int burst = 0; burst < 6; burst++) {
            sent.addAll(send(topic, "paid"));
        }
        expect(sent);
        assertThat(processed).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aRecreatedTopicIsReadFromItsStart(Library library) throws Exception {
        assumeTrue(site.isRaftMq(), "RocketMQ does not promise this");
        start(library, "*");
        expect(send(topic, "paid"));
        site.deleteTopic(topic);
        createTopic(topic);
        List<String> sent = send(topic, "paid");
        sent.addAll(send(topic, "paid"));
        expect(sent);
    }

    @ParameterizedTest
    @MethodSource("rocketMqLibraries")
    void deadLettersCanBeConsumedWithTheOtherLibrary(Library library) throws Exception {
        Site.Group strict = site.declare(Site.name("strict"), 1);
        start(library, strict, topic, "*", this::failHardOnes);
        List<String> hard = send(topic, "hard");
        site.awaitRoute(strict.deadLetters());
        start(
                library == Library.GRPC ? Library.CLASSIC : Library.GRPC,
                group,
                strict.deadLetters(),
                "*",
                processed::add);
        expect(hard);
    }

    @Test
    void applicationsThatShareAClientIdDoNotAffectEachOther() throws Exception {
        String other = createTopic(Site.name("refunds"));
        Site.Group second = site.declare(Site.name("audit"), ENDLESS);
        start(Library.CLASSIC, new Member(group, Map.of(topic, "*"), "app", processed::add));
        start(Library.CLASSIC, new Member(second, Map.of(other, "*"), "app", processed::add));
        expect(send(topic, "paid"));
        expect(send(other, "refunded"));
        assertThat(site.members(group)).hasSize(1).isEqualTo(site.members(second));
        stop(running.get(1));
        expect(send(topic, "paid"));
    }

    private boolean failHardOnesOnce(String body) {
        boolean fails = body.contains("hard") && !failed.contains(body);
        (fails ? failed : processed).add(body);
        return !fails;
    }

    private boolean failHardOnes(String body) {
        boolean hard = body.startsWith("hard");
        (hard ? failed : processed).add(body);
        return !hard;
    }

    private AutoCloseable start(Library library, String tags) throws Exception {
        return start(library, group, topic, tags, processed::add);
    }

    private AutoCloseable start(Library library, Site.Group in, String source, String tags, Predicate<String> listener)
            throws Exception {
        return start(library, new Member(in, Map.of(source, tags), Site.name("client"), listener));
    }

    private AutoCloseable start(Library library, Member member) throws Exception {
        AutoCloseable consumer = library.start(site, member);
        startedGroups.add(member.group().name());
        running.add(consumer);
        return consumer;
    }

    private void stop(AutoCloseable consumer) throws Exception {
        running.remove(consumer);
        consumer.close();
    }

    String createTopic(String name) throws Exception {
        return site.createTopic(name);
    }

    List<String> send(String to, String... tags) throws Exception {
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < BURST * tags.length; i++) {
            String tag = tags[i / BURST];
            bodies.add(Site.name(tag));
            site.send(to, tag, bodies.get(i));
        }
        return bodies;
    }

    private void expect(List<String> bodies) throws Exception {
        try {
            await("delivery", () -> processed.containsAll(bodies));
        } catch (AssertionError timeout) {
            assertThat(processed).as("%s on %s", group.name(), topic).containsAll(bodies);
        }
    }

    @AfterEach
    void stopConsumers() {
        running.forEach(closing::add);
    }
}
