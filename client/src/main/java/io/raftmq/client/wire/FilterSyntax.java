package io.raftmq.client.wire;

/** How a filter is written in a request: {@code *}, tags as {@code A || B}, or {@code sql:} and a condition. */
public final class FilterSyntax {
    /** Everything. */
    public static final String ALL = "*";
    /** What a condition begins with, in any case; so no tag in a filter does. */
    public static final String SQL_PREFIX = "sql:";

    /** Stands in for a filter that a client has not named yet. Every message matches it. */
    public static final String UNNAMED = "sql: 'filter' <> 'known yet'";

    /** A filter has no more characters than this. */
    public static final int MAX_CHARS = 2_048;

    /** The limit for a filter that only lists tags. It fits the longest list of a RocketMQ client, quoted. */
    public static final int MAX_TAG_LIST_CHARS = 132 << 10;

    private FilterSyntax() {}

    /** A group's filter as people should read it. */
    public static String shown(String filter) {
        return filter.equals(UNNAMED) ? "(not known yet)" : filter;
    }
}
