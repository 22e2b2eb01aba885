package io.raftmq.broker.api;

import io.raftmq.broker.partition.model.QueueAge;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.StartFrom;

/**
 * Where a group starts in a partition in which it has no position.
 *
 * @param timeMs with START_LATEST, when the consumer subscribed; 0 if that is now
 * @param earliestIfYoung RocketMQ's rule, on which applications rely to get the first messages of a new topic
 */
public record GroupStart(StartFrom from, long timeMs, boolean earliestIfYoung) {
    public static GroupStart of(ReceiveRequest request) {
        return new GroupStart(request.getStart(), request.getStartTimeMs(), request.getEarliestIfYoung());
    }

    /** Makes "latest" mean that time, however late a partition hears of the group. */
    public GroupStart subscribedAt(long nowMs) {
        return from == StartFrom.START_LATEST ? new GroupStart(from, nowMs, earliestIfYoung) : this;
    }

    public ReceiveRequest.Builder request() {
        return ReceiveRequest.newBuilder().setStart(from).setStartTimeMs(timeMs).setEarliestIfYoung(earliestIfYoung);
    }

    /**
     * The start in one partition; START_TIME refers to {@link #timeMs}.
     *
     * @param awaited whether the group subscribed before the partition existed, as in a grown or recreated topic
     */
    public StartFrom in(boolean awaited, long logStartOffset, long retainedBytes) {
        if (earliestIfYoung && QueueAge.isYoung(logStartOffset, retainedBytes)) {
            return StartFrom.START_EARLIEST;
        }
        if (from != StartFrom.START_LATEST) {
            return from;
        }
        return awaited ? StartFrom.START_EARLIEST : timeMs > 0 ? StartFrom.START_TIME : from;
    }
}
