package io.raftmq.broker.partition.model.transaction;

/**
 * The bounds a partition's leader keeps for transactions; no part of the replicated format.
 *
 * @param maxOpen open transactions of one producer group; all groups together have fewer than twice as many
 * @param maxAsked questions to one producer group without an answer
 * @param maxAskedPerSecond questions to one producer group within a second
 * @param patienceMs a question without an answer for so long counts as unheard, and makes room for another
 * @param remembered of so many of the last held ids the decisions are remembered, and of up to a tenth more
 * @param rememberedMs a transaction's decision is remembered at least this long, however many ids follow
 */
public record TransactionLimits(
        int maxOpen, int maxAsked, int maxAskedPerSecond, long patienceMs, long remembered, long rememberedMs) {
    /** 100,000 open; 256 questions out and 500 a second to each group; 30 s for an answer; 1,000,000 ids, and 10 min. */
    public static final TransactionLimits DEFAULT =
            new TransactionLimits(100_000, 256, 500, 30_000, 1_000_000, 600_000);

    public TransactionLimits {
        if (maxOpen < 1 || maxAsked < 1 || maxAskedPerSecond < 1 || patienceMs < 1 || remembered < 10) {
            throw new IllegalArgumentException("every limit must be at least 1, and remembered ids at least 10");
        }
    }
}
