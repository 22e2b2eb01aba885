package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.group.LaneCounts;

/**
 * What one group has not consumed in a partition.
 *
 * @param offset its cursor, committed offset or slowest member's offset; -1 if it has not started
 * @param retrying messages in retry backoff; one whose backoff is over is ready
 * @param oldestUnacked the offset of the first message that it has not acknowledged; -1 if it reads dead letters
 * @param oldestReady the offset of the first message that is ready for its first delivery
 */
public record GroupBacklog(
        long offset,
        long lag,
        long inFlight,
        long retrying,
        LaneCounts lanes,
        long deadLetters,
        long oldestUnacked,
        long oldestReady) {}
