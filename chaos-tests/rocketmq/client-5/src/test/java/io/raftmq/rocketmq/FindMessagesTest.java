package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static io.raftmq.rocketmq.Mqadmin.run;
import static io.raftmq.rocketmq.Mqadmin.runUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.tools.command.message.ConsumeMessageCommand;
import org.apache.rocketmq.tools.command.message.PrintMessageSubCommand;
import org.apache.rocketmq.tools.command.message.QueryMsgByIdSubCommand;
import org.apache.rocketmq.tools.command.message.QueryMsgByKeySubCommand;
import org.apache.rocketmq.tools.command.message.QueryMsgByOffsetSubCommand;
import org.apache.rocketmq.tools.command.message.QueryMsgByUniqueKeySubCommand;
import org.apache.rocketmq.tools.command.message.QueryMsgTraceByIdSubCommand;
import org.apache.rocketmq.tools.command.message.SendMessageCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Message queries, by the clients' own calls and by mqadmin. */
@Execution(ExecutionMode.CONCURRENT)
class FindMessagesTest {
    private ToolsFixture f;

    @BeforeEach
    void createTopic() throws Exception {
        f = new ToolsFixture();
    }

    @AfterEach
    void shutDown() {
        f.close();
    }

    private List<MessageExt> byKey(String key, int max, long from, long to) throws Exception {
        try {
            return f.admin.queryMessage(f.topic, key, max, from, to).getMessageList();
        } catch (MQClientException none) {
            return List.of();
        }
    }

    @Test
    void messagesAreFoundOnceByKeyWithinATimeRange() throws Exception {
        f.send("m", 6);
        await("the index", () -> byKey("all", 32, 0, Long.MAX_VALUE).size() >= 6);

        List<MessageExt> all = byKey("all", 32, 0, Long.MAX_VALUE);
        assertThat(bodies(all)).containsExactlyInAnyOrder("m0", "m1", "m2", "m3", "m4", "m5");
        assertThat(bodies(byKey("m3", 32, 0, Long.MAX_VALUE))).containsExactly("m3");
        assertThat(byKey("all", 2, 0, Long.MAX_VALUE)).hasSize(2);
        assertThat(byKey("other", 32, 0, Long.MAX_VALUE)).isEmpty();
        long stored = all.get(0).getStoreTimestamp();
        assertThat(byKey("all", 32, 0, stored - 60_000)).isEmpty();
        assertThat(byKey("all", 32, stored + 600_000, Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void mqadminFindsAMessageByEachOfItsIds() throws Exception {
        SendResult sent = f.send("m", 4).get(3);
        String inTopic = "-t " + f.topic;
        String[] shown = {"Topic: " + f.topic, "Keys: [m3 all]", "Queue ID: 1", "Queue Offset: 1"};

        runUntil(sent.getMsgId() + " 1 1", QueryMsgByKeySubCommand::new, inTopic + " -k m3");
        assertThat(run(new QueryMsgByUniqueKeySubCommand(), inTopic + " -i " + sent.getMsgId()))
                .contains(shown);
        boolean takesTopic = new QueryMsgByIdSubCommand()
                .buildCommandlineOptions(new org.apache.commons.cli.Options())
                .hasOption("t");
        assertThat(run(new QueryMsgByIdSubCommand(), "-i " + sent.getOffsetMsgId() + (takesTopic ? " " + inTopic : "")))
                .contains(shown);
        assertThat(run(new QueryMsgByOffsetSubCommand(), inTopic + " -b " + f.broker + " -i 1 -o 1"))
                .contains(shown);
    }

    @Test
    void mqadminSendsAndPrintsMessages() throws Exception {
        assertThat(run(new SendMessageCommand(), "-t " + f.topic + " -p hello -b " + f.broker + " -i 1"))
                .contains("SEND_OK");

        assertThat(runUntil("BODY: hello", PrintMessageSubCommand::new, "-t " + f.topic))
                .containsOnlyOnce("BODY: hello");
        assertThat(run(new ConsumeMessageCommand(), "-t " + f.topic)).containsOnlyOnce("BODY: hello");
    }

    @Test
    void aTraceIsFoundByTheMessageId() throws Exception {
        // The fixture's topic serves as the trace topic.
        DefaultMQProducer traced =
                f.clients.add(new DefaultMQProducer(name("traced"), true, f.topic), DefaultMQProducer::shutdown);
        traced.start();
        SendResult sent = traced.send(message(name("orders"), "paid", "traced"));

        runUntil(
                "Pub " + traced.getProducerGroup(),
                QueryMsgTraceByIdSubCommand::new,
                "-t " + f.topic + " -i " + sent.getMsgId());
    }

    @Test
    void aTimedMessageIsFoundByItsOffsetIdBeforeItIsDue() throws Exception {
        Message timed = message(f.topic, "paid", "later");
        timed.setDelayTimeLevel(18);
        SendResult sent = f.send(timed, 0);

        MessageExt found = f.admin.viewMessage(f.topic, sent.getOffsetMsgId());

        assertThat(bodies(List.of(found))).containsExactly("later");
        // RocketMQ shows the internal topic in which it waits.
        assertThat(found.getTopic()).isEqualTo(Broker.isRaftMq() ? f.topic : "SCHEDULE_TOPIC_XXXX");
    }

    @Test
    void aNativeMessageIsFoundByTheIdThatConsumersSee(@TempDir Path dir) throws Exception {
        assumeTrue(Broker.isRaftMq(), "needs a native client");
        Path lines = Files.writeString(dir.resolve("lines"), "native\n");
        Broker.shared().raftmq("produce", "--topic", f.topic, "--tag", "paid", "--file", lines.toString());
        List<MessageExt> received = Clients.collect(f.consumer());
        await("the message", () -> !received.isEmpty());

        assertThat(bodies(List.of(f.admin.viewMessage(f.topic, received.get(0).getMsgId()))))
                .containsExactly("native");
    }
}
