package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.RestoreRecord;
import io.raftmq.broker.partition.model.OffsetReuse;
import io.raftmq.broker.partition.model.group.ClassicMarks;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicPull;
import java.util.HashSet;
import java.util.Set;

/**
 * RocketMQ's clients do not notice a recovery, and may come with a position in the history that it lost. A position beyond both the
 * cut and the committed offset therefore counts only from a verified client: one that has pulled from a valid position since.
 */
final class LostPositions {
    /** Once a group's list is full, all its clients count as verified. */
    static final int MAX_VERIFIED = 500;

    private static final int AWAIT_HEARTBEAT_MS = 500;

    private final PartitionState applied;

    LostPositions(PartitionState applied) {
        this.applied = applied;
    }

    void expectIfNew(Pipeline pipeline, long nowMs) {
        if (applied.head.endOffset() == 0
                && applied.head.reuse().equals(OffsetReuse.NONE)
                && pipeline.refused() == null) {
            pipeline.append(new RestoreRecord.ReuseOffsets(), pipeline.time(nowMs));
        }
    }

    boolean arePossible(long nowMs) {
        return applied.head.reuse().isRecent(nowMs);
    }

    /** @param client empty if it is not known */
    boolean isUnverified(String client, ClassicQueue queue, long nowMs) {
        Set<Integer> verified = queue.marks().verified();
        return arePossible(nowMs)
                && verified.size() < MAX_VERIFIED
                && !verified.contains(hash(client))
                && verify(client, queue.marks()).fit();
    }

    /** @param push such a consumer may have sent back any message after the committed offset, and those retries may be lost too */
    boolean mayBeLost(String client, long offset, boolean push, ClassicQueue queue, long nowMs) {
        long certain = push && queue.offset() >= 0 ? applied.head.logStart() : firstDoubtful();
        return offset > Math.max(queue.offset(), certain) && isUnverified(client, queue, nowMs);
    }

    long firstDoubtful() {
        return Math.max(applied.head.reuse().firstOffset(), applied.head.logStart());
    }

    boolean mayBeLost(ClassicPull pull, long offset, ClassicQueue queue, long nowMs) {
        boolean push = pull.getCommitOffset() > 0 && !pull.getBroadcast();
        return pull.getOwnOffset()
                && mayBeLost(pull.getClientId(), offset, push, pull.getBroadcast() ? queue.at(0) : queue, nowMs);
    }

    static Decision.Refused<ClassicQueue> refusal(ClassicPull pull, long offset) {
        return pull.getClientId().isEmpty()
                ? new Decision.Refused<>(
                        ErrorCode.BUSY,
                        "after a recovery, the consumer continues with its next heartbeat",
                        AWAIT_HEARTBEAT_MS)
                : refusal(offset);
    }

    static Decision.Refused<ClassicQueue> refusal(long offset) {
        return new Decision.Refused<>(
                ErrorCode.POSITION_RESET,
                "offset " + offset
                        + " may be from before the cluster's recovery; the consumer must pull from this queue first",
                0);
    }

    ClassicMarks verify(String client, ClassicMarks marks) {
        Set<Integer> verified = new HashSet<>(marks.verified());
        verified.add(hash(client));
        return marks.withVerified(verified);
    }

    /** Drops the list once it is no longer needed, since every commit writes it. */
    ClassicQueue expire(ClassicQueue queue, long nowMs) {
        return queue.marks().verified().isEmpty() || arePossible(nowMs)
                ? queue
                : queue.with(queue.marks().withVerified(Set.of()));
    }

    private int hash(String client) {
        return (applied.head.reuse().raftIndex() + " " + client).hashCode();
    }
}
