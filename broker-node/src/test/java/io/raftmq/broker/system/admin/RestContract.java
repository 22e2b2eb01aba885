package io.raftmq.broker.system.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.RestClient.Operation;
import io.raftmq.broker.fixture.RestClient.Reply;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The checks of {@link RestApiTest} that run against every operation in the OpenAPI document. */
final class RestContract {

    /** GETs that show message contents or need an administrator. An observer may use every other GET, and nothing else. */
    private static final Set<String> HIDDEN_FROM_OBSERVERS = Set.of(
            "queryMessages",
            "searchMessages",
            "auditTopic",
            "getMessageAt",
            "getMessage",
            "getMessageBody",
            "traceMessage",
            "listDeadLetters",
            "getDeadLetter",
            "getClaim",
            "getConfig",
            "listUsers",
            "describeUser",
            "listAuditLog");

    private static final Set<String> FOR_SENDERS =
            Set.of("send", "sendRaw", "sendBatch", "cancelTimer", "cancelTimers");

    private final RestClient api;
    private final Map<String, String> samples;
    private final String heldId;

    /** The topic "guarded" has a message with that id and receipt, which the group "guards" has received. "sessions" is a lite group. */
    RestContract(RestClient api, String id, String heldId, String receipt) {
        this.api = api;
        this.heldId = heldId;
        samples = new HashMap<>(Map.of(
                "topic",
                "guarded",
                "group",
                "guards",
                "node",
                "1",
                "partition",
                "0",
                "offset",
                "0",
                "user",
                "watcher",
                "kind",
                "topic",
                "name",
                "fresh",
                "key",
                "k",
                "id",
                id));
        samples.putAll(Map.of(
                "receipt",
                receipt,
                "password",
                "long enough password",
                "site",
                "b",
                "decision",
                "COMMIT",
                "at",
                Instant.now().toString()));
    }

    void checkPermissions() throws Exception {
        for (Operation operation : api.operations) {
            String id = operation.id();
            assertThat(call(null, operation, Map.of()).status())
                    .as("anonymous %s", id)
                    .isEqualTo(401);
            Reply observer = call("watcher", operation, Map.of());
            boolean visible = operation.method().equals("GET") && !HIDDEN_FROM_OBSERVERS.contains(id);
            assertThat(observer.status()).as("observer %s: %s", id, observer).isEqualTo(visible ? 200 : 403);
            Reply sender = call("sender", operation, Map.of());
            assertThat(sender.status()).as("sender %s: %s", id, sender).isEqualTo(FOR_SENDERS.contains(id) ? 200 : 403);
        }
    }

    /** Each documented parameter is known and checked, and any other is refused. No request here may take effect. */
    void checkParameters() throws Exception {
        for (Operation operation : api.operations) {
            Set<String> names = new TreeSet<>();
            operation.bodySchema().path("properties").fieldNames().forEachRemaining(names::add);
            query(operation)
                    .forEach(parameter -> names.add(parameter.path("name").asText()));
            String refusal = call("boss", operation, Map.of("bogus", "1")).text("/error/message");
            assertThat(refusal).as(operation.id()).startsWith("parameter 'bogus' is unknown; expected: ");
            assertThat(refusal.replaceFirst(".*expected: ", "").split(", ", -1))
                    .as(operation.id())
                    .containsExactlyInAnyOrderElementsOf(names.isEmpty() ? Set.of("none") : names);
            for (String name : names) {
                Object bad = !operation.bodySchema().isMissingNode() ? 1.5 : name.equals("after") ? "!" : "";
                Reply reply = call("boss", operation, Map.of(name, bad));
                assertThat(reply.toString())
                        .as("%s %s", operation.id(), name)
                        .startsWith("400")
                        .contains("parameter '" + name + "'");
            }
        }
    }

    private static List<JsonNode> query(Operation operation) {
        return operation
                .spec()
                .path("parameters")
                .valueStream()
                .filter(each -> each.path("in").asText().equals("query"))
                .toList();
    }

    private Reply call(String user, Operation operation, Map<String, Object> more) throws Exception {
        Map<String, Object> values = validParameters(operation);
        values.putAll(more);
        String path = Pattern.compile("\\{(\\w+)}")
                .matcher(operation.pattern())
                .replaceAll(name ->
                        operation.pattern().matches("/(timers|transactions)/.*") ? heldId : samples.get(name.group(1)));
        String line = operation.method() + " "
                + (operation.id().endsWith("LiteTopic") ? path.replace("guards", "sessions") : path);
        if (Set.of("GET", "DELETE").contains(operation.method())
                || operation.id().equals("sendRaw")) {
            return api.call(
                    user,
                    line + "?"
                            + values.entrySet().stream().map(Object::toString).collect(Collectors.joining("&")),
                    "");
        }
        return api.call(
                user,
                line,
                "application/json",
                RestClient.JSON.writeValueAsString(values).getBytes(UTF_8));
    }

    private Map<String, Object> validParameters(Operation operation) {
        Map<String, Object> values = new LinkedHashMap<>();
        operation.bodySchema().path("required").forEach(name -> values.put(name.asText(), samples.get(name.asText())));
        query(operation).stream()
                .filter(each -> each.path("required").asBoolean())
                .map(each -> each.path("name").asText())
                .forEach(name -> values.put(name, samples.get(name)));
        values.putAll(
                switch (operation.id()) {
                    case "send" -> Map.of("body", "x");
                    case "sendBatch" -> Map.of("messages", List.of(Map.of("body", "x")));
                    case "receive", "searchMessages" -> Map.of("topic", "guarded");
                    case "ack" -> Map.of("receipts", List.of(samples.get("receipt")));
                    case "claimStore" -> Map.of("store", "/mnt/tier");
                    case "trimTopic" -> Map.of("before", "latest");
                    case "resetOffset", "resetLiteTopic" -> Map.of("to", "earliest");
                    case "movePartition" -> Map.of("to", List.of(1));
                    case "transferLeader" -> Map.of("to", 1);
                    case "resendDeadLetters", "deleteDeadLetters" -> Map.of("all", true);
                    default -> Map.<String, Object>of();
                });
        return values;
    }
}
