package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.meta.model.MetadataImage;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Parts that the response bodies for tools share. */
final class Bodies {
    private Bodies() {}

    static Command response(Exchange exchange, JsonNode body) {
        return exchange.request().success().withBody(JsonBody.write(body));
    }

    static CompletableFuture<Command> completed(Exchange exchange, JsonNode body) {
        return CompletableFuture.completedFuture(response(exchange, body));
    }

    static ObjectNode names(String field, Collection<String> names) {
        ObjectNode body = JsonBody.object();
        names.forEach(body.putArray(field)::add);
        return body;
    }

    static ObjectNode queue(String topic, int partition) {
        return JsonBody.object()
                .put("brokerName", Routes.BROKER)
                .put("queueId", partition)
                .put("topic", topic);
    }

    /** An entry of a map whose keys are queues. */
    static String entry(String topic, int partition, Object value) {
        return queue(topic, partition) + ":" + value;
    }

    /** RocketMQ's serializer writes such a map with objects as keys, which is not JSON. */
    static ObjectNode offsetTable(List<String> entries) {
        return JsonBody.object().putRawValue("offsetTable", new RawValue("{" + String.join(",", entries) + "}"));
    }

    static ObjectNode dataVersion(MetadataImage image) {
        return JsonBody.object().put("counter", image.index()).put("timestamp", 0);
    }
}
