package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.StateSizes;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.StateUsage;
import io.raftmq.client.wire.ErrorCode;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Refuses new dedupe keys, claims or timers while that kind takes more than the disks allow this partition. */
public final class StateRoom {
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final PartitionState applied;
    private long limitBytes = UNLIMITED;

    public StateRoom(PartitionState applied) {
        this.applied = applied;
    }

    /** Sets the size that each kind may reach, for the decisions that follow. */
    public void limit(long bytes) {
        limitBytes = bytes;
    }

    <A> Decision.@Nullable Refused<A> refusesDedupeKeys() {
        return check(StateSizes::dedupeKeys, "dedupe keys", "shorten the topic's dedupe window");
    }

    public <A> Decision.@Nullable Refused<A> refusesClaims() {
        return check(StateSizes::claims, "claims", "wait until some expire, and keep successes for a shorter time");
    }

    <A> Decision.@Nullable Refused<A> refusesTimers() {
        return check(StateSizes::timers, "delayed messages", "cancel some");
    }

    private <A> Decision.@Nullable Refused<A> check(ToLongFunction<StateSizes> size, String kind, String advice) {
        return limitBytes == UNLIMITED || size.applyAsLong(StateUsage.sizes(applied)) < limitBytes
                ? null
                : Decision.Refused.lasting(
                        ErrorCode.DISK_FULL,
                        "the disks are nearly full, and the partition's " + kind
                                + " have used up their share, so new ones are refused; free or add disk space, or "
                                + advice);
    }
}
