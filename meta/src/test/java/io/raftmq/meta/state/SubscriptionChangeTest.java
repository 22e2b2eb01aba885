package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicMembers;
import io.raftmq.client.wire.proto.ClassicSubscription;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.SubscribeResponse;
import io.raftmq.client.wire.proto.UnsubscribeRequest;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.UnnamedFilter;
import io.raftmq.meta.record.FeatureLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SubscriptionChangeTest {
    private static final long KEPT_MS = (long) World.SESSION_MS * SubscriptionChange.KEPT_SESSIONS;

    private final World world = new World(FeatureLevel.MEMBER_SUBSCRIPTIONS);
    private GroupMode mode = GroupMode.SHARED;

    @BeforeEach
    void form() {
        world.form(1);
        RegisterNodeRequest.Builder node = World.registration(1, World.directory(1, 0), "").toBuilder();
        node.getNodeBuilder().setMaxFeatureLevel(FeatureLevel.MEMBER_SUBSCRIPTIONS);
        world.ask(ApiKey.REGISTER_NODE, node.build());
    }

    @Test
    void eachMemberHasAVersionThatNamesItsFilters() {
        long one = join("one", "t=a");
        long two = join("two", "u=*");
        long three = join("three", "t=b");
        int entries = world.log.size();

        assertThat(sets().filterAt(one, "t")).isEqualTo("a");
        assertThat(sets().filterAt(two, "u")).isEqualTo("*");
        assertThat(sets().filterAt(three, "t")).isEqualTo("b");
        assertThat(sets().filterAt(join("one", "t=a"), "t")).isEqualTo("a");
        assertThat(world.log).as("a heartbeat writes nothing").hasSize(entries);
        DescribeGroupResponse described = (DescribeGroupResponse) world.ask(
                ApiKey.DESCRIBE_GROUP,
                DescribeGroupRequest.newBuilder().setGroup("g").build());
        assertThat(described.getConflictsList().toString())
                .contains("'one' subscribes to 'a', but 'three' subscribes to 'b'", "topic u: 1 of 3 members");
        assertThat(world.memory.takeNotices()).anyMatch(line -> line.startsWith("group g: topic t: 'one' subscribes"));
    }

    @Test
    void aDescriptionShowsAFilterThatIsInUse() {
        join("old", "t=a");
        join("canary", "t=b");
        leave("canary");

        DescribeGroupResponse described = (DescribeGroupResponse) world.ask(
                ApiKey.DESCRIBE_GROUP,
                DescribeGroupRequest.newBuilder().setGroup("g").build());
        assertThat(described.getSubscriptions(0).getFilter()).isEqualTo("a");
    }

    @Test
    void aFilterWithoutMembersIsAwaitedThenKeptThenEnds() {
        join("old", "t=a", "u=*");
        join("new", "t=b");
        leave("old");
        run(World.SESSION_MS / 2, () -> join("new", "t=b"));
        assertThat(awaited()).containsExactly("b", "a");
        run(World.SESSION_MS, () -> join("new", "t=b"));
        assertThat(awaited()).containsExactly("b");
        assertThat(sets().filtersOf("t")).containsExactly("b", "a");
        run(KEPT_MS, () -> join("new", "t=b"));
        assertThat(sets().filtersOf("t")).containsExactly("b");
        assertThat(group().subscriptions()).isEqualTo(Map.of("t", "b"));
    }

    @Test
    void anUnnamedFilterEndsWhenEachOfItsClientsHasNamedOne() {
        join("one#1", "t=" + UnnamedFilter.TEXT);
        join("two#1", "t=" + UnnamedFilter.TEXT);
        join("one#2", "t=a");
        join("three#2", "t=a");
        assertThat(awaited()).containsExactly("a", UnnamedFilter.TEXT);
        assertThat(group().subscriptions()).isEqualTo(Map.of("t", "a"));

        long version = join("two#2", "t=a");
        assertThat(sets().filtersOf("t")).containsExactly("a");
        assertThat(sets().filterAt(version, "t")).isEqualTo("a");

        join("four#1", "t=" + UnnamedFilter.TEXT);
        assertThat(join("four#2", "t=a")).isEqualTo(version);
        assertThat(sets().filtersOf("t")).containsExactly("a");
    }

    @Test
    void aGroupRemembersTheExistingTopicsThatItHasLeft() {
        world.create("t", 1, 1);
        world.create("u", 1, 1);
        join("one", "t=*", "missing=*");
        join("one", "u=*");
        run(2 * KEPT_MS, () -> join("one", "u=*"));
        assertThat(group().formerTopics()).containsExactly("t");
        join("one", "t=*");
        assertThat(group().formerTopics()).containsExactly("u");
    }

    @Test
    void aNewLeaderAwaitsTheFiltersOfMembersThatItHasNotHeard() {
        join("one", "t=a");
        join("two", "t=b");
        world.newLeader();
        join("three", "t=c");
        assertThat(awaited()).containsExactly("c", "b", "a");
    }

    @Test
    void aStoppedGroupAwaitsItsFiltersAtItsNextStartOnly() {
        join("one", "t=a");
        join("two", "t=b");
        world.now += 2 * KEPT_MS;
        join("one", "t=a");
        join("one", "t=a");
        assertThat(awaited()).containsExactly("b", "a");
        world.now += 2 * KEPT_MS;
        join("one", "t=a");
        assertThat(sets().filtersOf("t")).containsExactly("a");
    }

    @Test
    void membersThatChangeAlikeAreNotAwaited() {
        join("one", "t=a");
        join("two", "t=a");
        long changed = join("one", "t=b");
        assertThat(awaited()).containsExactly("b", "a");
        assertThat(join("two", "t=b")).isEqualTo(changed);
        assertThat(awaited()).containsExactly("b");
    }

    @Test
    void aLowerRevisionReturnsOnceTheHigherOneHasLeft() {
        long first = join("old", 1, "t=a");
        long second = join("new", 2, "t=b");
        assertThat(first).isLessThan(sets().floor());
        assertThat(awaited()).containsExactly("b", "a");
        refused(ErrorCode.STALE_SUBSCRIPTION, () -> join("old", 1, "t=a"));
        world.newLeader();
        refused(ErrorCode.BUSY, () -> join("old", 1, "t=a"));

        world.now += World.SESSION_MS;
        assertThat(join("old", 1, "t=a")).isGreaterThan(second);
        assertThat(group().revision()).isEqualTo(1);
    }

    @Test
    void filtersAndMembersAreMeasuredAgainstTheirLimits() {
        ImageUsage metadata = new ImageUsage();
        for (int i = 1; i <= 20; i++) {
            join("m" + i, "t=f" + i);
            metadata.measure(world.image, new LimitUsage());
        }
        LimitUsage usage = new LimitUsage();
        metadata.measure(world.image, usage);
        assertThat(usage.uses()).contains(new LimitUsage.Use(Limit.FILTERS, 20, 64, "group g on topic t"));
        assertThat(world.memory.limitUses(world.image))
                .containsExactly(new LimitUsage.Use(Limit.MEMBERS, 20, 10_000, "group g"));
    }

    @Test
    void onlyUnusedFiltersMakeRoomForAnother() {
        IntStream.range(0, SubscriptionSets.MAX_FILTERS_PER_TOPIC).forEach(i -> join("m" + i, "t=f" + i));
        refused(ErrorCode.SUBSCRIPTION_CONFLICT, () -> join("more", "t=x"));
        leave("m3");
        join("more", "t=x");
        assertThat(awaited()).contains("x", "f0").doesNotContain("f3");
    }

    @ParameterizedTest
    @EnumSource(names = {"QUEUE_BOUND", "EXCLUSIVE"})
    void partitionsGoToTheSubscribersOfTheirTopic(GroupMode assigned) {
        mode = assigned;
        world.create("t", 1, 1);
        world.create("u", 3, 1);
        join("one", "t=*");
        join("two", "u=*");
        world.newLeader();
        world.tick();
        join("two", "u=*");

        assertThat(world.image.assignment(group()).owners().values())
                .noneMatch(owner -> owner.leaving())
                .extracting(owner -> owner.member())
                .containsExactly("one", "two", "two", "two");
    }

    @Test
    void aClassicGroupAwaitsTheFilterOfItsLastRelease() {
        report("old", "a");
        report("new", "b");
        assertThat(awaited()).containsExactly("b", "a");
        run(2L * World.SESSION_MS, () -> report("new", "b"));
        assertThat(sets().filtersOf("t")).containsExactly("b");
        report("new", "c");
        assertThat(sets().filtersOf("t")).as("changed in place").containsExactly("c");
    }

    @Test
    void noHistoryTakesAFilterFromALiveMember() {
        Random random = new Random(1);
        Map<String, String[]> live = new TreeMap<>();
        Map<String, Long> versions = new HashMap<>();
        for (int step = 0; step < 500; step++) {
            if (live.size() > random.nextInt(5)) {
                String gone = List.copyOf(live.keySet()).get(random.nextInt(live.size()));
                live.remove(gone);
                leave(gone);
            } else {
                live.put(
                        "m" + step,
                        Stream.of("t", "u", "v")
                                .skip(random.nextInt(3))
                                .limit(1L + random.nextInt(2))
                                .map(topic -> topic + "=f" + random.nextInt(4))
                                .toArray(String[]::new));
            }
            if (random.nextInt(20) == 0) {
                world.newLeader();
            }
            world.now += World.SESSION_MS / 3;
            live.forEach((member, subscriptions) -> versions.merge(member, join(member, subscriptions), Math::max));
            live.forEach((member, subscriptions) -> Stream.of(subscriptions)
                    .map(each -> each.split("=", 2))
                    .forEach(each -> {
                        assertThat(sets().filterAt(versions.getOrDefault(member, 0L), each[0]))
                                .isEqualTo(each[1]);
                        assertThat(sets().isRetired(each[0], each[1])).isFalse();
                        assertThat(group().subscriptions()).containsKey(each[0]);
                    }));
        }
    }

    private void run(long forMs, Runnable heartbeat) {
        for (long end = world.now + forMs; world.now < end; world.now += World.SESSION_MS / 3) {
            heartbeat.run();
        }
    }

    @Test
    void theFilterOfAWaitingClassicConsumerCountsWhileItWaits() {
        join("old", "t=a");
        for (int i = 0; i < 4; i++) {
            refused(ErrorCode.WRONG_GROUP_MODE, () -> report("new", "b"));
            world.now += World.SESSION_MS / 2;
            assertThat(sets().filterAt(join("old", "t=a"), "t")).isEqualTo("a");
            assertThat(awaited()).containsExactly("b", "a");
        }
        world.now += World.SESSION_MS / 2;
        join("old", "t=a");
        assertThat(awaited()).containsExactly("a");
    }

    @Test
    void classicMembersAwaitTheFilterOfARefusedConsumerOnlyIfItWaits() {
        report("old", "a");
        refused(ErrorCode.WRONG_GROUP_MODE, () -> join("stray", "t=c"));
        SubscribeRequest.Builder waiting =
                SubscribeRequest.newBuilder().setGroup("g").setMember("new").setMayStandBy(true);
        waiting.addSubscriptionsBuilder().setTopic("t").setFilter("b");
        refused(ErrorCode.WRONG_GROUP_MODE, () -> world.ask(ApiKey.SUBSCRIBE, waiting.build()));
        int entries = world.log.size();

        refused(ErrorCode.WRONG_GROUP_MODE, () -> world.ask(ApiKey.SUBSCRIBE, waiting.build()));
        report("old", "a");
        assertThat(awaited()).containsExactly("b", "a");
        assertThat(world.log).as("waiting writes nothing").hasSize(entries);
    }

    private long join(String member, String... subscriptions) {
        return join(member, 0, subscriptions);
    }

    private long join(String member, long revision, String... subscriptions) {
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder()
                .setGroup("g")
                .setMember(member)
                .setMode(mode)
                .setRevision(revision);
        Stream.of(subscriptions)
                .map(each -> each.split("=", 2))
                .forEach(each ->
                        request.addSubscriptionsBuilder().setTopic(each[0]).setFilter(each[1]));
        return ((SubscribeResponse) world.ask(ApiKey.SUBSCRIBE, request.build())).getVersion();
    }

    private void leave(String member) {
        world.ask(
                ApiKey.UNSUBSCRIBE,
                UnsubscribeRequest.newBuilder().setGroup("g").setMember(member).build());
    }

    private void report(String member, String filter) {
        ClassicSubscription subscription =
                ClassicSubscription.newBuilder().setTopic("t").setFilter(filter).build();
        world.ask(
                ApiKey.REGISTER_CLASSIC_GROUP,
                RegisterClassicGroupRequest.newBuilder()
                        .setGroup("g")
                        .addSubscriptions(subscription)
                        .setMembers(ClassicMembers.newBuilder().addIds(member).addFilters(subscription))
                        .build());
    }

    private ConsumerGroup group() {
        return world.image.group("g").orElseThrow();
    }

    private SubscriptionSets sets() {
        return group().sets();
    }

    private List<String> awaited() {
        return sets().filtersOf("t").stream()
                .filter(filter -> !sets().isRetired("t", filter))
                .toList();
    }
}
