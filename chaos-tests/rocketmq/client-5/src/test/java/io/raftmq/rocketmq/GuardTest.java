package io.raftmq.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocketMQ's clients against a cluster that requires signatures and TLS. RaftMQ only: users and grants are its own. */
class GuardTest {
    private static final String SECRET = "geheim-schlüssel";
    private static Broker broker;

    private final Clients clients = new Clients(broker);

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        assumeTrue(Broker.isRaftMq());
        broker = GuardedBroker.start("guard", 3, dir);
        String secret = Files.writeString(dir.resolve("secret"), SECRET + "\n").toString();
        broker.raftmq("user", "create", "root", "--administrator", "--signing-secret-file", secret);
        assertThat(broker.raftmq(
                        "user",
                        "create",
                        "shop",
                        "--send=shop*",
                        "--receive=shop*",
                        "--group=shop*",
                        "--signing-secret-file",
                        secret))
                .contains("SIGNING SECRET", "yes")
                .doesNotContain("geheim");
    }

    @AfterEach
    void shutDownClients() {
        clients.close();
    }

    @AfterAll
    static void stop() throws Exception {
        if (broker != null) {
            broker.close();
            assertThat(broker.logs()).doesNotContain("geheim", "internal error");
        }
    }

    private static RPCHook hook(String user, String secret) {
        return new AclClientRPCHook(new SessionCredentials(user, secret));
    }

    private DefaultMQProducer producer(RPCHook hook) throws Exception {
        DefaultMQProducer producer =
                clients.add(new DefaultMQProducer(Clients.name("producers"), hook), DefaultMQProducer::shutdown);
        producer.setUseTLS(true);
        producer.start();
        return producer;
    }

    private DefaultMQAdminExt admin(String user) throws Exception {
        DefaultMQAdminExt admin =
                clients.add(new DefaultMQAdminExt(hook(user, SECRET), Clients.TIMEOUT_MS), DefaultMQAdminExt::shutdown);
        admin.setUseTLS(true);
        admin.start();
        return admin;
    }

    /** One request on a new connection to the name server port, as "CODE remark". */
    private static String ask(boolean tls, RPCHook hook, int code, SerializeType form) throws Exception {
        NettyClientConfig config = new NettyClientConfig();
        config.setUseTLS(tls);
        config.setConnectTimeoutMillis(Clients.TIMEOUT_MS);
        NettyRemotingClient client = new NettyRemotingClient(config);
        if (hook != null) {
            client.registerRPCHook(hook);
        }
        client.start();
        try {
            RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
            request.addExtField("topic", "DefaultCluster");
            request.setSerializeTypeCurrentRPC(form);
            RemotingCommand response =
                    client.invokeSync(broker.values("namesrv").get(0), request, Clients.TIMEOUT_MS);
            return response.getCode() + " " + response.getRemark();
        } finally {
            client.shutdown();
        }
    }

    @Test
    void aSignedClientSendsConsumesAndQueriesOverTls() throws Exception {
        String topic = Clients.name("shop");
        DefaultMQProducer producer = producer(hook("shop", SECRET));
        byte[] large = new byte[1 << 20];
        new Random(1).nextBytes(large);
        producer.send(new Message(topic, large));
        SendResult keyed = producer.send(new Message(topic, "größe", "key-1", new byte[] {1}));
        producer.send(List.of(Clients.message(topic, "a", "one"), Clients.message(topic, "b", "two")));

        DefaultMQPushConsumer consumer = clients.add(
                new DefaultMQPushConsumer(
                        Clients.name("shop"), hook("shop", SECRET), new AllocateMessageQueueAveragely()),
                DefaultMQPushConsumer::shutdown);
        consumer.setUseTLS(true);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        List<MessageExt> received = Clients.collect(consumer);
        Clients.await("all messages", () -> received.size() >= 4);
        assertThat(received).extracting(MessageExt::getBody).contains(large);

        DefaultMQAdminExt admin = admin("shop");
        assertThat(admin.queryMessage(topic, "key-1", 8, 0, Long.MAX_VALUE).getMessageList())
                .hasSize(1);
        assertThat(admin.viewMessage(topic, keyed.getMsgId()).getTags()).isEqualTo("größe");
    }

    @Test
    void aUserIsRefusedWhatItWasNotGranted() throws Exception {
        String topic = Clients.name("payroll");
        producer(hook("root", SECRET)).send(Clients.message(topic, "a", "salary"));
        assertThatThrownBy(() -> producer(hook("shop", SECRET)).send(Clients.message(topic, "a", "raise")))
                .hasStackTraceContaining("CODE: 16")
                .hasStackTraceContaining("user shop may not send to topic");
        assertThat(admin("root").fetchAllTopicList().getTopicList()).contains(topic);
        assertThat(admin("shop").fetchAllTopicList().getTopicList()).doesNotContain(topic);
    }

    @Test
    void aPushConsumerContinuesBehindRetriesThatItMayNotRead() throws Exception {
        String own = Clients.name("shop");
        String former = Clients.name("payroll");
        String group = Clients.name("shop");
        DefaultMQProducer producer = producer(hook("root", SECRET));
        producer.send(Clients.message(own, "a", "order"));
        MessageQueue queue =
                producer.send(Clients.message(former, "a", "salary")).getMessageQueue();
        DefaultMQAdminExt admin = admin("root");
        String address = admin.examineBrokerClusterInfo()
                .getBrokerAddrTable()
                .get("raftmq")
                .selectBrokerAddr();
        admin.updateConsumeOffset(address, group, new MessageQueue(former, "raftmq", queue.getQueueId()), 1);
        Clients.await(
                "the group's registration", () -> broker.raftmq("group", "list").contains(group));
        for (String origin : List.of(former, own, former, former, own)) {
            Message retry = Clients.message("%RETRY%" + group, "retry", origin);
            retry.getProperties().put("RETRY_TOPIC", origin);
            producer.send(retry);
        }

        DefaultMQPushConsumer consumer = clients.add(
                new DefaultMQPushConsumer(group, hook("shop", SECRET), new AllocateMessageQueueAveragely()),
                DefaultMQPushConsumer::shutdown);
        consumer.setUseTLS(true);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(own, "*");
        List<MessageExt> received = Clients.collect(consumer);
        Thread.sleep(120_000); // withheld retries wait this long for a permitted member
        Clients.await("the last retry", () -> received.stream().anyMatch(message -> message.getQueueOffset() == 4));

        assertThat(received).extracting(MessageExt::getTopic).containsOnly(own);
        assertThat(received).extracting(MessageExt::getQueueOffset).contains(1L, 4L);
        assertThat(broker.raftmq("dlq", "list", group).lines())
                .filteredOn(line -> line.contains("%RETRY%"))
                .hasSize(3);
    }

    @Test
    void refusalsSayWhatIsMissing() throws Exception {
        RPCHook withToken = new AclClientRPCHook(new SessionCredentials("shop", SECRET, "a token"));
        assertThat(ask(true, withToken, 105, SerializeType.ROCKETMQ)).startsWith("0 ");
        assertThat(ask(true, withToken, 9_999, SerializeType.JSON)).startsWith("3 ");
        assertThat(ask(true, null, 105, SerializeType.JSON)).startsWith("16 this cluster requires signed requests");
        assertThat(ask(true, hook("shop", "a wrong secret"), 105, SerializeType.JSON))
                .startsWith("16 wrong access key or signature");
        assertThat(ask(false, withToken, 105, SerializeType.JSON)).startsWith("16 this node accepts only TLS");
        Clients.await(
                "both are logged",
                () -> broker.logs().contains("accepts only TLS")
                        && broker.logs().contains("login as shop"));
    }
}
