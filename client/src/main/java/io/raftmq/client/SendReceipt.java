package io.raftmq.client;

import java.time.Instant;

/**
 * Confirms that a quorum of the partition's replicas has fsynced a message or, with {@link FlushMode#ASYNC}, written
 * it.
 *
 * @param messageId the message's id; for a delayed message, the id that cancels it
 * @param offset the offset, or -1 for a delayed message, which has none until it is due
 * @param storeTime when the partition's leader accepted the message, in group time
 * @param duplicate whether the message was already stored, by an earlier attempt or under the same dedupe key; it is
 *     stored only once
 */
public record SendReceipt(
        MessageId messageId, String topic, int partition, long offset, Instant storeTime, boolean duplicate) {}
