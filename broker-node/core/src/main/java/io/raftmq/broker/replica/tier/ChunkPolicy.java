package io.raftmq.broker.replica.tier;

import io.raftmq.meta.model.LocalRetention;

/** When unarchived messages are uploaded. A local retention below the chunk's size or age could otherwise not be met. */
record ChunkPolicy(int bytes, long ageMs) {
    /** The time until a chunk is due although it is not full; 0 if it is due now. */
    long dueInMs(LocalRetention local, long unarchivedBytes, long oldestAgeMs) {
        if (local.bytes() > 0 && unarchivedBytes > local.bytes()) {
            return 0;
        }
        return Math.max(0, (local.ms() > 0 ? Math.min(ageMs, local.ms()) : ageMs) - oldestAgeMs);
    }

    /** An upload to S3 holds its chunk twice. Together they take a fifth of the heap, unless it is very small. */
    int concurrency(long heapBytes) {
        return (int) Math.max(2, Math.min(8, heapBytes / 10 / bytes));
    }
}
