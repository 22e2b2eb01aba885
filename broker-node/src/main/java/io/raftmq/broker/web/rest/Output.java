package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.FailureCode;
import io.raftmq.client.cli.support.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns maps, lists and plain values into responses. */
final class Output {

    /** 64-bit ids and offsets are written as strings, which JavaScript does not round. Counts and sizes stay numbers. */
    private static final Set<String> IDS = Set.of(
            "offset",
            "oldOffset",
            "logStartOffset",
            "endOffset",
            "oldestOutstanding",
            "begunOffset",
            "term",
            "epoch",
            "metadataIndex",
            "raftIndex",
            "queuedIndex",
            "logIndex",
            "producerId",
            "sequence",
            "gaps",
            "number",
            "deadLetter",
            "token",
            "subscriptionVersion",
            "revision");

    private Output() {}

    static WebResponse json(Object value) {
        return WebResponse.json(Objects.requireNonNull(plain(value, false)));
    }

    /** A copy of a map with more names and values. */
    static Object plus(Object map, @Nullable Object... namesAndValues) {
        Map<Object, @Nullable Object> all = new LinkedHashMap<>((Map<?, ?>) map);
        all.putAll(Json.map(namesAndValues));
        return all;
    }

    static HttpError unknown(FailureCode code, String what) {
        return new HttpError(404, code.name(), "there is no " + what);
    }

    private static @Nullable Object plain(@Nullable Object value, boolean isId) {
        if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((key, item) -> copy.put(key.toString(), plain(item, IDS.contains(key.toString()))));
            return copy;
        } else if (value instanceof Iterable<?> items) {
            List<@Nullable Object> copy = new ArrayList<>();
            items.forEach(item -> copy.add(plain(item, isId)));
            return copy;
        } else if (value == null
                || value instanceof Boolean
                || (value instanceof Number && !(isId && value instanceof Long))) {
            return value;
        }
        return value.toString();
    }
}
