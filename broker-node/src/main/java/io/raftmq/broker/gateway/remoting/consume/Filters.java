package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.FilterSyntax;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates RocketMQ's subscription expressions into native filters. */
final class Filters {
    static final String TAG = "TAG";
    private static final String SQL = "SQL92";
    private static final Pattern PLAIN_TAG = Pattern.compile("[\\p{L}\\p{N}_-]+");

    private Filters() {}

    static String toNative(String type, String expression) {
        if (type.equals(SQL)) {
            return FilterSyntax.SQL_PREFIX + expression;
        }
        if (!type.isEmpty() && !type.equals(TAG)) {
            throw new RefusedException(
                    ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                    "the expression type " + RefusedException.quote(type) + " is not supported; use TAG or SQL92");
        }
        List<String> tags = Arrays.stream(expression.split("\\|\\|", -1))
                .map(String::trim)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .sorted()
                .toList();
        if (tags.isEmpty() || expression.equals(FilterSyntax.ALL)) {
            return FilterSyntax.ALL;
        }
        // The native tag syntax gives some characters a meaning that RocketMQ's does not.
        return tags.stream().allMatch(PLAIN_TAG.asMatchPredicate())
                ? String.join(" || ", tags)
                : tags.stream()
                        .map(tag -> "'" + tag.replace("'", "''") + "'")
                        .collect(Collectors.joining(", ", FilterSyntax.SQL_PREFIX + "TAGS IN (", ")"));
    }
}
