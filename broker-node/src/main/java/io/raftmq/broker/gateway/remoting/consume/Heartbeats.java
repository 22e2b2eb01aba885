package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the body of a heartbeat. Lists are sorted and subscription versions left out, so that an unchanged client compares equal. */
final class Heartbeats {
    private static final int MAX_NAME = 255;

    private Heartbeats() {}

    static GatewayClient read(Command request, JsonNode body, String address, long nowMs) {
        SortedSet<String> producers = new TreeSet<>();
        body.path("producerDataSet").forEach(producer -> producers.add(name(producer, "groupName")));
        SortedMap<String, GatewayConsumer> consumers = new TreeMap<>();
        body.path("consumerDataSet")
                .forEach(consumer -> consumers.put(name(consumer, "groupName"), consumer(consumer)));
        return GatewayClient.newBuilder()
                .setId(name(body, "clientID"))
                .setAddress(address)
                .setLanguage(request.language().length() <= MAX_NAME ? request.language() : "OTHER")
                .setVersion(request.version())
                .addAllProducerGroups(producers)
                .addAllConsumers(consumers.values())
                .setChangedMs(nowMs)
                .build();
    }

    private static GatewayConsumer consumer(JsonNode consumer) {
        SortedMap<String, GatewaySubscription> subscriptions = new TreeMap<>();
        consumer.path("subscriptionDataSet")
                .forEach(data -> subscriptions.put(name(data, "topic"), subscription(data)));
        return GatewayConsumer.newBuilder()
                .setGroup(name(consumer, "groupName"))
                .setConsumeType(consumer.path("consumeType").asText("CONSUME_PASSIVELY"))
                // Other pull consumers give their subscriptions no version.
                .setLitePull(consumer.path("consumeType").asText().equals("CONSUME_ACTIVELY")
                        && consumer.path("subscriptionDataSet")
                                        .path(0)
                                        .path("subVersion")
                                        .asLong()
                                > 0)
                .setBroadcast(consumer.path("messageModel").asText().equals("BROADCASTING"))
                .setConsumeFrom(consumer.path("consumeFromWhere").asText("CONSUME_FROM_LAST_OFFSET"))
                .addAllSubscriptions(subscriptions.values())
                .build();
    }

    static GatewaySubscription subscription(JsonNode data) {
        return GatewaySubscription.newBuilder()
                .setTopic(name(data, "topic"))
                .setType(data.path("expressionType").asText(Selector.TAG))
                .setExpression(data.path("subString").asText("*"))
                .build();
    }

    static String name(JsonNode object, String field) {
        String name = object.path(field).asText("");
        if (name.isEmpty() || name.length() > MAX_NAME) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, field + " must have 1 to " + MAX_NAME + " characters");
        }
        return name;
    }
}
