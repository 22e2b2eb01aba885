package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.meta.model.MetadataImage;
import java.util.Collection;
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

    static ObjectNode dataVersion(MetadataImage image) {
        return JsonBody.object().put("counter", image.index()).put("timestamp", 0);
    }
}
