package io.raftmq.broker.web.rest;

import io.raftmq.client.cli.support.Json;
import io.raftmq.client.wire.Build;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Builds the OpenAPI 3.1 document from the operations' declarations. */
final class OpenApi {

    private static final String JSON = "application/json";

    private OpenApi() {}

    static Object of(List<Operation> operations) {
        Map<String, Map<String, Object>> paths = new TreeMap<>();
        for (Operation operation : operations) {
            paths.computeIfAbsent(RestApi.PREFIX + operation.path(), path -> new LinkedHashMap<>())
                    .put(operation.method().toLowerCase(Locale.ROOT), operation(operation));
        }
        Map<String, Object> schemas = new TreeMap<>();
        Schemas.NAMED.forEach((name, keys) -> schemas.put(name, Schemas.response(keys)));
        schemas.put("NewMessage", closed(SendRoutes.MESSAGE));
        return Json.map(
                "openapi", "3.1.0",
                "info", Json.map("title", "RaftMQ HTTP API", "version", Build.CURRENT.version()),
                "security", List.of(Json.map("basic", List.of()), Json.map()),
                "paths", paths,
                "components",
                        Json.map(
                                "schemas",
                                schemas,
                                "securitySchemes",
                                Json.map("basic", Json.map("type", "http", "scheme", "basic"))));
    }

    private static Object operation(Operation operation) {
        Object described = Json.map(
                "operationId", operation.name(),
                "summary", operation.summary(),
                "tags", List.of(operation.path().split("/", -1)[1]),
                "parameters", parameters(operation),
                "responses", responses(operation));
        if (operation.hasRawBody()) {
            return Output.plus(described, "requestBody", Json.map("content", bytes()));
        } else if (!operation.hasJsonBody() || operation.parameters().isEmpty()) {
            return described;
        }
        boolean required = operation.parameters().stream().anyMatch(Field::required);
        return Output.plus(
                described,
                "requestBody",
                Json.map("required", required, "content", json(closed(operation.parameters()))));
    }

    private static List<Object> parameters(Operation operation) {
        List<Object> parameters = new ArrayList<>();
        for (String segment : operation.path().split("/", -1)) {
            if (segment.startsWith("{")) {
                String name = segment.substring(1, segment.length() - 1);
                String type = name.equals("node") || name.equals("partition") ? "int" : "text";
                parameters.add(Json.map("name", name, "in", "path", "required", true, "schema", Schemas.type(type)));
            }
        }
        if (!operation.hasJsonBody()) {
            for (Field field : operation.parameters()) {
                parameters.add(Json.map(
                        "name",
                        field.name(),
                        "in",
                        "query",
                        "required",
                        field.required(),
                        "description",
                        field.description(),
                        "schema",
                        Schemas.type(field.type())));
            }
        }
        return parameters;
    }

    private static Object responses(Operation operation) {
        Object content =
                operation.response().equals(Operation.BYTES) ? bytes() : json(Schemas.response(operation.response()));
        Map<String, Object> responses = new LinkedHashMap<>();
        for (int status : operation.statuses()) {
            responses.put(
                    Integer.toString(status),
                    Json.map("description", status == 207 ? "Partial success" : "Success", "content", content));
        }
        responses.put("default", Json.map("description", "Failure", "content", json(Schemas.type("Error"))));
        return responses;
    }

    /** Requests may have no other keys. Responses may gain keys in later releases. */
    private static Object closed(List<Field> fields) {
        return Output.plus(Schemas.object(fields), "additionalProperties", false);
    }

    private static Object json(Object schema) {
        return Json.map(JSON, Json.map("schema", schema));
    }

    private static Object bytes() {
        return Json.map("application/octet-stream", Json.map());
    }
}
