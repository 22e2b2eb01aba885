package io.raftmq.broker.web;

import io.raftmq.broker.web.http.Params;
import io.raftmq.client.Admin;
import io.raftmq.client.Quota;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.QuotaOps;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.Warned;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.settings.SettingRow;
import io.raftmq.client.settings.SettingTable;
import io.raftmq.client.settings.TopicTable;
import io.raftmq.client.wire.text.Durations;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads the arguments of admin operations for both the HTTP API and the console. An absent setting is null, which keeps its value.
 *
 * @param naming turns a name in camel case into the parameter's name
 * @param settingName the parameter of a topic or group setting
 */
public record AdminParams(Params params, UnaryOperator<String> naming, Function<SettingRow, String> settingName) {
    /** A form's fields are named like the command line's options. */
    public static AdminParams ofForm(Params form) {
        return new AdminParams(form, name -> name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT), SettingRow::key);
    }

    /** The settings that were given, by key. */
    public Map<String, String> settings(SettingTable<?> table) {
        Map<String, String> values = new LinkedHashMap<>();
        for (SettingRow row : table.options()) {
            String name = settingName.apply(row);
            params.optional(name).ifPresent(text -> values.put(row.key(), checked(row, name, text)));
        }
        return values;
    }

    private String checked(SettingRow row, String name, String text) {
        if (row.kind().isFlag()) {
            return Boolean.toString(params.flag(name));
        }
        row.minimum().ifPresent(lowest -> params.integer(name, lowest, Integer.MAX_VALUE));
        return params.optional(name, row::parse).map(valid -> text).orElseThrow();
    }

    public Warned<Map<String, String>> alterGroup(Admin admin, String group) {
        return GroupOps.alter(admin, group, settings(GroupTable.CHANGE));
    }

    public Warned<Quota> setQuota(Admin admin, Quota.Kind kind, String name) {
        Quota quota = new Quota(
                kind,
                name,
                rate("sendMessages"),
                byteRate("sendBytes"),
                rate("receiveMessages"),
                byteRate("receiveBytes"));
        List<String> typed = Stream.of("sendMessages", "sendBytes", "receiveMessages", "receiveBytes")
                .flatMap(rate -> params.optional(naming.apply(rate)).stream())
                .toList();
        return QuotaOps.set(admin, quota, typed);
    }

    /** A warning for each long-lasting duration that is written like {@code 30M}. */
    public List<String> monthWarnings() {
        return Stream.concat(
                        TopicTable.CHANGE.rows().stream()
                                .filter(row -> row.kind().isDuration())
                                .map(settingName),
                        Stream.of("ttl", "delay"))
                .flatMap(name -> params.all(name).stream()
                        .filter(Durations::looksLikeMonths)
                        .map(text -> name + ": " + Durations.readAsMinutes(text.replaceAll("\\s", ""))))
                .toList();
    }

    /** Bytes per second; 0 if the rate is absent or unlimited. */
    public long byteRate(String name) {
        return params.optional(naming.apply(name), Syntax::byteRate).orElse(0L);
    }

    private long rate(String name) {
        return params.number(naming.apply(name), 0, Long.MAX_VALUE, 0);
    }
}
