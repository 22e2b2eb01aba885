package io.raftmq.broker.gateway.common.lease;

/**
 * A partition that a consumer receives from.
 *
 * @param deadLettersOf the group whose dead letters in the partition are meant, or empty
 */
public record Source(long topicUid, int partition, String deadLettersOf) {}
