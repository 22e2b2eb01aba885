package io.raftmq.client;

import io.raftmq.client.wire.FilterSyntax;

/**
 * Selects the messages of a topic that a consumer receives. The broker evaluates it. A consumer group skips the messages
 * that none of its members wants. Immutable and thread-safe.
 *
 * <p>A filter has at most 2,048 characters. An invalid one fails with BAD_FILTER when the consumer subscribes, and the
 * error gives the position. So does a condition without its {@code sql:} prefix, or a filter on a dead letter queue. A
 * filter such as {@code a,b} or {@code order.*} is one literal tag, and is logged as a warning.
 *
 * @param text the wire form: {@code *}, {@code A || B}, or {@code sql:} followed by a condition
 */
public record Filter(String text) {
    private static final Filter ALL = new Filter(FilterSyntax.ALL);

    public Filter {
        Checks.notNull(text, "filter");
        Checks.require(
                text.length() <= FilterSyntax.MAX_CHARS,
                "a filter must have at most " + FilterSyntax.MAX_CHARS + " characters");
    }

    /** Returns a filter that matches every message. */
    public static Filter all() {
        return ALL;
    }

    /**
     * Returns a filter that matches any of these tags. Tags are case-sensitive, and surrounding spaces are ignored.
     *
     * @throws IllegalArgumentException if a tag is empty or {@code *}, contains {@code ||} or begins with {@code sql:}
     */
    public static Filter tags(String... tags) {
        Checks.require(tags.length > 0, "a tag filter must name at least one tag");
        for (String tag : tags) {
            String bare = tag.strip();
            Checks.require(
                    !bare.isEmpty()
                            && !bare.equals(FilterSyntax.ALL)
                            && !bare.contains("||")
                            && !bare.regionMatches(
                                    true, 0, FilterSyntax.SQL_PREFIX, 0, FilterSyntax.SQL_PREFIX.length()),
                    "a tag in a filter must not be empty or *, contain || or begin with sql:");
        }
        return new Filter(String.join(" || ", tags));
    }

    /**
     * Returns a filter that matches messages whose properties satisfy an SQL condition.
     *
     * <p>The operators are {@code = <> < <= > >=}, {@code [NOT] BETWEEN a AND b}, {@code [NOT] IN (...)},
     * {@code IS [NOT] NULL}, {@code [NOT] CONTAINS | STARTSWITH | ENDSWITH 'text'}, {@code AND}, {@code OR},
     * {@code NOT} and parentheses. Literals are numbers, {@code TRUE}, {@code FALSE} and {@code 'text'}, in which
     * {@code ''} is a quote. {@code TAGS} is the tag, and {@code KEYS} is the keys joined by spaces. Put a name with
     * characters other than letters, digits and {@code _ $ .} in double quotes or backticks: {@code "tenant-id"}.
     *
     * <p>A property is a string that is converted to the type it is compared with. The comparison is unknown if the
     * property is missing or cannot be converted. As in SQL, {@code NOT unknown} is unknown, and a message matches only
     * if the whole condition is true.
     */
    public static Filter sql(String condition) {
        return new Filter(FilterSyntax.SQL_PREFIX + " " + Checks.notNull(condition, "condition"));
    }

    @Override
    public String toString() {
        return text;
    }
}
