package io.raftmq.rocketmq.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.chaos.release.ReleaseBuild;
import io.raftmq.client.RaftMqClient;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.ClientSettings;
import io.raftmq.rocketmq.grpc.Fixture;
import io.raftmq.rocketmq.grpc.RealRocketMq;
import io.raftmq.simulation.Simulation;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.subscription.ExponentialRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.GroupRetryPolicyType;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;

/** RaftMQ or a real RocketMQ. Both are provisioned with the requests that mqadmin sends. */
public final class Site implements AutoCloseable {
    public static final int TIMEOUT_MS = 30_000;

    /** Runs the last release's jars, to show that the suites find its faults. */
    static final boolean LAST_RELEASE = Boolean.getBoolean("delivery.last-release");

    static final int QUEUES = 2;

    /** On virtual time, the default of mqadmin. */
    private static final int ADMIN_TIMEOUT_MS = Simulation.isActive() ? 5_000 : TIMEOUT_MS;

    private static final AtomicInteger NAMES = new AtomicInteger();

    private final Broker raftMq;
    private final String nameServers;
    private final RaftMqClient nativeClient;
    private final DefaultMQProducer producer = new DefaultMQProducer("producers");
    private final List<String> brokers;

    /** A declared group. A message is dead-lettered after its first attempt and that many retries, a second apart. */
    public record Group(String name, int retries) {
        String deadLetters() {
            return "%DLQ%" + name;
        }
    }

    /** @param raftMq null for a running {@link RealRocketMq} */
    public Site(Broker raftMq) throws Exception {
        this(raftMq, raftMq == null ? RealRocketMq.NAME_SERVER : raftMq.nameServers());
    }

    public Site(Broker raftMq, String nameServers) throws Exception {
        this.raftMq = raftMq;
        this.nameServers = nameServers;
        nativeClient = isRaftMq() ? RaftMqClient.connect(raftMq.bootstrap()) : null;
        ClientSettings.configure(producer, nameServers());
        producer.start();
        brokers = api().getBrokerClusterInfo(ADMIN_TIMEOUT_MS).getBrokerAddrTable().values().stream()
                .map(BrokerData::selectBrokerAddr)
                .toList();
    }

    static Broker startRaftMq(String name, int nodes) throws Exception {
        return LAST_RELEASE
                ? Broker.startRelease(ReleaseBuild.root().resolve("deploy"), name + "-release", nodes)
                : Broker.start(name, nodes, Broker.SEVERAL_LOOPS);
    }

    public static String name(String prefix) {
        return prefix + "-" + NAMES.incrementAndGet();
    }

    boolean isRaftMq() {
        return raftMq != null;
    }

    public String nameServers() {
        return nameServers;
    }

    public String grpcEndpoints() {
        return isRaftMq() ? String.join(";", raftMq.values("grpc")) : RealRocketMq.PROXY;
    }

    public List<String> httpAddresses() {
        return raftMq.values("http");
    }

    public RaftMqClient nativeClient() {
        return nativeClient;
    }

    public DefaultMQProducer classicClient() {
        return producer;
    }

    public String createTopic(String topic) throws Exception {
        askEachBroker(broker ->
                api().createTopic(broker, "TBW102", new TopicConfig(topic, QUEUES, QUEUES), ADMIN_TIMEOUT_MS));
        awaitRoute(topic);
        return topic;
    }

    void awaitRoute(String topic) throws Exception {
        Fixture.await("a route to " + topic, () -> {
            try {
                return api().getTopicRouteInfoFromNameServer(topic, ADMIN_TIMEOUT_MS) != null;
            } catch (MQClientException notYet) {
                return false;
            }
        });
    }

    void deleteTopic(String topic) throws Exception {
        askEachBroker(broker -> api().deleteTopicInBroker(broker, topic, ADMIN_TIMEOUT_MS));
    }

    public Group declare(String name, int retries) throws Exception {
        SubscriptionGroupConfig config = new SubscriptionGroupConfig();
        config.setGroupName(name);
        config.setRetryMaxTimes(retries);
        config.getGroupRetryPolicy().setType(GroupRetryPolicyType.EXPONENTIAL);
        config.getGroupRetryPolicy().setExponentialRetryPolicy(new ExponentialRetryPolicy(1_000, 1_000, 1));
        askEachBroker(broker -> api().createSubscriptionGroup(broker, config, ADMIN_TIMEOUT_MS));
        return new Group(name, retries);
    }

    void usePop(Group group, String topic) throws Exception {
        askEachBroker(broker ->
                api().setMessageRequestMode(broker, topic, group.name(), MessageRequestMode.POP, 0, ADMIN_TIMEOUT_MS));
    }

    List<String> members(Group group) throws Exception {
        return api().getConsumerIdListByGroup(brokers.get(0), group.name(), ADMIN_TIMEOUT_MS);
    }

    void rewind(Group group, String topic) throws Exception {
        askEachBroker(
                broker -> api().invokeBrokerToResetOffset(broker, topic, group.name(), 1, true, ADMIN_TIMEOUT_MS));
    }

    void send(String topic, String tag, String body) throws Exception {
        if (!Simulation.isActive()) {
            awaitProducerRoute(topic);
        }
        producer.send(new Message(topic, tag, body.getBytes(UTF_8)));
    }

    /** A first send waits only 2 x 3 s for the client's route lock, which the periodic refresh of all earlier topics also takes. */
    @SuppressWarnings("deprecation")
    private void awaitProducerRoute(String topic) throws Exception {
        var client = producer.getDefaultMQProducerImpl();
        Fixture.await("the producer's route to " + topic, () -> {
            if (client.isPublishTopicNeedUpdate(topic)) {
                client.getMqClientFactory().updateTopicRouteInfoFromNameServer(topic);
            }
            return !client.isPublishTopicNeedUpdate(topic);
        });
    }

    private interface Request {
        void send(String broker) throws Exception;
    }

    private void askEachBroker(Request request) throws Exception {
        for (String broker : brokers) {
            request.send(broker);
        }
    }

    @SuppressWarnings("deprecation")
    private MQClientAPIImpl api() {
        return producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    }

    @Override
    public void close() {
        producer.shutdown();
        if (isRaftMq()) {
            nativeClient.close();
        }
    }
}
