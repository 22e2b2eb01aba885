package io.raftmq.broker.partition.model.keyed;

import io.raftmq.broker.partition.model.time.Timeline;

/**
 * The keys that a table took in one period. They are deleted together.
 *
 * @param id the group time at which it was opened
 * @param keys a key that was written again after it expired counts twice
 * @param lastWriteMs group time of the latest write
 * @param expiresAtMs the latest expiry of its keys
 */
public record Generation(long id, long keys, long lastWriteMs, long expiresAtMs) {
    public static Generation empty(long id) {
        return new Generation(id, 0, 0, 0);
    }

    public Generation withKey(long nowMs, long keyExpiresAtMs) {
        return new Generation(id, keys + 1, nowMs, Math.max(expiresAtMs, keyExpiresAtMs));
    }

    public Generation withoutKey() {
        return new Generation(id, keys - 1, lastWriteMs, expiresAtMs);
    }

    /** Whether none of its keys is in force, given that none lasts longer than {@code maxAgeMs}. */
    public boolean isExpired(Timeline timeline, long nowMs, long maxAgeMs) {
        long timeMs = timeline.timeFor(lastWriteMs, nowMs);
        return keys == 0 || expiresAtMs <= timeMs || timeMs - lastWriteMs >= maxAgeMs;
    }
}
