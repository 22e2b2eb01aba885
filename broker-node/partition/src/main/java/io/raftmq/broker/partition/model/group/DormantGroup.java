package io.raftmq.broker.partition.model.group;

import org.jspecify.annotations.Nullable;

/**
 * The summary of a group that was evicted from memory, as of its eviction. Listings read it instead of the group's rows.
 *
 * @param position the cursor, committed offset or slowest member's offset; -1 if the group has not started
 * @param committed takes precedence over the group's own row
 * @param oldestCommitMs the last commit of the group, or of its longest idle broadcast member
 * @param logStart the partition's first offset
 * @param reached the number of offsets that the group had reached, or that were deleted
 */
public record DormantGroup(
        String name,
        int number,
        long subscriptionVersion,
        long position,
        @Nullable CommittedOffset committed,
        long oldestCommitMs,
        long outstanding,
        long leased,
        long deadLetters,
        long members,
        long logStart,
        long reached) {
    public DormantGroup with(CommittedOffset other) {
        return new DormantGroup(
                name,
                number,
                subscriptionVersion,
                position,
                other,
                oldestCommitMs,
                outstanding,
                leased,
                deadLetters,
                members,
                logStart,
                reached);
    }
}
