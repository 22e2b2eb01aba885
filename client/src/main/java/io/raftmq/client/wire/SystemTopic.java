package io.raftmq.client.wire;

import org.jspecify.annotations.Nullable;

/** Builds and parses the topic names that are derived from a consumer group's name. */
public enum SystemTopic {
    /** The topic that holds copies of the messages that a group's classic consumers want again. */
    RETRY("%RETRY%"),
    /** The topic that holds copies of the messages that a group's classic consumers gave up on. */
    DEAD("%DEAD%"),
    /** A group's dead letters as consumers name them. No topic has this name. {@code %DLQ%GROUP/TOPIC} means those in one topic. */
    DLQ("%DLQ%");

    /** The longest name of a group, or of a topic that is not derived from one. */
    public static final int MAX_NAME_CHARS = 127;

    private static final char SEPARATOR = '/';
    private static final SystemTopic[] ALL = values();

    private final String prefix;

    SystemTopic(String prefix) {
        this.prefix = prefix;
    }

    /** The name for a group. */
    public String of(String group) {
        return prefix + group;
    }

    /** The name for a group, narrowed to one topic. */
    public String of(String group, String topic) {
        return prefix + group + SEPARATOR + topic;
    }

    public boolean matches(String name) {
        return name.startsWith(prefix);
    }

    /** The group in a name that {@link #matches}. */
    public String group(String name) {
        int end = this == DLQ ? name.indexOf(SEPARATOR) : -1;
        return name.substring(prefix.length(), end < 0 ? name.length() : end);
    }

    /** Null for an ordinary topic. */
    public static @Nullable SystemTopic kindOf(String name) {
        for (SystemTopic kind : ALL) {
            if (kind.matches(name)) {
                return kind;
            }
        }
        return null;
    }

    /** The group from which a name is derived; null for an ordinary topic. */
    public static @Nullable String groupOf(String name) {
        SystemTopic kind = kindOf(name);
        return kind == null ? null : kind.group(name);
    }

    /** Whether the name has the form {@code %DLQ%GROUP/TOPIC}. */
    public static boolean isNarrowed(String name) {
        return DLQ.matches(name) && name.indexOf(SEPARATOR) >= 0;
    }

    /** The topic in {@code %DLQ%GROUP/TOPIC}; any other name is returned as it is. */
    public static String topicOf(String name) {
        return isNarrowed(name) ? name.substring(name.indexOf(SEPARATOR) + 1) : name;
    }

    /** Whether it is a stored topic with copies of a group's failed messages. */
    public static boolean holdsCopies(String name) {
        return RETRY.matches(name) || DEAD.matches(name);
    }

    /** How long this topic name may be. A prefix does not count, so that every valid group has valid topics. */
    public static int maxChars(String name) {
        SystemTopic kind = kindOf(name);
        return MAX_NAME_CHARS + (kind == null ? 0 : kind.prefix.length());
    }
}
