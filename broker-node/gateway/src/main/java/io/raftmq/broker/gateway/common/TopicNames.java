package io.raftmq.broker.gateway.common;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;

/** The topics that RocketMQ gives a special meaning, and their names in RaftMQ. */
public final class TopicNames {
    /** Its route stands in for that of a topic that the first send will create. */
    public static final String AUTO_CREATE = "TBW102";

    public static final String TRACE = "RMQ_SYS_TRACE_TOPIC";

    // As in RocketMQ, each broker name is also a system topic, to which mqadmin sends its test messages.
    public static final String BROKER = "raftmq";
    public static final String SECOND_BROKER = "raftmq-2";

    private TopicNames() {}

    /** Whether a route request asks for {@link #AUTO_CREATE}. Client 4.3.0 uses another name, which a real topic may have. */
    public static boolean isAutoCreate(String name, MetadataImage image) {
        return name.equals(AUTO_CREATE)
                || (name.equals("AUTO_CREATE_TOPIC_KEY") && image.topic(name).isEmpty());
    }

    public static String toNative(String clientName) {
        return SystemTopic.DLQ.matches(clientName) && !SystemTopic.isNarrowed(clientName)
                ? SystemTopic.DEAD.of(SystemTopic.DLQ.group(clientName))
                : clientName;
    }

    public static String toClient(String nativeName) {
        return SystemTopic.DEAD.matches(nativeName)
                ? SystemTopic.DLQ.of(SystemTopic.DEAD.group(nativeName))
                : nativeName;
    }

    /** Whether the topic has a route of one queue, and looks empty, until its first message creates it. */
    public static boolean isImplicit(String clientName) {
        return SystemTopic.RETRY.matches(clientName)
                || clientName.equals(TRACE)
                || clientName.equals(BROKER)
                || clientName.equals(SECOND_BROKER);
    }
}
