package io.raftmq.broker.partition.model.lite;

import io.raftmq.client.wire.KeyHash;

/**
 * One member's subscription to one lite topic.
 *
 * @param evicted another member has taken the lite topic over, and this one still lists it
 */
public record LiteSubscription(String name, long sinceMs, boolean evicted) {
    public long lane() {
        return KeyHash.of(name);
    }
}
