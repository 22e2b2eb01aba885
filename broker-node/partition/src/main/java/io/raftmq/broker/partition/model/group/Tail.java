package io.raftmq.broker.partition.model.group;

/**
 * What is stored about the tail of one lane, besides its runs.
 *
 * @param first the offset of its first message
 * @param keptEnd the offset up to which its messages outlive retention
 * @param kept how many those are. It may be too low, for messages that retention passed while they were in memory
 */
public record Tail(long first, long keptEnd, long kept) {
    /** So many messages of each tail outlive retention without counting against the group's limit. Part of the stored format. */
    public static final int ALWAYS_KEPT = 1_000;

    /** The kept messages that count against the group's limit. */
    long excess() {
        return Math.max(0, kept - ALWAYS_KEPT);
    }

    Tail startingAt(long offset) {
        return new Tail(offset, keptEnd, kept);
    }

    /** After a run has joined the tail (1) or left it (-1). */
    Tail plus(Run run, int sign) {
        long keptOfRun = Math.max(0, Math.min(run.end(), keptEnd) - run.first());
        return new Tail(Math.min(first, run.first()), keptEnd, Math.max(0, kept + sign * keptOfRun));
    }

    /** After retention has passed a run of the tail. */
    Tail keeping(Run run) {
        return run.end() <= keptEnd
                ? this
                : new Tail(first, run.end(), kept + run.end() - Math.max(keptEnd, run.first()));
    }
}
