package io.raftmq.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The position at which a copied group starts in one partition.
 *
 * @param offset the first undelivered or the committed offset; -1 if the source had no progress there
 * @param stateAt the group time of the copied state; null if the source had no progress there, or if an earlier attempt
 *     of the call copied this partition
 */
public record GroupCopy(
        TopicPartition partition, long offset, @Nullable Instant stateAt) {}
