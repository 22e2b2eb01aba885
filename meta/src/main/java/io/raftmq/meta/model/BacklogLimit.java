package io.raftmq.meta.model;

import java.util.List;

/**
 * The lag above which a topic refuses sends.
 *
 * @param messages 0 for no limit
 * @param groups the groups with a live or recent member for the topic, sorted. The metadata leader maintains them
 */
public record BacklogLimit(long messages, List<String> groups) {
    public static final BacklogLimit NONE = new BacklogLimit(0, List.of());

    /** A group counts for so long after its last member, so that a restart does not lift the limit. */
    public static final long ABANDONED_AFTER_MS = 600_000;

    public static final int MAX_GROUPS = 1_000;

    public BacklogLimit {
        groups = List.copyOf(groups);
    }

    public boolean isOn() {
        return messages > 0;
    }

    /** Only the setting, for the log of changes. */
    @Override
    public String toString() {
        return isOn() ? Long.toString(messages) : "none";
    }
}
