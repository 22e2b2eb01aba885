package io.raftmq.broker.partition.model;

/**
 * How long a partition keeps its messages.
 *
 * @param maxAgeMs messages older than this (by store time) go; -1 = without limit
 * @param maxBytes when the retained batches are larger than this together, the oldest go; -1 = without limit
 * @param pressedBelow disk pressure: what joined the queue by Raft entries below this one goes, whatever the other two say;
 *     0 = none
 * @param retriesOf the group whose retry topic this is, or empty. What it has not consumed is exempt from the first two limits
 * @param retriesMaxAgeMs the age at which those go all the same; -1 = without limit
 */
public record Retention(long maxAgeMs, long maxBytes, long pressedBelow, String retriesOf, long retriesMaxAgeMs) {

    public static final Retention UNLIMITED = new Retention(-1, -1, 0);

    public Retention(long maxAgeMs, long maxBytes, long pressedBelow) {
        this(maxAgeMs, maxBytes, pressedBelow, "", -1);
    }

    public Retention {
        if (maxAgeMs < -1 || maxBytes < -1 || pressedBelow < 0) {
            throw new IllegalArgumentException("invalid retention: age " + maxAgeMs + ", bytes " + maxBytes
                    + ", disk pressure offset " + pressedBelow);
        }
    }
}
