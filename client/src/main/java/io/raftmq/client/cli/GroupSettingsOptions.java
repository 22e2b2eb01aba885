package io.raftmq.client.cli;

import io.raftmq.client.GroupSettings;
import io.raftmq.client.GroupSettings.ExpiredTo;
import io.raftmq.client.GroupSettings.WhenExhausted;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.cli.support.Units;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What can be set for a consumer group. */
final class GroupSettingsOptions {
    @Option(
            names = "--retry",
            paramLabel = "POLICY",
            description = "Retry backoff: 10s (fixed), 1s,5s,1m (per attempt), 1s*2..10m (exponential), or rocketmq"
                    + " (10s to 2h, the default)")
    private @Nullable RetryPolicy retry;

    @Option(names = "--max-attempts", description = "Maximum delivery attempts per message; default 16")
    private @Nullable Integer maxAttempts;

    @Option(
            names = "--when-exhausted",
            description = "Action after the last attempt: ${COMPLETION-CANDIDATES}; default DEAD_LETTER")
    private @Nullable WhenExhausted whenExhausted;

    @Option(
            names = "--consume-timeout",
            paramLabel = "DURATION",
            description = "Lease duration for consumers that do not set one; default 15m")
    private @Nullable Duration consumeTimeout;

    @Option(
            names = "--dead-letter-retention",
            paramLabel = "DURATION",
            description =
                    "How long dead letters are kept, or 'none' for no limit; default 3d, or topic.retention.time if longer",
            converter = Units.LifetimeConverter.class)
    private @Nullable Duration deadLetterRetention;

    @Option(
            names = "--expired-to",
            description = "Destination of messages whose TTL has expired: ${COMPLETION-CANDIDATES}; default NOWHERE")
    private @Nullable ExpiredTo expiredTo;

    @Option(
            names = "--defaults",
            paramLabel = "RELEASE",
            description =
                    "The release whose defaults the group has, such as 0.2.0, or 'cluster' to follow defaults.release")
    private @Nullable String defaults;

    @Option(
            names = "--canary-property",
            paramLabel = "NAME",
            description = "Message property that marks canaries, or 'none' (the default). A member whose SQL filter"
                    + " requires a value of it gets those messages instead of the other members")
    private @Nullable String canaryProperty;

    @Option(
            names = "--lite-bind-topic",
            paramLabel = "TOPIC",
            description = "The parent topic of the group's lite consumers; set it before the first one starts")
    private @Nullable String liteBindTopic;

    @Option(
            names = "--lite-wildcard",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "The group gets all lite topics, without subscribing")
    private @Nullable Boolean liteWildcard;

    @Option(
            names = "--lite-exclusive",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "A subscription ends the other members' subscriptions to that lite topic")
    private @Nullable Boolean liteExclusive;

    @Option(
            names = "--lite-reset-on-takeover",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "A member that takes over a lite topic starts at its first message")
    private @Nullable Boolean liteResetOnTakeover;

    @Option(
            names = "--lite-reset-on-unsubscribe",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Unsubscribing moves the group back to the lite topic's first message")
    private @Nullable Boolean liteResetOnUnsubscribe;

    @Option(
            names = "--lite-quota",
            paramLabel = "N",
            description = "Maximum lite subscriptions per consumer, 1 to 20,000; default 2,000")
    private @Nullable Integer liteQuota;

    static LiteGroupSettings lite(@Nullable GroupSettingsOptions given) {
        return given == null
                ? LiteGroupSettings.unchanged()
                : new LiteGroupSettings(
                        given.liteBindTopic,
                        given.liteWildcard,
                        given.liteExclusive,
                        given.liteResetOnTakeover,
                        given.liteResetOnUnsubscribe,
                        given.liteQuota);
    }

    static @Nullable String canaryProperty(@Nullable GroupSettingsOptions given) {
        return given == null ? null : given.canaryProperty;
    }

    static GroupSettings change(@Nullable GroupSettingsOptions given) {
        return given == null
                ? GroupSettings.unchanged()
                : new GroupSettings(
                        given.retry,
                        given.maxAttempts,
                        given.whenExhausted,
                        given.consumeTimeout,
                        given.deadLetterRetention,
                        given.expiredTo,
                        null,
                        given.defaults);
    }
}
