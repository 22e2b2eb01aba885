package io.raftmq.broker.web;

import io.raftmq.broker.web.http.Params;
import io.raftmq.client.Admin;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.FlushMode;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.Quota;
import io.raftmq.client.TopicPermission;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.QuotaOps;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.TopicOps;
import io.raftmq.client.ops.Warned;
import io.raftmq.client.wire.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the arguments of admin operations for both the HTTP API and the console. An absent setting is null, which keeps its value.
 *
 * @param naming turns a name in camel case into the parameter's name
 */
public record AdminParams(Params params, UnaryOperator<String> naming) {
    /** A form's fields are named like the command line's options. */
    public static AdminParams ofForm(Params form) {
        return new AdminParams(form, name -> name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT));
    }

    public TopicSettings newTopic(@Nullable Integer replicas) {
        return topicSettings(replicas, Durations::parse);
    }

    public TopicOps.Extras topicExtras() {
        return new TopicOps.Extras(value("backlogLimit", Syntax::backlogLimit), flag("lite"));
    }

    public TopicSettings topicChange() {
        return topicSettings(null, Durations::parseLifetime);
    }

    private TopicSettings topicSettings(@Nullable Integer replicas, Function<String, Duration> retention) {
        return new TopicSettings(
                replicas,
                value("retention", retention),
                value("retentionBytes", Syntax::retentionBytes),
                choice("flush", FlushMode.class),
                value("maxMessageBytes", Syntax::maxMessageBytes),
                value("dedupeWindow", Durations::parse),
                choice("diskFullPolicy", DiskFullPolicy.class),
                choice("permission", TopicPermission.class),
                flag("dedupeRetries"),
                value("localRetention", Syntax::localRetention),
                value("localRetentionBytes", Syntax::retentionBytes),
                value(
                        "standbyReplicas",
                        given -> params.integer(naming.apply("standbyReplicas"), 0, Integer.MAX_VALUE)));
    }

    public GroupSettings groupSettings() {
        return new GroupSettings(
                value("retry", Syntax::retryPolicy),
                positive("maxAttempts"),
                choice("whenExhausted", GroupSettings.WhenExhausted.class),
                value("consumeTimeout", Durations::parse),
                value("deadLetterRetention", Durations::parseLifetime),
                choice("expiredTo", GroupSettings.ExpiredTo.class),
                null,
                value("defaults", Function.identity()));
    }

    public Warned<GroupSettings> alterGroup(Admin admin, String group) {
        return GroupOps.alter(
                admin, group, groupSettings(), value("canaryProperty", Function.identity()), liteSettings());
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
        return Stream.of("retention", "localRetention", "dedupeWindow", "ttl", "delay")
                .map(naming)
                .flatMap(name -> params.all(name).stream()
                        .filter(Durations::looksLikeMonths)
                        .map(text -> name + ": " + Durations.readAsMinutes(text.replaceAll("\\s", ""))))
                .toList();
    }

    /** Bytes per second; 0 if the rate is absent or unlimited. */
    public long byteRate(String name) {
        return params.optional(naming.apply(name), Syntax::byteRate).orElse(0L);
    }

    public @Nullable Integer positive(String name) {
        return value(name, given -> params.integer(naming.apply(name), 1, Integer.MAX_VALUE));
    }

    private LiteGroupSettings liteSettings() {
        return new LiteGroupSettings(
                value("liteBindTopic", Function.identity()),
                flag("liteWildcard"),
                flag("liteExclusive"),
                flag("liteResetOnTakeover"),
                flag("liteResetOnUnsubscribe"),
                positive("liteQuota"));
    }

    private @Nullable Boolean flag(String name) {
        return value(name, given -> params.flag(naming.apply(name)));
    }

    private long rate(String name) {
        return params.number(naming.apply(name), 0, Long.MAX_VALUE, 0);
    }

    private <E extends Enum<E>> @Nullable E choice(String name, Class<E> type) {
        return value(name, given -> params.choice(naming.apply(name), type, type.getEnumConstants()[0]));
    }

    private <T> @Nullable T value(String name, Function<String, T> parser) {
        return params.optional(naming.apply(name), parser).orElse(null);
    }
}
