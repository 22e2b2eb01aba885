package io.raftmq.broker.request.common;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetadataImage;

/** The name under which a partition knows who consumes. */
public final class GroupNames {
    private GroupNames() {}

    /** Refuses a native consumer that names a group of RocketMQ clients. */
    public static void requireNative(MetadataImage image, String group) {
        if (image.group(group)
                .filter(known -> known.classic() && !known.subscriptions().isEmpty())
                .isPresent()) {
            throw new InvalidRequestException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + group
                            + " is used by RocketMQ's classic clients: once they have stopped, a push, simple or stream"
                            + " consumer can continue it");
        }
    }

    /**
     * That of a group that consumes the partition's messages, or another group's dead letters.
     *
     * @param group as the request names it
     * @param deadLettersOf the other group, or empty
     */
    public static String inPartition(String group, String deadLettersOf) {
        InvalidRequestException.require(
                !DeadLetterNames.isReader(group) && !DeadLetterNames.isReader(deadLettersOf),
                "a group name must not contain a slash");
        return DeadLetterNames.of(deadLettersOf, group);
    }
}
