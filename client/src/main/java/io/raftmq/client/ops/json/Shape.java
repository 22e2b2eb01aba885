package io.raftmq.client.ops.json;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A JSON object as a list of typed fields, which gives both the object and its OpenAPI schema. Immutable. */
public final class Shape<T> {
    /** Reads a field's value. */
    @FunctionalInterface
    public interface Getter<T, V> {
        @Nullable
        V get(T source);
    }

    private record Field<T, V>(String key, JsonType<V> type, boolean required, Getter<T, V> getter) {
        void write(T source, boolean quoteIds, Map<String, @Nullable Object> object) {
            V value = getter.get(source);
            if (value != null || required) {
                object.put(key, value == null ? null : type.write(value, quoteIds));
            }
        }

        <S> Field<S, V> within(Getter<S, T> part) {
            return new Field<>(key, type, required, whole -> {
                T source = part.get(whole);
                return source == null ? null : getter.get(source);
            });
        }
    }

    private final String name;
    private final List<Field<T, ?>> fields;

    /** An object whose schema is written where it is used. */
    public Shape() {
        this("");
    }

    /** @param name the schema's name in the OpenAPI document */
    public Shape(String name) {
        this(name, List.of());
    }

    private Shape(String name, List<Field<T, ?>> fields) {
        this.name = name;
        this.fields = fields;
    }

    /** An object that holds one value. */
    public static <V> Shape<V> of(String key, JsonType<V> type) {
        return new Shape<V>().with(key, type, value -> value);
    }

    public <V> Shape<T> with(String key, JsonType<V> type, Getter<T, V> getter) {
        return plus(Stream.of(new Field<>(key, type, true, getter)));
    }

    /** A key that is left out if its value is null. */
    public <V> Shape<T> optional(String key, JsonType<V> type, Getter<T, V> getter) {
        return plus(Stream.of(new Field<>(key, type, false, getter)));
    }

    /** Adds all fields of another shape. They are null if the part is. */
    public <P> Shape<T> including(Shape<P> other, Getter<T, P> part) {
        return plus(other.fields.stream().map(field -> field.within(part)));
    }

    /** The same fields under another schema name, to be extended. */
    public Shape<T> named(String other) {
        return new Shape<>(other, fields);
    }

    private Shape<T> plus(Stream<Field<T, ?>> more) {
        return new Shape<>(name, Stream.concat(fields.stream(), more).toList());
    }

    /** The type of a field that holds such an object. */
    public JsonType<T> type() {
        return new JsonType<>(this::write, this::schema);
    }

    public JsonType<Collection<? extends T>> list() {
        return type().list();
    }

    /** The object for the command line. */
    public Map<String, @Nullable Object> json(T source) {
        return write(source, false);
    }

    /** An array of objects for the command line. */
    public Object jsonArray(Collection<T> sources) {
        return list().write(sources, false);
    }

    /** The object for the HTTP API; see {@link JsonType#ID}. */
    public Object httpJson(T source) {
        return write(source, true);
    }

    private Map<String, @Nullable Object> write(T source, boolean quoteIds) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        fields.forEach(field -> field.write(source, quoteIds, object));
        return object;
    }

    private Map<String, ?> schema(Map<String, Object> components) {
        Map<String, Object> properties = new LinkedHashMap<>();
        fields.forEach(field -> properties.put(field.key(), field.type().schema(components)));
        Map<String, ?> schema = objectSchema(
                properties,
                fields.stream().filter(Field::required).map(Field::key).toList());
        return name.isEmpty() ? schema : reference(name, schema, components);
    }

    public static Map<String, ?> objectSchema(Map<String, Object> properties, List<String> required) {
        Map<String, ?> schema = Json.map("type", "object", "properties", properties);
        return required.isEmpty() ? schema : Json.plus(schema, "required", required);
    }

    /** Adds a schema to the document's components, and returns a reference to it. */
    public static Map<String, ?> reference(String name, Object schema, Map<String, Object> components) {
        if (!components.computeIfAbsent(name, absent -> schema).equals(schema)) {
            throw new IllegalStateException("two different schemas are named " + name);
        }
        return Json.map("$ref", "#/components/schemas/" + name);
    }
}
