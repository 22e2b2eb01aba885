package io.raftmq.client.ops.json;

import io.raftmq.client.settings.SettingRow;
import io.raftmq.client.settings.SettingSyntax;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The JSON of topic and group settings, from their tables. A duration is in milliseconds, and its key ends in {@code Ms}. */
final class SettingsJson {
    /** What is written for a setting that a description leaves out. */
    enum Absent {
        INITIAL,
        NULL,
        OMITTED
    }

    private SettingsJson() {}

    static Shape<Map<String, String>> shape(
            String name,
            List<SettingRow> rows,
            Function<SettingRow, String> naming,
            Function<SettingRow, Absent> absent) {
        Shape<Map<String, String>> shape = new Shape<>(name);
        for (SettingRow row : rows) {
            String key = naming.apply(row) + (row.kind().isDuration() ? "Ms" : "");
            JsonType<String> type = type(row);
            shape = switch (absent.apply(row)) {
                case INITIAL -> shape.with(key, type, row::in);
                case NULL -> shape.with(key, type.orNull(), values -> values.get(row.key()));
                case OMITTED -> shape.optional(key, type, values -> values.get(row.key()));
            };
        }
        return shape;
    }

    private static JsonType<String> type(SettingRow row) {
        return switch (row.kind().type()) {
            case "bool" -> JsonType.BOOL.from(Boolean::valueOf);
            case "int", "size", "duration" -> JsonType.INT.from(text -> (Number) row.parse(text));
            default ->
                JsonType.TEXT.from(text ->
                        row.key().equals("retry") ? SettingSyntax.stableText(SettingSyntax.retryPolicy(text)) : text);
        };
    }
}
