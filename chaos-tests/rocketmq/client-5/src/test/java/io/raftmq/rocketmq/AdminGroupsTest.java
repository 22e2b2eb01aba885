package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.name;
import static io.raftmq.rocketmq.Mqadmin.run;
import static io.raftmq.rocketmq.Mqadmin.runUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.tools.admin.api.TrackType;
import org.apache.rocketmq.tools.command.connection.ConsumerConnectionSubCommand;
import org.apache.rocketmq.tools.command.connection.ProducerConnectionSubCommand;
import org.apache.rocketmq.tools.command.consumer.ConsumerProgressSubCommand;
import org.apache.rocketmq.tools.command.consumer.ConsumerStatusSubCommand;
import org.apache.rocketmq.tools.command.consumer.DeleteSubscriptionGroupCommand;
import org.apache.rocketmq.tools.command.consumer.GetConsumerConfigSubCommand;
import org.apache.rocketmq.tools.command.consumer.UpdateSubGroupSubCommand;
import org.apache.rocketmq.tools.command.offset.CloneGroupOffsetCommand;
import org.apache.rocketmq.tools.command.offset.ResetOffsetByTimeCommand;
import org.apache.rocketmq.tools.command.offset.SkipAccumulationSubCommand;
import org.apache.rocketmq.tools.command.stats.StatsAllSubCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The mqadmin verbs and dashboard pages for consumer and producer groups. */
@Execution(ExecutionMode.CONCURRENT)
class AdminGroupsTest {
    private ToolsFixture f;

    @BeforeEach
    void createTopic() throws Exception {
        f = new ToolsFixture();
    }

    @AfterEach
    void shutDown() {
        f.close();
    }

    @Test
    void aGroupIsCreatedAndDeleted() throws Exception {
        String inCluster = "-c " + f.cluster + " -g " + f.group;
        assertThat(run(new UpdateSubGroupSubCommand(), inCluster + " -r 5")).contains("success");
        assertThat(run(new GetConsumerConfigSubCommand(), "-g " + f.group))
                .contains("groupName = " + f.group, "retryMaxTimes = 5");

        String deadLetters = "%DLQ%" + f.group;
        f.admin.createAndUpdateTopicConfig(
                f.master(), new org.apache.rocketmq.common.TopicConfig(deadLetters, 1, 1, 6));
        await(
                "the dead-letter topic",
                () -> f.admin.fetchAllTopicList().getTopicList().contains(deadLetters));

        assertThat(run(new DeleteSubscriptionGroupCommand(), inCluster)).contains("success");
        assertThat(f.admin.fetchAllTopicList().getTopicList()).doesNotContain(deadLetters, "%RETRY%" + f.group);
        if (Broker.isRaftMq()) { // RocketMQ with autoCreateSubscriptionGroup lists the group again
            assertThat(f.admin
                            .getAllSubscriptionGroup(f.master(), Clients.TIMEOUT_MS)
                            .getSubscriptionGroupTable())
                    .doesNotContainKey(f.group);
        }
    }

    @Test
    void runningClientsAreListedAndReached() throws Exception {
        DefaultMQPushConsumer consumer = f.consumer();
        List<MessageExt> received = Clients.collect(consumer);
        List<SendResult> sent = f.send("m", 4);
        f.awaitCommitted(consumer, 4);
        String clientId = consumer.buildMQClientId();

        assertThat(runUntil(clientId, ConsumerConnectionSubCommand::new, "-g " + f.group))
                .contains(f.topic + " paid", "CONSUME_PASSIVELY", "CLUSTERING", "CONSUME_FROM_FIRST_OFFSET");
        assertThat(run(new ConsumerStatusSubCommand(), "-g " + f.group + " -i " + clientId))
                .contains("#Consumer Offset#", f.topic + " " + f.broker + " 1 2");
        assertThat(run(new ConsumerProgressSubCommand(), "-g " + f.group))
                .contains(f.topic + " " + f.broker + " 0 2 2 0", "Diff Total: 0");
        assertThat(f.admin.fetchAllTopicList().getTopicList()).contains("%RETRY%" + f.group);
        assertThat(f.admin.queryTopicConsumeByWho(f.topic).getGroupList()).containsExactly(f.group);

        MessageExt first = f.admin.viewMessage(f.topic, sent.get(0).getOffsetMsgId());
        assertThat(f.admin.messageTrackDetail(first))
                .extracting(track -> track.getTrackType())
                .containsExactly(TrackType.CONSUMED);
        assertThat(f.admin
                        .consumeMessageDirectly(
                                f.group, clientId, f.topic, sent.get(0).getOffsetMsgId())
                        .getConsumeResult())
                .hasToString("CR_SUCCESS");
        assertThat(bodies(received)).containsExactlyInAnyOrder("m0", "m0", "m1", "m2", "m3");

        heartbeat(f.producer);
        runUntil(
                f.producer.buildMQClientId(),
                ProducerConnectionSubCommand::new,
                "-g " + f.producer.getProducerGroup() + " -t " + f.topic);
    }

    @SuppressWarnings("deprecation") // the periodic one takes 30 s
    private static void heartbeat(DefaultMQProducer producer) {
        producer.getDefaultMQProducerImpl().getmQClientFactory().sendHeartbeatToAllBrokerWithLock();
    }

    @Test
    void aStoppedGroupIsResetSkippedAndCloned() throws Exception {
        f.send("early", 2);
        long between = f.admin.examineTopicStats(f.topic).getOffsetTable().values().stream()
                        .mapToLong(queue -> queue.getLastUpdateTimestamp())
                        .max()
                        .orElseThrow()
                + 1;
        // A partition's clock may be 250 ms behind before it is corrected.
        await("a later time", () -> System.currentTimeMillis() > between + 250);
        f.send("late", 4);
        DefaultMQPushConsumer consumer = f.consumer();
        Clients.collect(consumer);
        f.awaitCommitted(consumer, 6);
        consumer.shutdown();
        String ofGroup = "-g " + f.group + " -t " + f.topic;

        run(new ResetOffsetByTimeCommand(), ofGroup + " -s " + between);
        assertThat(run(new ConsumerProgressSubCommand(), "-g " + f.group))
                .contains(f.topic + " " + f.broker + " 1 3 1 2", "Diff Total: 4");
        assertThat(run(new StatsAllSubCommand(), "-t " + f.topic)).contains(f.topic + " " + f.group + " 4 ");

        String copy = name("copy");
        run(new UpdateSubGroupSubCommand(), "-c " + f.cluster + " -g " + copy);
        assertThat(run(new CloneGroupOffsetCommand(), "-s " + f.group + " -d " + copy + " -t " + f.topic))
                .contains("success");
        // The 4.9 tools find a group by the route of its retry topic, which RocketMQ creates only for a consumer.
        f.admin.createAndUpdateTopicConfig(
                f.master(), new org.apache.rocketmq.common.TopicConfig("%RETRY%" + copy, 1, 1, 6));
        await("the copy's offsets", () -> f.committed(copy) >= 2);
        assertThat(f.committed(copy)).isEqualTo(2);

        if (Broker.isRaftMq()) { // RocketMQ 5 ignores the flag
            run(new SkipAccumulationSubCommand(), ofGroup + " -f false");
            assertThat(f.committed(f.group)).isEqualTo(2);
        }
        run(new SkipAccumulationSubCommand(), ofGroup);
        assertThat(f.committed(f.group)).isEqualTo(6);
        assertThat(f.committed(copy)).isEqualTo(2);
    }

    @Test
    void aRunningGroupReceivesMessagesAgainAfterAReset() throws Exception {
        f.send("m", 2);
        DefaultMQPushConsumer consumer = f.consumer();
        List<MessageExt> received = Clients.collect(consumer);
        f.awaitCommitted(consumer, 2);

        assertThat(run(new ResetOffsetByTimeCommand(), "-g " + f.group + " -t " + f.topic + " -s 1"))
                .contains(f.broker + " 0 0", f.broker + " 1 0");

        await("the repeats", () -> received.size() >= 4);
        assertThat(bodies(received)).containsExactlyInAnyOrder("m0", "m0", "m1", "m1");
    }

    @Test
    void aBroadcastingConsumerIsToldOfAReset() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ 5 resets only the offsets that it stores");
        f.send("m", 2);
        DefaultMQPushConsumer consumer = f.consumer();
        // The client rewrites its offset file without a lock, so a periodic write could undo the reset.
        consumer.setPersistConsumerOffsetInterval(600_000);
        // The enum is in another package in each version.
        Class<?> model = consumer.getMessageModel().getDeclaringClass();
        DefaultMQPushConsumer.class
                .getMethod("setMessageModel", model)
                .invoke(consumer, model.getField("BROADCASTING").get(null));
        List<MessageExt> received = Clients.collect(consumer);
        await("the messages", () -> received.size() >= 2);
        runUntil("BROADCASTING", ConsumerConnectionSubCommand::new, "-g " + f.group);

        run(new ResetOffsetByTimeCommand(), "-g " + f.group + " -t " + f.topic + " -s 1");

        await("the repeats", () -> received.size() >= 4);
        assertThat(bodies(received)).containsExactlyInAnyOrder("m0", "m0", "m1", "m1");
    }

    @Test
    void aNativeGroupShowsItsLag() throws Exception {
        assumeTrue(Broker.isRaftMq(), "needs a native client");
        f.send("m", 2);
        Broker.shared().raftmq("consume", "--topic", f.topic, "--group", f.group, "--count", "2");
        f.send("more", 3);

        assertThat(run(new ConsumerProgressSubCommand(), "-g " + f.group))
                .contains(f.topic + " " + f.broker + " 0 3 1 2", "Diff Total: 3");
    }
}
