package io.raftmq.broker.gateway.remoting.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import java.util.List;
import java.util.Map;

/** Queues, and maps whose keys are queues, as RocketMQ's serializer writes them. */
public final class QueueTables {
    private static final int RESET_CONSUMER_CLIENT_OFFSET = 220;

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

    /** The map has objects as keys, which is not JSON. */
    public static ObjectNode offsetTable(List<String> entries) {
        return JsonBody.object().putRawValue("offsetTable", new RawValue("{" + String.join(",", entries) + "}"));
    }

    /** The request that makes a push consumer drop what it has prefetched, and continue at the offsets of the table. */
    public static Command reset(String group, String topic, long timeMs, byte[] offsetTable) {
        return Command.request(
                        RESET_CONSUMER_CLIENT_OFFSET,
                        Map.of("topic", topic, "group", group, "timestamp", Long.toString(timeMs), "isForce", "true"))
                .withBody(offsetTable);
    }
}
