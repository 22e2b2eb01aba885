package io.raftmq.broker.partition.model.tier;

/**
 * The retained messages of some Raft entries.
 *
 * @param endOffset the offset after the last one that they added to the queue
 * @param hasBodies whether retries, dead letters, or timed or transactional messages refer to them. Those may have other offsets
 */
public record EntryContents(long firstOffset, long endOffset, boolean hasBodies) {
    private static final String BODIES = "retries, dead letters, or timed or transactional messages";

    /** For example "offsets 3 to 5 of orders/0". */
    public String describe(String partition) {
        if (endOffset <= firstOffset) {
            return (hasBodies ? BODIES : "no retained message") + " of " + partition;
        }
        return (endOffset - firstOffset == 1
                        ? "offset " + firstOffset
                        : "offsets " + firstOffset + " to " + (endOffset - 1))
                + " of " + partition + (hasBodies ? ", with " + BODIES : "");
    }
}
