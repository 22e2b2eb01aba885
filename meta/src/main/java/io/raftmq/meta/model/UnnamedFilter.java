package io.raftmq.meta.model;

import io.raftmq.client.wire.FilterSyntax;

/**
 * Stands in for the filter of a client that has subscribed to a topic without naming one. It ends as soon as each such client has
 * another member, on any node, with its real filter. Otherwise it ages like any filter.
 */
public final class UnnamedFilter {
    /** A condition that every message matches. */
    public static final String TEXT = FilterSyntax.UNNAMED;

    /** The names of one client's members are equal up to the last such character. */
    public static final char CLIENT_ID_END = '#';

    private UnnamedFilter() {}

    public static String clientOf(String member) {
        int end = member.lastIndexOf(CLIENT_ID_END);
        return end < 0 ? member : member.substring(0, end);
    }
}
