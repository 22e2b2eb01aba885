package io.raftmq.broker.tool.migrate;

/** A queue of one topic at the source. The order is that in which RocketMQ's producers list queues for a selector. */
record SourceQueue(String broker, int id) implements Comparable<SourceQueue> {
    static SourceQueue parse(String text) {
        int colon = text.lastIndexOf(':');
        return new SourceQueue(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    @Override
    public int compareTo(SourceQueue other) {
        int byBroker = broker.compareTo(other.broker);
        return byBroker != 0 ? byBroker : Integer.compare(id, other.id);
    }

    @Override
    public String toString() {
        return broker + ":" + id;
    }
}
