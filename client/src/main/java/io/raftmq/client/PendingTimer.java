package io.raftmq.client;

import java.time.Instant;

/**
 * A delayed message that has not fired yet.
 *
 * @param messageId the id from the message's {@link SendReceipt}
 * @param deliverAt when the message is due
 * @param storeTime when it was stored, in the partition's group time
 */
public record PendingTimer(MessageId messageId, String topic, Instant deliverAt, Instant storeTime) {}
