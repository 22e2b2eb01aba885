package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.client.wire.SystemTopic;

/** Translates the name that a group has in a partition into the group and topic that users know. */
public final class GroupKeys {
    private GroupKeys() {}

    public static String group(String nameInPartition) {
        return DeadLetterNames.readerOf(nameInPartition);
    }

    /** The topic itself; for a reader of dead letters, the name under which it subscribes to those of this topic. */
    public static String topic(String nameInPartition, String topic) {
        String owner = DeadLetterNames.queueOf(nameInPartition);
        return owner == null ? topic : SystemTopic.DLQ.of(owner, topic);
    }
}
