package io.raftmq.broker.config;

import java.time.Duration;

/**
 * The settings for the sends of RocketMQ's clients. Not a public API.
 *
 * @param firstCheck with the current release's defaults; see {@link ReleaseDefaults#firstCheck}
 */
public record SendSettings(
        DelayTable delays, Duration firstCheck, boolean firstCheckIsSet, Duration checkInterval, boolean strict) {
    private static final long DEFAULT_INTERVAL_MS = ValueKind.DURATION.number(
            Setting.ROCKETMQ_TRANSACTION_CHECK_INTERVAL.defaultText().orElseThrow());

    public static SendSettings of(BrokerConfig config) {
        StartupValues values = config.startupValues();
        Duration interval = config.rocketMq().transactionCheckInterval();
        boolean onlyInterval = setsFirstCheck(config) && !values.isSet(Setting.ROCKETMQ_TRANSACTION_FIRST_CHECK);
        return new SendSettings(
                DelayTable.parse(values.text(Setting.ROCKETMQ_DELAY_LEVELS)),
                onlyInterval ? interval : Duration.ofMillis(values.number(Setting.ROCKETMQ_TRANSACTION_FIRST_CHECK)),
                setsFirstCheck(config),
                interval,
                values.flag(Setting.ROCKETMQ_STRICT_VALIDATION));
    }

    /** As in 0.2.0, a changed interval also sets the first check. */
    static boolean setsFirstCheck(BrokerConfig config) {
        return config.startupValues().isSet(Setting.ROCKETMQ_TRANSACTION_FIRST_CHECK)
                || config.rocketMq().transactionCheckInterval().toMillis() != DEFAULT_INTERVAL_MS;
    }

    /** The time of the first check if nobody has chosen it, and otherwise 0. A rollback in answer to such a check is not final. */
    public long defaultFirstCheckMs() {
        return firstCheckIsSet ? 0 : firstCheck.toMillis();
    }
}
