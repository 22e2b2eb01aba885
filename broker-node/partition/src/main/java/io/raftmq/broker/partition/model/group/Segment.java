package io.raftmq.broker.partition.model.group;

import io.raftmq.broker.partition.model.ledger.Disposition;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring messages that a cursor goes over, and what becomes of them.
 *
 * @param count how many, at least 1; within an int unless they are passed over
 * @param fate what becomes of them
 * @param lane the lane they belong to, 0 = none
 */
public record Segment(long count, Fate fate, long lane) {
    /** What becomes of messages at a cursor, and its number in the format. */
    public enum Fate {
        /** Not for this cursor. Below feature level 4 it also stands for the fates that have a disposition. */
        PASSED(0),
        /** Delivered, for the first time. */
        LEASED(1),
        /** They wait for earlier members of their lane. */
        PARKED(2),
        /** On offer at once, never delivered as far as is known. */
        WAITING(3),
        /** The group's filter drops them. */
        FILTERED(4),
        /** Their time to live is over. */
        EXPIRED(5),
        /** Acknowledged under a lease that was lost with its leader. */
        ACKED(6);

        private final int code;

        Fate(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Null unless the group has finished with the messages. */
        public @Nullable Disposition disposition() {
            return switch (this) {
                case FILTERED -> Disposition.FILTERED;
                case EXPIRED -> Disposition.EXPIRED;
                case ACKED -> Disposition.ACKNOWLEDGED;
                case PASSED, LEASED, PARKED, WAITING -> null;
            };
        }
    }

    public Segment {
        if (count < 1 || (fate != Fate.PASSED && count > Integer.MAX_VALUE)) {
            throw new IllegalArgumentException("invalid segment length " + count);
        }
    }

    /** A segment outside of lanes. */
    public static Segment of(long count, Fate fate) {
        return new Segment(count, fate, 0);
    }
}
