package io.raftmq.spring;

import io.raftmq.client.ConsumeResult;

/** Is told of each listener call. It keeps Micrometer, which is optional, out of the listeners' classes. */
interface ListenerObserver {
    void called(String group, String topic, ConsumeResult.Outcome outcome, long nanos);
}
