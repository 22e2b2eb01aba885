package io.raftmq.client.settings;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Converts between values by key and the wire's change message, which {@code B} builds.  */
public final class SettingTable<B extends Message.Builder> {
    private final Supplier<B> empty;
    private final List<SettingRow> rows = new ArrayList<>();

    SettingTable(Supplier<B> empty) {
        this.empty = empty;
    }

    SettingRow add(String key, ValueKind kind, String initial) {
        SettingRow row = new SettingRow(key, kind, initial);
        rows.add(row);
        return row;
    }

    public List<SettingRow> rows() {
        return Collections.unmodifiableList(rows);
    }

    /** The rows that front ends offer as options, parameters and fields. */
    public List<SettingRow> options() {
        return rows.stream().filter(row -> !row.help().isEmpty()).toList();
    }

    /** @throws IllegalArgumentException if no row has the key */
    public SettingRow row(String key) {
        return rows.stream()
                .filter(row -> row.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown setting '" + key + "'; expected one of "
                        + rows.stream().map(SettingRow::key).toList()));
    }

    /** @throws IllegalArgumentException for an unknown key or a malformed value */
    public B parse(Map<String, String> values) {
        B change = empty.get();
        values.forEach((key, text) -> row(key).set(change, text));
        return change;
    }

    /** The values that a message holds, in the table's order. {@link #parse} reads them back. */
    public Map<String, String> format(Message settings) {
        Map<String, String> values = new LinkedHashMap<>();
        rows.forEach(row -> row.read(settings).ifPresent(text -> values.put(row.key(), text)));
        return Collections.unmodifiableMap(values);
    }
}
