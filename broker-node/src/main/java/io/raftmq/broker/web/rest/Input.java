package io.raftmq.broker.web.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.raftmq.broker.web.AdminParams;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.Admin;
import io.raftmq.client.MessageId;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.ops.Position;
import io.raftmq.client.settings.SettingRow;
import io.raftmq.client.wire.text.Durations;
import io.raftmq.client.wire.text.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request's checked parameters. Getters return null for an absent one, and refuse a bad value by its name. */
final class Input {

    /** Elsewhere an empty value is refused: it is usually an unset shell variable, and would widen a selection. */
    private static final Set<String> MAY_BE_EMPTY = Set.of("after", "body", "bodyBase64", "note");

    private final WebRequest request;
    private final List<Field> fields;
    private final Params params;
    private final JsonNode json;

    private Input(WebRequest request, List<Field> fields, Params params, JsonNode json) {
        this.request = request;
        this.fields = fields;
        this.params = params;
        this.json = json;
        for (String name : params.names()) {
            Field field = fields.stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> invalid(
                            name,
                            "is unknown; expected: "
                                    + (fields.isEmpty()
                                            ? "none"
                                            : fields.stream().map(Field::name).collect(Collectors.joining(", ")))));
            JsonNode value = json.path(name);
            if (!value.isMissingNode()) {
                field.check(value);
            }
            int given = value.isArray() ? value.size() : value.isNull() ? 0 : 1;
            if (params.all(name).size() < given && !MAY_BE_EMPTY.contains(name)) {
                throw invalid(name, "must not be empty");
            }
        }
        for (Field field : fields) {
            if (field.required() && params.all(field.name()).isEmpty()) {
                throw invalid(field.name(), "is required");
            }
        }
    }

    static Input of(WebRequest request, Operation operation) {
        if (operation.hasJsonBody()) {
            refuseAll(request.query(), "is in the query; this route takes its parameters as a JSON body");
            return of(request, operation.parameters(), request.json());
        }
        if (!operation.hasRawBody()) {
            refuseAll(Params.of(request.json()), "is in the body; this route takes its parameters in the query");
        }
        return new Input(request, operation.parameters(), request.query(), MissingNode.getInstance());
    }

    static Input of(WebRequest request, List<Field> fields, JsonNode object) {
        return new Input(request, fields, Params.of(object), object);
    }

    private static void refuseAll(Params misplaced, String problem) {
        if (!misplaced.names().isEmpty()) {
            throw invalid(misplaced.names().iterator().next(), problem);
        }
    }

    static HttpError invalid(String name, String problem) {
        return HttpError.badRequest("parameter '" + name + "' " + problem);
    }

    WebRequest request() {
        return request;
    }

    Admin admin() {
        return request.admin();
    }

    AdminParams values() {
        return new AdminParams(params, this::declared, SettingRow::name);
    }

    /** Also looks at the messages of a batch, which must have been checked. */
    Optional<String> monthWarning() {
        Stream<Params> timed = json.path("messages")
                .valueStream()
                .filter(message -> message.has("ttl") || message.has("delay"))
                .map(Params::of);
        return Stream.concat(Stream.of(params), timed)
                .flatMap(each -> new AdminParams(each, name -> name, SettingRow::name).monthWarnings().stream())
                .findFirst();
    }

    String topic() {
        return request.path("topic");
    }

    String group() {
        return request.path("group");
    }

    String site() {
        return request.path("site");
    }

    int node() {
        return (int) request.pathNumber("node", Integer.MAX_VALUE);
    }

    MessageId id() {
        return MessageId.parse(request.path("id"));
    }

    TopicPartition partition() {
        return new TopicPartition(topic(), (int) request.pathNumber("partition", 9_999));
    }

    boolean has(String name) {
        return !all(name).isEmpty();
    }

    List<String> all(String name) {
        return params.all(declared(name));
    }

    JsonNode json(String name) {
        return json.path(declared(name));
    }

    Map<String, String> map(String name) {
        Map<String, String> map = new LinkedHashMap<>();
        json(name)
                .properties()
                .forEach(entry -> map.put(entry.getKey(), entry.getValue().asText()));
        return map;
    }

    <T> Optional<T> optional(String name, Function<String, T> parser) {
        return params.optional(declared(name), parser);
    }

    <T> T required(String name, Function<String, T> parser) {
        return optional(name, parser).orElseThrow(() -> invalid(name, "is required"));
    }

    String required(String name) {
        return params.text(declared(name));
    }

    @Nullable
    String text(String name) {
        return params.optional(declared(name)).orElse(null);
    }

    @Nullable
    Integer integer(String name, int min, int max) {
        return has(name) ? params.integer(name, min, max) : null;
    }

    int integer(String name, int min, int max, int fallback) {
        return params.integer(declared(name), min, max, fallback);
    }

    boolean flag(String name) {
        return params.flag(declared(name));
    }

    @Nullable
    Boolean flagIfGiven(String name) {
        return has(name) ? flag(name) : null;
    }

    Duration duration(String name, Duration min, Duration max, Duration fallback) {
        Duration value = optional(name, Durations::parse).orElse(fallback);
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw invalid(name, "must be from " + Durations.format(min) + " to " + Durations.format(max));
        }
        return value;
    }

    @Nullable
    Instant time(String name) {
        return optional(name, Input::parseTime).orElse(null);
    }

    /** The caller does not know the node's time zone, so a local time is refused. */
    static Instant parseTime(String text) {
        Instant time = Times.parse(text);
        if (Times.isLocal(text)) {
            throw new IllegalArgumentException("the time has no zone; write it like 2026-01-31T12:00:00Z");
        }
        return time;
    }

    static StartFrom parsePosition(String text) {
        return Position.parseStart(text, Input::parseTime);
    }

    private String declared(String name) {
        if (fields.stream().noneMatch(field -> field.name().equals(name))) {
            throw new IllegalStateException("the operation does not declare the parameter " + name);
        }
        return name;
    }
}
