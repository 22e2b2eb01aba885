package io.raftmq.broker.gateway.remoting.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes;
import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes.Gateway;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Presents the cluster as RocketMQ brokers. A queue id is a partition, and every node serves every queue, so a queue's identity
 * never changes.
 *
 * <p>A client retries a failed send only on another broker name. So a cluster has two: {@link #BROKER} with all queues, and
 * {@link #SECOND_BROKER} with the same queues for writing only, at another node's name server port. A selector then sees each
 * partition twice, and still maps a key to the same one, since {@code (hash % 2n) % n == hash % n}.
 */
public final class Routes {
    public static final String BROKER = TopicNames.BROKER;
    public static final String SECOND_BROKER = TopicNames.SECOND_BROKER;

    private static final int MASTER = 0;

    private final BrokerConfig.RocketMq settings;
    private final BrokerApi api;
    private final GatewayNodes nodes;

    public Routes(BrokerConfig.RocketMq settings, BrokerApi api, GatewayNodes nodes) {
        this.settings = settings;
        this.api = api;
        this.nodes = nodes;
    }

    /** The body of a route response. */
    public ObjectNode route(ClientConnection client, QueueCounts queues) {
        return route(client, queues, 0);
    }

    /** The route that stands in for a topic yet to be created. Producers take each broker's queue count from its read queues. */
    ObjectNode autoCreateRoute(ClientConnection client) {
        return route(client, QueueCounts.of(Topics.AUTO_CREATE_QUEUES), Topics.AUTO_CREATE_QUEUES);
    }

    /** Whether these are counts that a route or a topic's configuration shows for {@link #SECOND_BROKER}. */
    public static boolean isLayoutOfSecondBroker(QueueCounts queues) {
        return (queues.read() == 0 && queues.write() >= 0)
                || queues.equals(
                        new QueueCounts(Topics.AUTO_CREATE_QUEUES, Topics.AUTO_CREATE_QUEUES, QueueCounts.WRITABLE));
    }

    private ObjectNode route(ClientConnection client, QueueCounts queues, int secondReadQueues) {
        ObjectNode route = JsonBody.object();
        ArrayNode brokers = route.putArray("brokerDatas").addAll(brokers(client));
        route.putObject("filterServerTable");
        ArrayNode queueDatas = route.putArray("queueDatas");
        queueDatas.add(queues(BROKER, queues.permission(), queues.read(), queues.write()));
        if (brokers.size() > 1) {
            queueDatas.add(queues(
                    SECOND_BROKER, queues.permission() & QueueCounts.WRITABLE, secondReadQueues, queues.write()));
        }
        return route;
    }

    /** The brokers and their addresses. A client keeps one address table for all topics, so it depends only on the connection. */
    public List<ObjectNode> brokers(ClientConnection client) {
        Listener listener = client.listener();
        if (!sharedAddress(listener).isEmpty()) {
            return List.of(broker(BROKER, Map.of(MASTER, sharedAddress(listener))));
        }
        if (api.image().nodes().size() == 1) {
            return List.of(broker(BROKER, Map.of(MASTER, nodes.self(listener).brokerAddress())));
        }
        List<Gateway> all = nodes.all(listener);
        List<Gateway> preferred = preferred(all, client);
        Map<Integer, String> addresses = new TreeMap<>();
        addresses.put(MASTER, preferred.get(0).brokerAddress());
        all.forEach(gateway ->
                addresses.put(gateway.nodeId(), (isAdvertised(gateway) ? gateway : preferred.get(0)).brokerAddress()));
        ObjectNode main = broker(BROKER, addresses);
        return settings.secondBroker()
                ? List.of(
                        main,
                        broker(
                                SECOND_BROKER,
                                Map.of(
                                        MASTER,
                                        preferred.get(1 % preferred.size()).nameServerAddress())))
                : List.of(main);
    }

    /** The brokers for tools: each serving node once, and the same master whichever node is asked. */
    public List<ObjectNode> inventory(Listener listener) {
        Map<Integer, String> addresses = new TreeMap<>(Map.of(MASTER, masterForTools(listener)));
        if (!sharedAddress(listener).isEmpty() || api.image().nodes().size() == 1) {
            return List.of(broker(BROKER, addresses));
        }
        List<Gateway> serving = serving(listener);
        serving.stream().skip(1).forEach(gateway -> addresses.put(gateway.nodeId(), gateway.brokerAddress()));
        ObjectNode main = broker(BROKER, addresses);
        String second = serving.get(1 % serving.size()).nameServerAddress();
        return settings.secondBroker() ? List.of(main, broker(SECOND_BROKER, Map.of(MASTER, second))) : List.of(main);
    }

    /** The address with broker id 0 in {@link #inventory}. */
    public String masterForTools(Listener listener) {
        return sharedAddress(listener).isEmpty() ? serving(listener).get(0).brokerAddress() : sharedAddress(listener);
    }

    private List<Gateway> serving(Listener listener) {
        List<Gateway> serving =
                nodes.all(listener).stream().filter(this::isAdvertised).toList();
        return serving.isEmpty() ? List.of(nodes.self(listener)) : serving;
    }

    /** The broker id that a consumer should pull a partition from: its leader's, which saves forwarding. */
    public int pullFrom(long topicUid, int partition, Listener listener) {
        int leader = api.leaderOf(topicUid, partition);
        boolean listed = sharedAddress(listener).isEmpty()
                && api.image().nodes().size() > 1
                && nodes.isServing(leader, listener);
        return listed ? leader : MASTER;
    }

    /** Serving gateways, this one last: if it froze, it would block both the sends and the route requests that lead elsewhere. */
    private List<Gateway> preferred(List<Gateway> all, ClientConnection client) {
        Gateway self = nodes.self(client.listener());
        List<Gateway> order = new ArrayList<>(all);
        order.removeIf(gateway -> !isAdvertised(gateway) || gateway.nodeId() == self.nodeId());
        // Ports are often all even or all odd.
        Collections.rotate(order, client.address().hashCode() * 0x9E3779B1 >>> 16);
        if (order.isEmpty() && nodes.isOnStandby(self.nodeId())) {
            // The link between the sites may be down, and the client may still reach the active one.
            all.stream().filter(gateway -> !nodes.isOnStandby(gateway.nodeId())).forEach(order::add);
        }
        if (isAdvertised(self) || order.isEmpty()) {
            order.add(self);
        }
        return order;
    }

    private boolean isAdvertised(Gateway gateway) {
        return gateway.serving() && !nodes.isOnStandby(gateway.nodeId());
    }

    /** Only the default listener has one. */
    private String sharedAddress(Listener listener) {
        return listener.isDefault() ? settings.sharedAddress() : "";
    }

    private ObjectNode broker(String name, Map<Integer, String> addresses) {
        ObjectNode broker = JsonBody.object();
        ObjectNode byId = broker.putObject("brokerAddrs");
        addresses.forEach((id, address) -> byId.put(id.toString(), address));
        return broker.put("brokerName", name)
                .put("cluster", settings.clusterName())
                .put("enableActingMaster", false);
    }

    private static ObjectNode queues(String broker, int permission, int read, int write) {
        return JsonBody.object()
                .put("brokerName", broker)
                .put("perm", permission)
                .put("readQueueNums", read)
                .put("topicSysFlag", 0)
                .put("writeQueueNums", write);
    }
}
