package io.raftmq.broker.filter;

import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.meta.record.FeatureLevel;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates the expressions of RocketMQ's classic and gRPC clients into native filters. */
public final class RocketMqFilters {
    private static final int MAX_CHARS = 64 << 10;

    private static final Pattern PLAIN_TAG = Pattern.compile("[\\p{L}\\p{N}_.-]+");

    private RocketMqFilters() {}

    /**
     * Tags separated by {@code ||}. Empty ones are dropped, and an expression without any matches everything.
     *
     * @throws BadFilterException if the expression is too long
     */
    public static String ofTags(String expression) {
        requireLength(expression);
        SortedSet<String> tags = tags(expression);
        if (tags.isEmpty() || expression.trim().equals(FilterSyntax.ALL)) {
            return FilterSyntax.ALL;
        }
        // The native tag syntax gives some characters a meaning that RocketMQ's does not.
        return tags.stream().allMatch(PLAIN_TAG.asMatchPredicate())
                ? String.join(" || ", tags)
                : tags.stream()
                        .map(tag -> "'" + tag.replace("'", "''") + "'")
                        .collect(Collectors.joining(",", FilterSyntax.SQL_PREFIX + " TAGS IN (", ")"));
    }

    /** The tags in such an expression. */
    public static SortedSet<String> tags(String expression) {
        return Arrays.stream(expression.split("\\|\\|", -1))
                .map(String::trim)
                .filter(tag -> !tag.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** An SQL92 condition, which is checked when the filter is compiled. It is marked if RocketMQ reads it differently. */
    public static String ofSql(String expression) {
        String filter = ofSqlAsWritten(expression);
        String marked = RocketMqSql.PREFIX + " " + expression.strip();
        try {
            return FilterCache.get(marked) instanceof RocketMqSql || filter.length() > FilterSyntax.MAX_CHARS
                    ? marked
                    : filter;
        } catch (BadFilterException e) {
            return filter;
        }
    }

    /** The filter in a form that all nodes of a cluster can read, provided that it {@link #fitsFetch}. */
    public static String atLevel(String filter, int featureLevel) {
        return featureLevel < FeatureLevel.MEMBER_SUBSCRIPTIONS ? asWritten(filter) : filter;
    }

    /** The filter without the mark for RocketMQ's reading. */
    public static String asWritten(String filter) {
        return filter.startsWith(RocketMqSql.PREFIX)
                ? FilterSyntax.SQL_PREFIX + filter.substring(RocketMqSql.PREFIX.length())
                : filter;
    }

    /** Whether a filter is short enough to go with every fetch, and valid at every feature level. */
    public static boolean fitsFetch(String text, Filter compiled) {
        return text.length() <= FilterSyntax.MAX_CHARS
                && !(compiled instanceof RocketMqSql sql && sql.asNative() == null);
    }

    /** The condition with its native meaning, as release 0.2.0 subscribes to it. */
    public static String ofSqlAsWritten(String expression) {
        requireLength(expression);
        String condition = expression.strip();
        if (condition.isEmpty() || condition.equals(FilterSyntax.ALL)) {
            return FilterSyntax.ALL;
        }
        return FilterSyntax.SQL_PREFIX + " " + condition;
    }

    private static void requireLength(String expression) {
        if (expression.length() > MAX_CHARS) {
            throw new BadFilterException(
                    "an expression has at most " + MAX_CHARS + " characters, not " + expression.length(), 0);
        }
    }
}
