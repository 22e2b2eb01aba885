package io.raftmq.broker.web.console.groups;

import io.raftmq.client.RetryPolicy;
import io.raftmq.client.wire.text.Durations;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes a retry policy in the command line's notation. */
final class RetryPolicies {
    private RetryPolicies() {}

    static RetryPolicy parse(String policy) {
        int factor = policy.indexOf('*');
        int max = policy.indexOf("..");
        if (policy.equals("rocketmq")) {
            return RetryPolicy.rocketMqLadder();
        } else if (factor > 0 && max > factor) {
            return RetryPolicy.exponential(
                    Durations.parse(policy.substring(0, factor)),
                    Double.parseDouble(policy.substring(factor + 1, max)),
                    Durations.parse(policy.substring(max + 2)));
        }
        return RetryPolicy.ladder(
                Stream.of(policy.split(",", -1)).map(Durations::parse).toList());
    }

    static String format(@Nullable RetryPolicy policy) {
        if (policy instanceof RetryPolicy.Exponential growing) {
            return Durations.format(growing.initial()) + "*" + growing.multiplier() + ".."
                    + Durations.format(growing.max());
        } else if (policy instanceof RetryPolicy.Ladder ladder) {
            return ladder.equals(RetryPolicy.rocketMqLadder())
                    ? "rocketmq"
                    : ladder.delays().stream().map(Durations::format).collect(Collectors.joining(","));
        }
        return "";
    }
}
