package io.raftmq.rocketmq.combination;

/** A producer of one protocol, with its library's default timeouts and retries. All workloads share it. */
interface Sender extends AutoCloseable {
    /** Returns when the message is acknowledged. */
    void send(TrackedMessage message) throws Exception;
}
