package io.raftmq.broker.partition.model;

/**
 * How long a partition keeps its messages.
 *
 * @param maxAgeMs messages older than this (by store time) go; -1 = without limit
 * @param maxBytes when the retained batches are larger than this together, the oldest go; -1 = without limit
 * @param pressedBelow disk pressure: what joined the queue by Raft entries below this one goes, whatever the other two say;
 *     0 = none
 */
public record Retention(long maxAgeMs, long maxBytes, long pressedBelow) {
    public Retention {
        if (maxAgeMs < -1 || maxBytes < -1 || pressedBelow < 0) {
            throw new IllegalArgumentException("invalid retention: age " + maxAgeMs + ", bytes " + maxBytes
                    + ", disk pressure offset " + pressedBelow);
        }
    }
}
