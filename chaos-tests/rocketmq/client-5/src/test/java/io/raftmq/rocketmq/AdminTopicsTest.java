package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.name;
import static io.raftmq.rocketmq.Mqadmin.run;
import static io.raftmq.rocketmq.Mqadmin.runUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Properties;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.tools.command.broker.BrokerStatusSubCommand;
import org.apache.rocketmq.tools.command.broker.GetBrokerConfigCommand;
import org.apache.rocketmq.tools.command.cluster.ClusterListSubCommand;
import org.apache.rocketmq.tools.command.stats.StatsAllSubCommand;
import org.apache.rocketmq.tools.command.topic.DeleteTopicSubCommand;
import org.apache.rocketmq.tools.command.topic.TopicClusterSubCommand;
import org.apache.rocketmq.tools.command.topic.TopicListSubCommand;
import org.apache.rocketmq.tools.command.topic.TopicRouteSubCommand;
import org.apache.rocketmq.tools.command.topic.TopicStatusSubCommand;
import org.apache.rocketmq.tools.command.topic.UpdateTopicPermSubCommand;
import org.apache.rocketmq.tools.command.topic.UpdateTopicSubCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The mqadmin verbs and dashboard pages for brokers and topics. */
@Execution(ExecutionMode.CONCURRENT)
class AdminTopicsTest {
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
    void brokersReportTheirStatusAndSettings() throws Exception {
        assertThat(run(new ClusterListSubCommand(), ""))
                .contains(f.cluster + " " + f.broker + " 0 " + f.master() + " V5_5_0");
        assertThat(run(new ClusterListSubCommand(), "-m")).containsPattern(f.broker + " 0 0 \\d+ \\d+");
        assertThat(run(new BrokerStatusSubCommand(), "-c " + f.cluster))
                .contains("putTps", "getTotalTps", "msgPutTotalTodayNow");
        assertThat(run(new GetBrokerConfigCommand(), "-c " + f.cluster))
                .contains("brokerClusterName = " + f.cluster, "brokerName = " + f.broker);
    }

    @Test
    void aTopicIsCreatedGrownAndDeleted() throws Exception {
        String topic = name("managed");
        String inCluster = "-c " + f.cluster + " -t " + topic;
        assertThat(run(new UpdateTopicSubCommand(), inCluster + " -r 1 -w 1")).contains("success");
        // RocketMQ tells its name server of changes in the background, and two of them can overtake each other.
        runUntil("\"readQueueNums\":1", TopicRouteSubCommand::new, "-t " + topic);
        assertThat(run(new UpdateTopicSubCommand(), inCluster + " -r 2 -w 2 -o true"))
                .contains("success");

        runUntil("\"readQueueNums\":2", TopicRouteSubCommand::new, "-t " + topic);
        assertThat(run(new TopicListSubCommand(), "").lines()).contains(topic);
        assertThat(run(new TopicClusterSubCommand(), "-t " + topic).lines()).containsExactly(f.cluster);
        assertThat(f.admin
                        .getAllTopicConfig(f.master(), Clients.TIMEOUT_MS)
                        .getTopicConfigTable()
                        .get(topic)
                        .getWriteQueueNums())
                .isEqualTo(2);
        int readQueues = 0;
        for (var broker : f.admin.examineTopicRouteInfo(topic).getBrokerDatas()) {
            readQueues +=
                    f.admin.examineTopicConfig(broker.selectBrokerAddr(), topic).getReadQueueNums();
        }
        assertThat(readQueues).isEqualTo(2);
        assertThat(f.admin
                        .getUserTopicConfig(f.master(), false, Clients.TIMEOUT_MS)
                        .getTopicConfigTable())
                .containsKey(topic);

        assertThat(run(new DeleteTopicSubCommand(), inCluster)).contains("from NameServer success");
        assertThat(f.admin.fetchAllTopicList().getTopicList()).contains(f.topic).doesNotContain(topic);
    }

    @Test
    void queueCountsAndThePermissionAreReadBack() throws Exception {
        String inCluster = "-c " + f.cluster + " -t " + f.topic;
        assertThat(run(new UpdateTopicSubCommand(), inCluster + " -r 2 -w 1")).contains("success");
        runUntil("\"writeQueueNums\":1", TopicRouteSubCommand::new, "-t " + f.topic);
        assertThat(run(new UpdateTopicPermSubCommand(), inCluster + " -p 4")).contains("success");
        runUntil("\"perm\":4", TopicRouteSubCommand::new, "-t " + f.topic);
        assertThat(f.admin.examineTopicConfig(f.master(), f.topic).getWriteQueueNums())
                .isOne();
    }

    @Test
    void offsetsAndMessageCountsAreReportedOnce() throws Exception {
        long before = System.currentTimeMillis();
        f.send("m", 5);

        String status = runUntil(f.broker + " 0 0 3 2", TopicStatusSubCommand::new, "-t " + f.topic);
        assertThat(status.lines().filter(line -> line.startsWith(f.broker)))
                .hasSize(2)
                .anyMatch(line -> line.startsWith(f.broker + " 1 0 2 2"));
        assertThat(f.admin.examineTopicStats(f.topic).getOffsetTable().values())
                .allSatisfy(queue -> assertThat(queue.getLastUpdateTimestamp())
                        .isBetween(before - 1_000, System.currentTimeMillis() + 1_000));
        String stats = run(new StatsAllSubCommand(), "-t " + f.topic);
        // RocketMQ's counts appear only after its next periodic sample.
        assertThat(stats).contains(f.topic, Broker.isRaftMq() ? " 5 NO_CONSUMER" : "NO_CONSUMER");
    }

    @Test
    void refusalsSayWhatToDoInstead() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ carries these requests out");
        String master = f.master();
        assertThatThrownBy(() -> f.admin.createAndUpdateTopicConfig(master, new TopicConfig(f.topic, 2, 0, 6)))
                .hasMessageContaining("use perm");
        Properties change = new Properties();
        change.setProperty("fileReservedTime", "1");
        assertThatThrownBy(() -> f.admin.updateBrokerConfig(master, change))
                .isInstanceOfSatisfying(
                        MQBrokerException.class,
                        refusal -> assertThat(refusal.getResponseCode()).isEqualTo(3))
                .hasMessageContainingAll("UPDATE_BROKER_CONFIG", "raftmq topic alter");
    }
}
