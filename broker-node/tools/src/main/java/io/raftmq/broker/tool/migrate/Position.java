package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;
import java.util.List;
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
        boolean uncertain,
        History history) {
    static final Position NONE = new Position(null, 0, 0, 0, 0, -1, false, History.EMPTY);

    private static final String FORMAT = "2";

    static Position parse(String text) {
        boolean first = text.startsWith("1 ");
        int count = first ? 8 : 9;
        String[] parts = text.split(" ", count);
        if (parts.length != count || !(first || parts[0].equals(FORMAT))) {
            return NONE; // such as after an offset reset; the log has the truth
        }
        return new Position(
                SourceQueue.parse(parts[count - 1]),
                Long.parseLong(parts[1]),
                Integer.parseInt(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]),
                Long.parseLong(parts[5]),
                Boolean.parseBoolean(parts[6]),
                first ? History.UNKNOWN : History.parse(parts[7]));
    }

    String text() {
        return FORMAT + " " + next + " " + epoch + " " + sequence + " " + offset + " " + firstDirect + " " + uncertain
                + " " + history.text() + " " + queue;
    }

    /** Continues at another source offset. */
    Position at(SourceQueue source, long sourceOffset) {
        return new Position(source, sourceOffset, epoch, sequence, offset, firstDirect, uncertain, history);
    }

    /** Gives up on the removed messages. */
    Position certain(long nowMs) {
        return new Position(queue, next, epochAbove(epoch, nowMs), 0, offset, firstDirect, false, history);
    }

    /** The epoch of removed messages is unknown, so the time serves as a higher one. */
    static int epochAbove(int known, long nowMs) {
        return (int) Math.max(known + 1L, nowMs / 60_000);
    }

    Position afterTrim(long logStart) {
        return new Position(queue, next, epoch, sequence, logStart, firstDirect, true, history);
    }

    Position withNextEpoch() {
        return new Position(queue, next, epoch + 1, 0, offset, firstDirect, uncertain, history);
    }

    /** Other producers' messages lie between this position and {@code end}. */
    Position afterDirect(long end) {
        return end <= offset
                ? this
                : new Position(
                        queue, next, epoch, sequence, end, firstDirect < 0 ? offset : firstDirect, uncertain, history);
    }

    Position with(History changed) {
        return new Position(queue, next, epoch, sequence, offset, firstDirect, uncertain, changed);
    }

    /** A batch of copies ends at {@code end}. If it begins below {@link #next}, a mirror has accepted a rewind. */
    Position afterCopies(List<MessageRecord> copies, int batchEpoch, long firstSequence, long end) {
        long first = SourceMessage.offsetOf(copies.get(0));
        MessageRecord last = copies.get(copies.size() - 1);
        History before = first < next ? history.rewound(end - copies.size(), first) : history;
        return new Position(
                SourceMessage.queueOf(last),
                SourceMessage.offsetOf(last) + 1,
                batchEpoch,
                firstSequence + copies.size(),
                end,
                firstDirect,
                false,
                before.endingWith(last));
    }
}
