package io.raftmq.broker.system.consume;

import static io.raftmq.broker.system.consume.LiveGroups.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Groups whose subscriptions or offsets an operator changes while they consume. */
@Tag("cluster")
class MovingOffsetsTest {
    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(3, Map.of());

    private final String topic = cluster.name("t");
    private final String group = cluster.name("g");

    private LiveGroups live;
    private Admin admin;

    @BeforeEach
    void start() throws Exception {
        live = new LiveGroups(cluster, topic);
        admin = live.client.admin();
    }

    @AfterEach
    void stop() throws Exception {
        live.close();
        cluster.client().admin().deleteTopic(topic);
    }

    private StreamConsumerOptions.Builder stream(String group) {
        return StreamConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .autoCommit(Duration.ofMillis(50));
    }

    private PushConsumerOptions.Builder push(String group) {
        return PushConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .lease(Duration.ofSeconds(10)) // so that a lease whose answer dies with a leader soon runs out
                .threads(4);
    }

    /** Returns once the group has nothing left, neither ahead of it nor outstanding. */
    private void awaitNoLag() throws Exception {
        Nodes.await(
                "all is done",
                () -> admin.groupProgress(group, topic).stream().allMatch(progress -> progress.lag() == 0));
    }

    @Test
    void aStreamGroupIsResetWhileItReadsAndWhileALeaderGoes() throws Exception {
        StreamFleet.Sailor sailor = live.fleet.launch(stream(group).build());
        live.send(120);
        Nodes.await("all seen", () -> sailor.bodies.size() == 120);
        sailor.bodies.clear();
        cluster.stop(cluster.leaderOf(live.uid));
        Map<TopicPartition, Long> moved = admin.resetOffset(group, topic, StartFrom.earliest());
        assertThat(moved)
                .hasSize(PARTITIONS)
                .allSatisfy((partition, offset) -> assertThat(offset).isZero());
        Nodes.await("all seen again, without a restart", () -> sailor.bodies.size() == 120);
        awaitNoLag();
        sailor.bodies.clear();
        admin.resetOffset(group, new TopicPartition(topic, 2), 15);
        Nodes.await(
                "the last five of one partition",
                () -> sailor.bodies.equals(Set.of("m92", "m98", "m104", "m110", "m116")));
        assertThat(live.fleet.failures).isEmpty();
        awaitNoLag();
    }

    @Test
    void aSharedGroupIsResetAndItsBacklogSkippedWhileItConsumes() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        live.send(60);
        try (PushConsumer consumer = live.client.pushConsumer(push(group).build(), message -> {
            seen.add(message.bodyAsString());
            return ConsumeResult.SUCCESS;
        })) {
            consumer.start();
            Nodes.await("all consumed", () -> seen.size() == 60);
            awaitNoLag();
            seen.clear();
            admin.resetOffset(group, topic, StartFrom.earliest());
            Nodes.await("all consumed again", () -> seen.size() == 60);
        }
        live.send(60);
        assertThat(admin.skipBacklog(group, topic).values()).allMatch(offset -> offset == 20);
        assertThat(admin.groupProgress(group, topic)).allMatch(progress -> progress.lag() == 0);
    }

    @Test
    void aGroupIsNotResetBeforeItsFirstConsumerWhichWouldNotHeedIt() {
        live.send(60);
        admin.alterGroup(group, GroupSettings.unchanged().withMaxAttempts(5));
        TopicPartition first = new TopicPartition(topic, 0);
        for (ThrowingCallable reset : List.<ThrowingCallable>of(
                () -> admin.resetOffset(group, topic, StartFrom.earliest()),
                () -> admin.resetOffset(group, first, StartFrom.earliest()),
                () -> admin.resetOffset(group, first, 3),
                () -> admin.skipBacklog(group, topic))) {
            assertThatThrownBy(reset)
                    .hasMessageContaining("startFrom")
                    .isInstanceOfSatisfying(
                            RaftMqException.class,
                            refused -> assertThat(refused.code()).isEqualTo(FailureCode.UNKNOWN_GROUP));
        }
    }

    @Test
    void aGroupOfPullConsumersIsResetThoughItIsRegisteredNowhere() {
        live.send(60);
        TopicPartition first = new TopicPartition(topic, 0);
        PullConsumerOptions options = PullConsumerOptions.builder().group(group).build();
        try (PullConsumer consumer = live.client.pullConsumer(options)) {
            consumer.commit(Map.of(first, 3L));
            assertThat(admin.skipBacklog(group, topic))
                    .hasSize(PARTITIONS)
                    .allSatisfy((partition, offset) -> assertThat(offset).isEqualTo(10));
            assertThat(consumer.committed(first)).hasValue(10);
            assertThat(admin.resetOffset(group, first, 4_711))
                    .as("there is no more")
                    .isEqualTo(10);
        }
    }

    @Test
    void aClonedGroupGoesOnWhereTheOtherStandsAndAForkIsRefusedForTimesUnknown() throws Exception {
        StreamFleet.Sailor sailor = live.fleet.launch(stream(group).build());
        live.send(60);
        Nodes.await(
                "committed",
                () -> admin.groupProgress(group, topic).stream()
                        .allMatch(progress -> progress.offset() >= 0 && progress.lag() == 0));
        sailor.leave();
        cluster.stop(cluster.metaLeader());
        List<GroupCopy> copies = admin.cloneGroup(group, "copy");
        assertThat(copies).hasSize(PARTITIONS).allMatch(copy -> copy.offset() == 10 && copy.stateAt() != null);
        live.send(60);
        StreamFleet.Sailor clone = live.fleet.launch(stream("copy").build());
        Nodes.await("what came since", () -> clone.bodies.size() == 60);
        assertThat(clone.bodies).doesNotContain("m59").contains("m60", "m119");

        assertThatThrownBy(() -> admin.forkGroup(group, "fork", Instant.now().minus(Duration.ofDays(1))))
                .isInstanceOfSatisfying(
                        RaftMqException.class,
                        refused -> assertThat(refused.code()).isEqualTo(FailureCode.OFFSET_OUT_OF_RANGE));
        assertThatThrownBy(() -> admin.cloneGroup(group, "copy"))
                .isInstanceOfSatisfying(
                        RaftMqException.class,
                        refused -> assertThat(refused.code()).isEqualTo(FailureCode.GROUP_EXISTS));
    }

    @Test
    void aNewRevisionOfTheSubscriptionsTakesOverWhileTheOldMembersDrain() throws Exception {
        cluster.createTopic("more", 1);
        Set<String> byOld = ConcurrentHashMap.newKeySet();
        Set<String> byNew = ConcurrentHashMap.newKeySet();
        live.send(60);
        try (PushConsumer old = live.client.pushConsumer(push(group).revision(1).build(), message -> {
                    byOld.add(message.bodyAsString());
                    return ConsumeResult.SUCCESS;
                });
                PushConsumer newer = live.client.pushConsumer(
                        push(group).revision(2).subscribe("more").build(), message -> {
                            byNew.add(message.bodyAsString());
                            return ConsumeResult.SUCCESS;
                        })) {
            old.start();
            Nodes.await("the old one consumes", () -> byOld.size() == 60);
            awaitNoLag();
            newer.start();
            live.send(60);
            cluster.stop(cluster.leaderOf(live.uid));
            live.send(60);
            Nodes.await("nothing is lost on the way", () -> {
                Set<String> all = ConcurrentHashMap.newKeySet();
                all.addAll(byOld);
                all.addAll(byNew);
                return all.size() == 180;
            });
            Nodes.await("the old one is done", old::isSuperseded);
            // What was leased when the leader went may come again; what is sent now comes to the new one only.
            Set<String> last = IntStream.range(live.sent, live.sent + 60)
                    .mapToObj(number -> "m" + number)
                    .collect(Collectors.toSet());
            live.send(60);
            Nodes.await("the new one goes on alone", () -> byNew.containsAll(last));
            assertThat(byOld).doesNotContainAnyElementsOf(last);
        }
    }

    @Test
    void anOperatorsChoiceOfLeaderIsKept() throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        int before = cluster.leaderOf(live.uid);
        int wanted = before % 3 + 1;
        admin.transferLeader(partition, wanted);
        Nodes.await(
                "the chosen one is preferred", () -> cluster.partition(live.uid).getReplicas(0) == wanted);
        cluster.awaitPreferredLeader(live.uid);
    }
}
