package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the body of a heartbeat. Lists are sorted and subscription versions left out, so that an unchanged client compares equal. */
public final class Heartbeats {
    private static final int MAX_NAME = 255;

    // The constants of three enums, in the order of their numbers.
    private static final List<String> TYPES = List.of("CONSUME_ACTIVELY", "CONSUME_PASSIVELY", "CONSUME_POP");
    private static final List<String> MODELS = List.of("BROADCASTING", "CLUSTERING");
    private static final List<String> STARTS = List.of(
            "CONSUME_FROM_LAST_OFFSET",
            "CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST",
            "CONSUME_FROM_MIN_OFFSET",
            "CONSUME_FROM_MAX_OFFSET",
            "CONSUME_FROM_FIRST_OFFSET",
            "CONSUME_FROM_TIMESTAMP");

    private Heartbeats() {}

    static GatewayClient read(Command request, JsonNode body, String address, long nowMs) {
        SortedSet<String> producers = new TreeSet<>();
        body.path("producerDataSet").forEach(producer -> producers.add(name(producer, "groupName")));
        SortedMap<String, GatewayConsumer> consumers = new TreeMap<>();
        body.path("consumerDataSet")
                .forEach(consumer ->
                        consumers.put(name(consumer, "groupName"), consumer(consumer, ClientKind.of(request))));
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

    private static GatewayConsumer consumer(JsonNode consumer, ClientKind kind) {
        String type = constant(consumer, "consumeType", TYPES, "CONSUME_PASSIVELY");
        SortedMap<String, GatewaySubscription> subscriptions = new TreeMap<>();
        consumer.path("subscriptionDataSet")
                .forEach(data -> subscriptions.put(name(data, "topic"), subscription(data)));
        return GatewayConsumer.newBuilder()
                .setGroup(name(consumer, "groupName"))
                .setConsumeType(type)
                // Other pull consumers give their subscriptions no version, except in C++, which has no lite one.
                .setLitePull(type.equals("CONSUME_ACTIVELY")
                        && kind != ClientKind.CPP
                        && consumer.path("subscriptionDataSet")
                                        .path(0)
                                        .path("subVersion")
                                        .asLong()
                                > 0)
                .setBroadcast(
                        constant(consumer, "messageModel", MODELS, "CLUSTERING").equals("BROADCASTING"))
                .setConsumeFrom(constant(consumer, "consumeFromWhere", STARTS, "CONSUME_FROM_LAST_OFFSET"))
                .addAllSubscriptions(subscriptions.values())
                .build();
    }

    /** As RocketMQ does, this takes a constant's name in any case, or its number, which the C++ client sends. */
    private static String constant(JsonNode consumer, String field, List<String> names, String fallback) {
        JsonNode value = consumer.path(field);
        String text = value.asText(fallback);
        for (int i = 0; i < names.size(); i++) {
            if (text.equalsIgnoreCase(names.get(i)) || text.equals(Integer.toString(i))) {
                return names.get(i);
            }
        }
        if (value.isNumber()) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER,
                    field + " must be a name, or a number from 0 to " + (names.size() - 1));
        }
        return text;
    }

    public static GatewaySubscription subscription(JsonNode data) {
        return GatewaySubscription.newBuilder()
                .setTopic(name(data, "topic"))
                .setType(data.path("expressionType").asText(Selector.TAG))
                .setExpression(data.path("subString").asText("*"))
                .build();
    }

    public static String name(JsonNode object, String field) {
        String name = object.path(field).asText("");
        if (name.isEmpty() || name.length() > MAX_NAME) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, field + " must have 1 to " + MAX_NAME + " characters");
        }
        return name;
    }
}
