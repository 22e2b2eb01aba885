package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.ops.Warned;

/** The results of changes that return a single value. */
public final class ResultJson {
    public static final Shape<Object> DELETED = Shape.of("deleted", TEXT);
    public static final Shape<Number> DELETED_COUNT = Shape.of("deleted", INT);
    public static final Shape<Number> RESENT = Shape.of("resent", INT);
    public static final Shape<Object> CANCELLED = Shape.of("cancelled", TEXT);
    public static final Shape<Number> CANCELLED_COUNT = Shape.of("cancelled", INT);
    public static final Shape<Boolean> OFFERED = Shape.of("offered", BOOL);
    public static final Shape<Number> UNDRAINED = Shape.of("node", INT);
    public static final Shape<Number> REMOVED = Shape.of("removed", INT);

    private ResultJson() {}

    /** Adds the key {@code warnings}, if there are any. */
    public static <T> Shape<Warned<T>> warned(Shape<T> shape) {
        return new Shape<Warned<T>>()
                .including(shape, Warned::value)
                .optional("warnings", TEXT.list(), result -> result.warnings().isEmpty() ? null : result.warnings());
    }
}
