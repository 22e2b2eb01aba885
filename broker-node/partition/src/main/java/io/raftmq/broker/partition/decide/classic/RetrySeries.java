package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.client.wire.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Each classic retry that a group cannot read moves the group back to the original, and its consumer then repeats all that it has not
 * committed. Reads therefore wait for the last retry of a series.
 */
public final class RetrySeries {
    /** A lite pull group's retries come in rounds that are far apart. */
    private static final int PULL_WAIT_MS = 3_000;

    private static final int PULL_RETRY_MS = 500;

    /** After a takeover they come whenever they are due. Fetches wait less, and only in every other turn, so that they never starve. */
    private static final int FETCH_WAIT_MS = 200;

    private static final int TURN_MS = 5_000;

    /** By {@link Now#leadingMs}. */
    private record Series(long firstMs, long lastMs) {}

    private final Map<String, Series> byGroup = new HashMap<>();

    /** A retry is about to move the group back. */
    public void adopting(String group, Now now) {
        long nowMs = now.leadingMs();
        byGroup.values().removeIf(series -> nowMs - series.lastMs() >= PULL_WAIT_MS);
        byGroup.merge(group, new Series(nowMs, nowMs), (known, next) -> new Series(known.firstMs(), nowMs));
    }

    /** Null unless a classic pull that has not followed the move must wait. */
    <A> Decision.@Nullable Refused<A> holdPull(String group, Now now) {
        Series series = byGroup.get(group);
        return series != null && now.leadingMs() - series.lastMs() < PULL_WAIT_MS ? busy(group, PULL_RETRY_MS) : null;
    }

    /** Null unless a native consumer's fetch must wait. */
    public <A> Decision.@Nullable Refused<A> holdFetch(String group, Now now) {
        Series series = byGroup.get(group);
        boolean held = series != null
                && now.leadingMs() - series.lastMs() < FETCH_WAIT_MS
                && (now.leadingMs() - series.firstMs()) / TURN_MS % 2 == 0;
        return held ? busy(group, FETCH_WAIT_MS) : null;
    }

    private static <A> Decision.Refused<A> busy(String group, int retryMs) {
        return new Decision.Refused<>(
                ErrorCode.BUSY, "group " + group + " is being given the originals of its retries", retryMs);
    }
}
