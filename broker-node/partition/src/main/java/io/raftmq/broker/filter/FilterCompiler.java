package io.raftmq.broker.filter;

import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.FilterSyntax;

/** Makes filters of texts: {@code sql:} and a condition, else tags. */
public final class FilterCompiler {
    private FilterCompiler() {}

    /**
     * Compiles a subscription's filter; an empty one and {@code *} let everything pass.
     *
     * @throws BadFilterException saying where and why it breaks the grammar or a bound
     */
    public static Filter compile(String text) {
        requireLength(text, FilterSyntax.MAX_TAG_LIST_CHARS);
        if (text.startsWith(RocketMqSql.PREFIX)) {
            return RocketMqSql.compile(text);
        }
        Filter filter = parse(text);
        if (!(filter instanceof TagFilter)) {
            requireLength(text, FilterSyntax.MAX_CHARS);
        }
        return filter;
    }

    private static void requireLength(String text, int limit) {
        if (text.length() > limit) {
            throw new BadFilterException("a filter has at most " + limit + " characters, not " + text.length(), 0);
        }
    }

    private static Filter parse(String text) {
        int start = 0;
        while (start < text.length() && Character.isWhitespace(text.charAt(start))) {
            start++;
        }
        String prefix = FilterSyntax.SQL_PREFIX;
        if (text.regionMatches(true, start, prefix, 0, prefix.length())) {
            return SqlFilter.of(new SqlParser(text, start + prefix.length()).parse());
        }
        if (FilterSlips.lacksSqlPrefix(text)) {
            throw new BadFilterException(
                    "this is a condition, but would be read as a tag: put sql: in front of it"
                            + " (such a tag is matched by sql: TAGS = '...')",
                    start);
        }
        return TagFilter.parse(text);
    }
}
