package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import org.jspecify.annotations.Nullable;

/** What a classic group needs in order to continue the progress of another kind of consumer. */
public interface OffsetTakeover {
    boolean isOfOtherKind(@Nullable ConsumerGroup group, long epoch);

    <A> Decision.@Nullable Refused<A> toOffsets(String name, long epoch, long version, long nowMs);

    <A> Decision.@Nullable Refused<A> beforeCommit(ConsumerGroup group, long offset, long time);
}
