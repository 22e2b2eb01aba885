package io.raftmq.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The position at which a group starts in a partition that it has never consumed. It has no effect afterwards; use
 * {@link Admin#resetOffset} to move a group.
 *
 * @param time the group starts at the first message stored at or after this time; null unless the kind is TIME
 */
public record StartFrom(Kind kind, @Nullable Instant time) {
    /** The kinds of start position. */
    public enum Kind {
        EARLIEST,
        LATEST,
        TIME
    }

    public StartFrom {
        Checks.notNull(kind, "kind");
        Checks.require(
                (kind == Kind.TIME) == (time != null),
                "a time is required when starting from a time and not allowed otherwise");
    }

    /** Starts at the oldest retained message. */
    public static StartFrom earliest() {
        return new StartFrom(Kind.EARLIEST, null);
    }

    /**
     * Starts at the end. The group receives at least everything sent after {@code start()}, or the first poll or
     * receive, has returned. Topics and partitions created after the group subscribed are read from their first
     * message.
     */
    public static StartFrom latest() {
        return new StartFrom(Kind.LATEST, null);
    }

    public static StartFrom time(Instant time) {
        return new StartFrom(Kind.TIME, time);
    }
}
