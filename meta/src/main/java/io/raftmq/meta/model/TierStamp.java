package io.raftmq.meta.model;

/**
 * The value in the marker of the tier's store that shows which cluster has last used it.
 *
 * @param writer a random number of the process that wrote it, which a copy of that node's disk does not share
 */
public record TierStamp(long writer, long counter) {
    /** Of a marker that was written by hand, or below feature level 5. */
    public static final TierStamp NONE = new TierStamp(0, 0);
}
