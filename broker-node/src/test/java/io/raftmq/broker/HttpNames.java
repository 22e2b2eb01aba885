package io.raftmq.broker;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** For the release fixtures: a node's HTTP routes, and the parameters and JSON keys of its API. */
public final class HttpNames {
    private final Set<String> names = new TreeSet<>();
    private final RestClient api;

    private HttpNames(RestClient api) {
        this.api = api;
    }

    public static Set<String> of(Path dataDirectory) throws Exception {
        try (BrokerNode node = Nodes.start(Nodes.config(1, dataDirectory, Map.of()))) {
            HttpNames found = new HttpNames(new RestClient(node.httpPort()));
            node.router().routes().forEach(route -> found.names.add("route " + route.method() + " " + route.pattern()));
            found.api.operations.forEach(found::add);
            return found.names;
        }
    }

    private void add(RestClient.Operation operation) {
        operation
                .spec()
                .path("parameters")
                .forEach(parameter -> names.add("parameter " + operation.id() + " "
                        + parameter.path("name").asText()));
        addKeys("request " + operation.id() + " ", operation.bodySchema());
        for (var response : operation.spec().path("responses").properties()) {
            String prefix = response.getKey().equals("default") ? "error" : operation.id() + " " + response.getKey();
            addKeys("response " + prefix + " ", response.getValue().at("/content/application~1json/schema"));
        }
    }

    private void addKeys(String path, JsonNode schema) {
        if (schema.has("$ref")) {
            addKeys(path, api.document.at(schema.path("$ref").asText().substring(1)));
        } else if (schema.has("anyOf")) {
            addKeys(path, schema.path("anyOf").get(0));
        } else if (schema.has("items")) {
            addKeys(path + "[]", schema.path("items"));
        } else if (schema.has("properties")) {
            schema.path("properties").properties().forEach(key -> addKeys(path + "." + key.getKey(), key.getValue()));
        } else if (schema.has("type")) {
            names.add(path + " " + schema.path("type").asText());
        }
    }
}
