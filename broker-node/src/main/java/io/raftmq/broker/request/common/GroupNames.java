package io.raftmq.broker.request.common;

import io.raftmq.broker.partition.model.DeadLetterNames;

/** The name under which a partition knows who consumes. */
public final class GroupNames {
    private GroupNames() {}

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
