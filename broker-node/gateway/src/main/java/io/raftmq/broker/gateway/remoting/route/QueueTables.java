package io.raftmq.broker.gateway.remoting.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Queues, and maps whose keys are queues, as RocketMQ's serializer writes them. */
public final class QueueTables {
    private static final int RESET_CONSUMER_CLIENT_OFFSET = 220;
    private static final Pattern ENTRY = Pattern.compile("(\\{[^{}]*+}):(\\{[^{}]*+})");

    private QueueTables() {}

    public static ObjectNode queue(String topic, int partition) {
        return JsonBody.object()
                .put("brokerName", Routes.BROKER)
                .put("queueId", partition)
                .put("topic", topic);
    }

    public static String entry(String topic, int partition, Object value) {
        return queue(topic, partition) + ":" + value;
    }

    /** A queue's value in a body with one such map, of flat objects; an empty object if it is missing. */
    public static JsonNode find(Command command, String topic, int partition) {
        Matcher entry = ENTRY.matcher(new String(command.body(), UTF_8));
        while (entry.find()) {
            if (entry.group(1).contains('"' + topic + '"')) {
                JsonNode queue = JsonBody.read(command.withBody(entry.group(1).getBytes(UTF_8)));
                if (queue.path("topic").asText().equals(topic)
                        && queue.path("queueId").asInt(-1) == partition) {
                    return JsonBody.read(command.withBody(entry.group(2).getBytes(UTF_8)));
                }
            }
        }
        return JsonBody.object();
    }

    /** Passes each queue and its value, of such a body. */
    public static void forEach(Command command, BiConsumer<JsonNode, JsonNode> action) {
        Matcher entry = ENTRY.matcher(new String(command.body(), UTF_8));
        while (entry.find()) {
            action.accept(
                    JsonBody.read(command.withBody(entry.group(1).getBytes(UTF_8))),
                    JsonBody.read(command.withBody(entry.group(2).getBytes(UTF_8))));
        }
    }

    /** The map has objects as keys, which is not JSON. */
    public static ObjectNode offsetTable(List<String> entries) {
        return JsonBody.object().putRawValue("offsetTable", new RawValue("{" + String.join(",", entries) + "}"));
    }

    /** The offsets of a topic's queues, by partition. */
    public static ObjectNode offsetTable(String topic, Map<Integer, Long> offsets) {
        return offsetTable(offsets.entrySet().stream()
                .map(each -> entry(topic, each.getKey(), each.getValue()))
                .toList());
    }

    /** The C++ client reads only this form. */
    private static ObjectNode offsetArray(String topic, Map<Integer, Long> offsets) {
        ObjectNode body = JsonBody.object();
        ArrayNode table = body.putArray("offsetTable");
        offsets.forEach((partition, offset) -> table.add(queue(topic, partition).put("offset", offset)));
        return body;
    }

    /** The request that makes a push consumer drop what it has prefetched, and continue at the offsets of the table. */
    public static Command reset(ClientKind kind, String group, String topic, long timeMs, Map<Integer, Long> offsets) {
        return Command.request(
                        RESET_CONSUMER_CLIENT_OFFSET,
                        Map.of("topic", topic, "group", group, "timestamp", Long.toString(timeMs), "isForce", "true"))
                .withBody(JsonBody.write(
                        kind == ClientKind.CPP ? offsetArray(topic, offsets) : offsetTable(topic, offsets)));
    }
}
