package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.StoredProperties;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.consume.PullFilter.Verdict;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.SubscriptionSets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
    private final List<Member> members = new ArrayList<>();
    private final GatewayCounters counters = new GatewayCounters();
    private Optional<ConsumerGroup> registered = Optional.empty();
    private String canaryProperty = "";
    private long nowNanos;
    private final Subscriptions subscriptions =
            new Subscriptions(group -> members, counters, group -> registered, group -> canaryProperty, () -> nowNanos);

    private Member join(String id, String topic, String tags) {
        return join(id, topic, "TAG", tags);
    }

    private Member join(String id, String topic, String type, String expression) {
        Member member = new Member(
                GatewayClient.newBuilder()
                        .setId(id)
                        .setChangedMs(members.size())
                        .build(),
                GatewayConsumer.newBuilder()
                        .setConsumeType("CONSUME_PASSIVELY")
                        .addSubscriptions(GatewaySubscription.newBuilder().setTopic("%RETRY%g"))
                        .addSubscriptions(GatewaySubscription.newBuilder()
                                .setTopic(topic)
                                .setType(type)
                                .setExpression(expression))
                        .build());
        members.add(member);
        subscriptions.changed("g");
        return member;
    }

    private Verdict verdict(Member puller, String tag) {
        return subscriptions.filter("g", "t", puller, null).verdict(message(tag, Map.of()));
    }

    static MessageRecord message(String tag, Map<String, String> properties) {
        return new MessageRecord(
                0,
                0,
                new byte[0],
                tag,
                List.of(),
                null,
                null,
                properties,
                0,
                null,
                MessageRecord.UNSET,
                0,
                0,
                null,
                0,
                MessageRecord.UNSET);
    }

    @Test
    void theOrderOfTagsIsNoConflict() {
        Member first = join("one", "t", "a || b");
        join("two", "t", "b||a");
        assertThat(subscriptions.describe("g")).isEmpty();
        assertThat(subscriptions.filter("g", "t", first, null).nativeFilter()).isEqualTo("a || b");
    }

    @Test
    void aConflictHoldsMessagesBack() {
        Member old = join("old", "t", "a");
        join("new", "t", "a || b");
        assertThat(subscriptions.filter("g", "t", old, null).nativeFilter()).isEmpty();
        assertThat(verdict(old, "a")).isEqualTo(Verdict.DELIVER);
        assertThat(verdict(old, "b")).isEqualTo(Verdict.STOP);
        assertThat(verdict(old, "c")).isEqualTo(Verdict.SKIP);
        assertThat(verdict(null, "a")).isEqualTo(Verdict.DELIVER);
        assertThat(verdict(null, "b")).as("the puller may be the old member").isEqualTo(Verdict.STOP);

        join("third", "t", "a");
        assertThat(verdict(old, "b")).isEqualTo(Verdict.STOP);
        assertThat(counters.subscriptionConflicts().sum()).isEqualTo(1);
        assertThat(subscriptions.describe("g"))
                .singleElement()
                .asString()
                .contains("'old' subscribes to 'a', but 'new' subscribes to 'a || b'");
    }

    @Test
    void aQueueWaitsForTheFilterOfAMemberThatHasJustLeft() {
        registered = Optional.of(new ConsumerGroup(
                "g", GroupMode.QUEUE_BOUND, 1, 1, 0, new TreeMap<>(Map.of("t", "b")), new TreeMap<>()));
        assertThat(subscriptions.filter("g", "t", null, Selector.of("TAG", "a")).others())
                .as("without a subscriber the wait would never end")
                .isEmpty();
        Member next = join("new", "t", "a");

        assertThat(verdict(next, "a")).isEqualTo(Verdict.DELIVER);
        assertThat(verdict(next, "b")).isEqualTo(Verdict.STOP);
        assertThat(verdict(next, "c")).isEqualTo(Verdict.SKIP);
    }

    @Test
    void aFilterIsAwaitedAlthoughItsMemberLeftBeforeTheMetadataHadIt() {
        registered = Optional.of(new ConsumerGroup(
                "g", GroupMode.QUEUE_BOUND, 1, 1, 0, new TreeMap<>(Map.of("t", "a")), new TreeMap<>()));
        Member old = join("old", "t", "a");
        Member brief = join("brief", "t", "a || b");
        assertThat(verdict(old, "b")).isEqualTo(Verdict.STOP);

        members.remove(brief);
        subscriptions.changed("g");

        assertThat(verdict(old, "b")).isEqualTo(Verdict.STOP);
        assertThat(verdict(old, "c")).isEqualTo(Verdict.SKIP);
        assertThat(subscriptions.differing("g", "t")).hasSize(2);

        long changes = subscriptions.changes();
        nowNanos += TimeUnit.SECONDS.toNanos(10);

        assertThat(subscriptions.changes()).as("what ends the cached filters").isGreaterThan(changes);
        assertThat(verdict(old, "b")).isNotEqualTo(Verdict.STOP);
    }

    @Test
    void theWidestFilterTakesOverWhenADifferenceLasts() {
        AtomicLong nanos = new AtomicLong();
        Cohorts cohorts = new Cohorts(nanos::get, () -> true, group -> canaryProperty);
        join("old-1", "t", "a");
        join("old-2", "t", "a");
        join("canary", "t", "a || b");
        cohorts.changed("g", members);
        assertThat(cohorts.peers("g", "canary")).isEmpty();

        nanos.addAndGet(Cohorts.WIDEST_AFTER.toNanos());
        assertThat(cohorts.peers("g", "canary")).contains(List.of("canary"));
        assertThat(cohorts.standsBy("g", "canary", "t")).isFalse();
        assertThat(cohorts.standsBy("g", "old-1", "t")).isTrue();
        assertThat(cohorts.yields("g", "old-1", "t")).isTrue();

        join("unrelated", "t", "c");
        cohorts.changed("g", members);
        assertThat(cohorts.standsBy("g", "old-1", "t")).isFalse();
    }

    @Test
    void aTopicStaysSplitWhileItsFiltersDiffer() {
        AtomicLong nanos = new AtomicLong();
        FilterSplits splits = splits(subscriptions, nanos::get);
        Member narrow = join("narrow", "t", "a");
        join("wide", "t", "a || b");
        Member unrelated = join("unrelated", "t", "c");
        for (int i = 0; i < 4; i++) {
            assertThat(splits.of("g", "t", narrow).orElseThrow().getSplit()).isTrue();
            members.remove(unrelated);
            subscriptions.changed("g");
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(40));
            splits.evict();
        }
    }

    @Test
    void eachRetryBelongsToOneCohort() {
        Cohorts cohorts = new Cohorts(() -> 0, () -> true, group -> canaryProperty);
        join("one", "t", "a || both");
        cohorts.changed("g", members);
        assertThat(cohorts.retryShare("g", "one", "%RETRY%g")).isEmpty();

        join("two", "t", "b || both");
        cohorts.changed("g", members);
        Map.of("a", "one", "b", "two", "both", "one", "unwanted", "one").forEach((tag, owner) -> {
            var retry = StoredProperties.of(message(tag, Map.of("RETRY_TOPIC", "t")));
            assertThat(List.of("one", "two", "unknown"))
                    .filteredOn(id -> cohorts.retryShare("g", id, "%RETRY%g")
                            .orElseThrow()
                            .contains(retry))
                    .containsExactly(owner);
        });
    }

    @Test
    void aRetryWaitsForARecentSubscriberButNotForEver() {
        AtomicLong nanos = new AtomicLong();
        RetryWaits waits = new RetryWaits(nanos::get);
        join("narrow", "t", "a");
        waits.changed("g", members);
        SubscriptionSets own = SubscriptionSets.NONE.add(Map.of("t", "a"));
        assertThat(waits.narrow(Optional.empty(), "g", "narrow", own)).isEmpty();

        SubscriptionSets recent = own.add(Map.of("t", "a || b"));
        RetryShare share = waits.narrow(Optional.empty(), "g", "narrow", recent).orElseThrow();
        assertThat(List.of("a", "b", "unwanted"))
                .filteredOn(tag -> share.contains(StoredProperties.of(message(tag, Map.of("RETRY_TOPIC", "t")))))
                .containsExactly("a", "unwanted");

        nanos.addAndGet(RetryWaits.LIMIT.toNanos());
        assertThat(waits.narrow(Optional.empty(), "g", "narrow", recent)).isEmpty();
    }

    @Test
    void aFiltersIdDoesNotDependOnItsSpelling() {
        long id = Selector.of("SQL92", "a > 1 AND b IN ('Aa', 'BB')").filter().id();
        assertThat(Selector.of("SQL92", "b in ('BB','Aa') and a>1").filter().id())
                .isEqualTo(id);
        assertThat(Selector.of("SQL92", "a > 2 AND b IN ('Aa', 'BB')").filter().id())
                .isNotEqualTo(id);
    }

    @Test
    void differentTopicsAreReported() {
        Member first = join("one", "t", "a");
        join("two", "u", "a");
        assertThat(subscriptions.describe("g")).hasSize(2).allMatch(text -> text.contains("do not subscribe"));
        assertThat(subscriptions.filter("g", "t", first, null).others()).isEmpty();
    }

    @Test
    void anExpressionBeyondTheLimitIsRefused() {
        assertThatThrownBy(() -> Selector.of("TAG", "a||".repeat(30_000))).hasMessageContaining("at most 65536");
        assertThatThrownBy(() -> Selector.of("REGEX", "a")).hasMessageContaining("use TAG or SQL92");
    }

    @Test
    void aCanaryThatRunsAloneGetsOnlyItsOwnRetries() {
        canaryProperty = "env";
        Member canary = join("a", "t", "SQL92", "env = 'gray'");
        RetryShare share =
                subscriptions.withCanaries(Optional.empty(), "g", canary).orElseThrow();
        assertThat(List.of("gray", "prod"))
                .filteredOn(env ->
                        share.contains(StoredProperties.of(message("x", Map.of("RETRY_TOPIC", "t", "env", env)))))
                .containsExactly("gray");
        assertThat(subscriptions.withCanaries(Optional.empty(), "g", join("b", "t", "*")))
                .isEmpty();
    }

    @Test
    void allOtherMessagesWaitAsSoonAsTheLastStableMemberLeaves() {
        canaryProperty = "env";
        registered = Optional.of(new ConsumerGroup(
                "g", GroupMode.QUEUE_BOUND, 1, 1, 0, new TreeMap<>(Map.of("t", "a")), new TreeMap<>()));
        FilterSplits splits = splits(subscriptions, () -> 0);
        Member canary = join("canary", "t", "SQL92", "env = 'gray'");
        Member stable = join("stable", "t", "a");
        long narrow = splits.of("g", "t", stable).orElseThrow().getOwn();
        long unmarked = subscriptions.canaries("g", "t").effective(Filter.ALL).id();
        assertThat(splits.of("g", "t", canary).orElseThrow().getOthersList()).containsExactly(narrow);

        members.remove(stable);
        subscriptions.changed("g");

        assertThat(splits.of("g", "t", canary).orElseThrow().getOthersList())
                .as("its successor may want more tags")
                .containsExactlyInAnyOrder(narrow, unmarked);
    }

    @Test
    void aCanaryIsNoConflictAndKeepsItsQueuesAndRetries() {
        canaryProperty = "env";
        join("a", "t", "SQL92", "env = 'gray'");
        Member stable = join("b", "t", "*");
        AtomicLong nanos = new AtomicLong();
        Cohorts cohorts = new Cohorts(nanos::get, () -> true, group -> canaryProperty);
        cohorts.changed("g", members);
        nanos.set(Cohorts.WIDEST_AFTER.toNanos());

        assertThat(subscriptions.describe("g")).isEmpty();
        assertThat(counters.subscriptionConflicts().sum()).isZero();
        assertThat(cohorts.peers("g", "a")).contains(List.of("a"));
        assertThat(cohorts.standsBy("g", "a", "t")).isFalse();
        Map.of(
                        Map.of("RETRY_TOPIC", "t", "env", "gray"),
                        "a",
                        Map.of("RETRY_TOPIC", "t"),
                        "b",
                        Map.of("RETRY_TOPIC", "former"),
                        "b")
                .forEach((retry, receiver) -> assertThat(List.of("a", "b"))
                        .filteredOn(id -> cohorts.retryShare("g", id, "%RETRY%g")
                                .orElseThrow()
                                .withCanaries(topic -> subscriptions.canaries("g", topic))
                                .contains(StoredProperties.of(message("x", retry))))
                        .containsExactly(receiver));
        assertThat(splits(subscriptions, nanos::get)
                        .of("g", "t", stable)
                        .orElseThrow()
                        .getDeclared())
                .as("its lock")
                .isEqualTo(Selector.of("TAG", "*").filter().id());
    }

    static FilterSplits splits(Subscriptions subscriptions, LongSupplier nanos) {
        Cohorts cohorts = new Cohorts(nanos, () -> true, subscriptions::canaryProperty);
        return new FilterSplits(subscriptions, new RetrySides(subscriptions, cohorts, () -> true), () -> true, nanos);
    }
}
