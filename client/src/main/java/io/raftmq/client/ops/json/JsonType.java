package io.raftmq.client.ops.json;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** How values of one Java type are written as JSON, and the OpenAPI schema of the result. */
public final class JsonType<V> {
    public static final JsonType<Object> TEXT = scalar((value, quoteIds) -> value.toString(), "type", "string");
    public static final JsonType<Instant> TIME = scalar(TEXT.writer, "type", "string", "format", "date-time");
    public static final JsonType<Number> INT = plain("type", "integer", "format", "int64");
    public static final JsonType<Number> NUMBER = plain("type", "number");
    public static final JsonType<Boolean> BOOL = plain("type", "boolean");
    public static final JsonType<Duration> MILLIS = new JsonType<>((value, quoteIds) -> value.toMillis(), INT.schema);
    public static final JsonType<Map<String, String>> MAP =
            plain("type", "object", "additionalProperties", Json.map("type", "string"));

    /** A 64-bit id or offset: a number on the command line, and over HTTP a string, which JavaScript does not round. */
    public static final JsonType<Long> ID =
            scalar((value, quoteIds) -> quoteIds ? value.toString() : value, "type", "string", "pattern", "^-?[0-9]+$");

    interface Writer<V> {
        Object write(V value, boolean quoteIds);
    }

    interface Schema {
        Map<String, ?> build(Map<String, Object> components);
    }

    private final Writer<? super V> writer;
    private final Schema schema;

    JsonType(Writer<? super V> writer, Schema schema) {
        this.writer = writer;
        this.schema = schema;
    }

    private static <V> JsonType<V> scalar(Writer<? super V> writer, Object... schema) {
        return new JsonType<>(writer, components -> Json.map(schema));
    }

    private static <V> JsonType<V> plain(Object... schema) {
        return scalar((value, quoteIds) -> value, schema);
    }

    /** The same JSON for values of another type. */
    <S> JsonType<S> from(Function<S, V> conversion) {
        return new JsonType<>((value, quoteIds) -> write(conversion.apply(value), quoteIds), schema);
    }

    public JsonType<V> orNull() {
        return new JsonType<>(
                writer, components -> Json.map("anyOf", List.of(schema(components), Json.map("type", "null"))));
    }

    public JsonType<Collection<? extends V>> list() {
        return new JsonType<Collection<? extends V>>(
                (items, quoteIds) ->
                        items.stream().map(item -> write(item, quoteIds)).toList(),
                components -> Json.map("type", "array", "items", schema(components)));
    }

    Object write(V value, boolean quoteIds) {
        return writer.write(value, quoteIds);
    }

    /** Returns the schema, and adds the named schemas that it uses to {@code components}. */
    public Map<String, ?> schema(Map<String, Object> components) {
        return schema.build(components);
    }
}
