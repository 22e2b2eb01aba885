package io.raftmq.broker.gateway.remoting.route;

import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicAttributes;

/** A topic's queues and permission bits, as routes and tools show them. */
public record QueueCounts(int read, int write, int permission) {
    public static final int READABLE = 4;
    public static final int WRITABLE = 2;

    public static QueueCounts of(int queues) {
        return new QueueCounts(queues, queues, READABLE | WRITABLE);
    }

    public static QueueCounts of(Topic topic) {
        TopicAttributes attributes = topic.config().attributes();
        return new QueueCounts(
                topic.readQueues(),
                topic.writeQueues(),
                (attributes.readDisabled() ? 0 : READABLE) | (attributes.writeDisabled() ? 0 : WRITABLE));
    }

    /** How many queues are read or written. */
    public int inUse() {
        return Math.max(read, write);
    }
}
