package io.raftmq.broker.migrate;

import org.jspecify.annotations.Nullable;

/**
 * How far a partition has been mirrored. Any position that was once true stays a valid place to start reading the log from, so
 * checkpoints need neither be current nor be written in order.
 *
 * @param queue what the partition mirrors; null while it is not assigned
 * @param next the source offset to copy next
 * @param epoch with {@code sequence}, the producer state that the next batch must have
 * @param offset the partition's end offset at the time
 * @param firstDirect the offset of the first message that is not a copy; -1 if there is none
 * @param uncertain retention removed messages after {@code offset} before they were read, so there may have been later copies
 */
record Position(
        @Nullable SourceQueue queue,
        long next,
        int epoch,
        long sequence,
        long offset,
        long firstDirect,
        boolean uncertain) {
    static final Position NONE = new Position(null, 0, 0, 0, 0, -1, false);

    private static final String FORMAT = "1";

    static Position parse(String text) {
        String[] parts = text.split(" ", 8);
        if (parts.length != 8 || !parts[0].equals(FORMAT)) {
            return NONE; // such as after an offset reset; the log has the truth
        }
        return new Position(
                SourceQueue.parse(parts[7]),
                Long.parseLong(parts[1]),
                Integer.parseInt(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]),
                Long.parseLong(parts[5]),
                Boolean.parseBoolean(parts[6]));
    }

    String text() {
        return FORMAT + " " + next + " " + epoch + " " + sequence + " " + offset + " " + firstDirect + " " + uncertain
                + " " + queue;
    }

    /** Continues at another source offset. */
    Position at(SourceQueue source, long sourceOffset) {
        return new Position(source, sourceOffset, epoch, sequence, offset, firstDirect, uncertain);
    }

    /** Gives up on the removed messages. Their epoch is unknown, so the time serves as a higher one. */
    Position certain(long nowMs) {
        return new Position(queue, next, (int) Math.max(epoch + 1L, nowMs / 60_000), 0, offset, firstDirect, false);
    }

    Position afterTrim(long logStart) {
        return new Position(queue, next, epoch, sequence, logStart, firstDirect, true);
    }

    Position withNextEpoch() {
        return new Position(queue, next, epoch + 1, 0, offset, firstDirect, uncertain);
    }

    /** Other producers' messages lie between this position and {@code end}. */
    Position afterDirect(long end) {
        return end <= offset
                ? this
                : new Position(queue, next, epoch, sequence, end, firstDirect < 0 ? offset : firstDirect, uncertain);
    }

    /** A batch of copies ends at {@code end}, with the copy of source offset {@code last}. */
    Position afterCopies(SourceQueue source, long last, int batchEpoch, long nextSequence, long end) {
        return new Position(source, last + 1, batchEpoch, nextSequence, end, firstDirect, false);
    }
}
