package io.raftmq.rocketmq;

import java.util.EnumMap;
import java.util.Map;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.DefaultMQProducer;

/** What one of three nodes is to a client. A route names the two nodes that did not serve it. */
enum NodeRole {
    FIRST_BROKER,
    SECOND_BROKER,
    NAME_SERVER;

    private static final int MAX_PRODUCERS = 100;

    /**
     * A started producer for each role of the node, with default settings. A client picks
     * its name server at random, so this starts producers until all roles have occurred. The caller shuts them down.
     */
    static Map<NodeRole, DefaultMQProducer> producers(Broker broker, int node, String topic) throws MQClientException {
        Map<NodeRole, DefaultMQProducer> producers = new EnumMap<>(NodeRole.class);
        for (int i = 0; i < MAX_PRODUCERS; i++) {
            DefaultMQProducer producer = new DefaultMQProducer(Clients.name("producers"));
            producer.setNamesrvAddr(broker.nameServers());
            producer.setInstanceName(Clients.name("client"));
            Clients.extendTimeoutsOnRealTime(producer);
            producer.start();
            MQClientInstance client = producer.getDefaultMQProducerImpl().getMqClientFactory();
            client.updateTopicRouteInfoFromNameServer(topic);
            if (producers.putIfAbsent(of(broker, node, client), producer) != null) {
                producer.shutdown();
            }
            if (producers.size() == values().length) {
                return producers;
            }
        }
        producers.values().forEach(DefaultMQProducer::shutdown);
        throw new AssertionError("in " + MAX_PRODUCERS + " routes node " + node + " was only " + producers.keySet());
    }

    private static NodeRole of(Broker broker, int node, MQClientInstance client) {
        // The name server ports of a node end in the same digit.
        String nameServer = broker.values("namesrv").get(node - 1);
        if (String.valueOf(client.findBrokerAddressInPublish("raftmq-2"))
                .endsWith(nameServer.substring(nameServer.length() - 1))) {
            return SECOND_BROKER;
        }
        String address =
                client.findBrokerAddressInSubscribe("raftmq", node, false).getBrokerAddr();
        return address.equals(client.findBrokerAddressInPublish("raftmq")) ? FIRST_BROKER : NAME_SERVER;
    }
}
