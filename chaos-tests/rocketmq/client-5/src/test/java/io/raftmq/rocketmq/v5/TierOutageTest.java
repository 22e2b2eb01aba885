package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.TestTopic;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.impl.MQAdminImpl;
import org.apache.rocketmq.common.message.MessageClientExt;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Classic clients while the directory that holds a topic's history is not mounted. */
@SuppressWarnings("deprecation")
class TierOutageTest {
    @Test
    void readersWaitAndASendBackIsStillRetried(@TempDir Path dir) throws Exception {
        assumeTrue(Broker.isRaftMq());
        Path store = Files.createDirectory(dir.resolve("store"));
        try (Broker broker = Broker.start(
                        "tier-outage", 3, "tier.store=" + store, "retention.check=100ms", "rocketmq.delay-levels=1s");
                Clients clients = new Clients(broker)) {
            TestTopic topic = TestTopic.create(clients, 1);
            MQAdminImpl admin = topic.producer()
                    .getDefaultMQProducerImpl()
                    .getMqClientFactory()
                    .getMQAdminImpl();
            DefaultMQPushConsumer tail = clients.pushConsumer(Clients.name("tail"), topic.name(), "*");
            List<MessageExt> atTail = Clients.collect(tail);
            await("the first message", () -> !atTail.isEmpty());
            topic.awaitConsumed(tail);
            MessageClientExt seed = (MessageClientExt) atTail.get(0);
            String offsetId = seed.getOffsetMsgId();

            long applied = 0;
            for (String node : broker.values("http")) {
                applied = Math.max(applied, status(node, topic, "applied"));
            }
            long seedIndex = applied;
            broker.raftmq("topic", "alter", topic.name(), "--local-retention", "1ms");
            for (String node : broker.values("http")) {
                await("the local log is cut at " + node, () -> status(node, topic, "first_index") > seedIndex);
            }
            Files.move(store, dir.resolve("unmounted"));

            List<MessageExt> fromStart = Clients.collect(clients.pushConsumer(Clients.name("late"), topic.name(), "*"));
            DefaultMQPullConsumer puller =
                    clients.add(new DefaultMQPullConsumer(Clients.name("pull")), DefaultMQPullConsumer::shutdown);
            puller.start();
            PullResult empty = puller.pull(topic.first(), "*", admin.searchOffset(topic.first(), 0), 32);
            assertThat(empty.getPullStatus()).isEqualTo(PullStatus.NO_MATCHED_MSG);
            assertThat(empty.getNextBeginOffset()).isZero();
            assertThatThrownBy(() -> admin.viewMessage(topic.name(), offsetId)).hasMessageContaining("BUSY");

            // The client sends its own copy, which also creates the retry topic.
            Clients.extendTimeoutsOnRealTime(
                    tail.getDefaultMQPushConsumerImpl().getmQClientFactory().getDefaultMQProducer());
            tail.sendMessageBack(seed, 0);
            topic.send("paid", "new");
            await("the retry", () -> atTail.stream().anyMatch(message -> message.getReconsumeTimes() == 1));
            await("the new message", () -> bodies(atTail).contains("new"));
            assertThat(fromStart).isEmpty();

            Files.move(dir.resolve("unmounted"), store);
            await("the history", () -> bodies(fromStart).containsAll(List.of("seed", "new")));
            assertThat(fromStart).extracting(MessageExt::getReconsumeTimes).containsOnly(0);
            assertThat(admin.viewMessage(topic.name(), offsetId).getBody()).isEqualTo(seed.getBody());
            assertThat(admin.queryMessageByUniqKey(topic.name(), seed.getMsgId())
                            .getBody())
                    .isEqualTo(seed.getBody());
        }
    }

    private static long status(String node, TestTopic topic, String key) throws IOException {
        try (InputStream json = URI.create("http://" + node + "/status").toURL().openStream()) {
            Matcher value = Pattern.compile('"' + topic.name() + "\"[^}]*\"" + key + "\":(\\d+)")
                    .matcher(new String(json.readAllBytes(), UTF_8));
            assertThat(value.find()).as(key).isTrue();
            return Long.parseLong(value.group(1));
        }
    }
}
