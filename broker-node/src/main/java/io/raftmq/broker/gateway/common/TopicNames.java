package io.raftmq.broker.gateway.common;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The topics that RocketMQ gives a special meaning, and their names in RaftMQ. */
public final class TopicNames {
    /** Its route stands in for that of a topic that the first send will create. */
    public static final String AUTO_CREATE = "TBW102";

    public static final String TRACE = "RMQ_SYS_TRACE_TOPIC";
    public static final String RETRY_PREFIX = "%RETRY%";
    public static final String DLQ_PREFIX = "%DLQ%";
    /** Holds what clients call {@code %DLQ%GROUP}; that name belongs to a native group's dead-letter queue. */
    public static final String DEAD_PREFIX = "%DEAD%";

    private TopicNames() {}

    public static String toNative(String clientName) {
        return clientName.startsWith(DLQ_PREFIX) ? DEAD_PREFIX + clientName.substring(DLQ_PREFIX.length()) : clientName;
    }

    public static String toClient(String nativeName) {
        return nativeName.startsWith(DEAD_PREFIX)
                ? DLQ_PREFIX + nativeName.substring(DEAD_PREFIX.length())
                : nativeName;
    }

    /** The group whose retry or dead-letter topic this is, by either name; null for any other topic. */
    public static @Nullable String groupOf(String topic) {
        for (String prefix : List.of(RETRY_PREFIX, DLQ_PREFIX, DEAD_PREFIX)) {
            if (topic.startsWith(prefix)) {
                return topic.substring(prefix.length());
            }
        }
        return null;
    }

    /** Whether the topic has a route of one queue, and looks empty, until its first message creates it. */
    public static boolean isImplicit(String clientName) {
        return clientName.startsWith(RETRY_PREFIX) || clientName.equals(TRACE);
    }
}
