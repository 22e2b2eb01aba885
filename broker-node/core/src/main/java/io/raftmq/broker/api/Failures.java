package io.raftmq.broker.api;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.store.GroupId;
import org.jspecify.annotations.Nullable;

/** Makes the wire's failures. */
public final class Failures {
    private static final int MAX_MESSAGE = 1_024;
    private static final int RETRY_MEMORY_MS = 100;
    private static final int RETRY_UNAVAILABLE_MS = 1_000;

    private Failures() {}

    /** Nothing was done. */
    public static Failure of(ErrorCode code, String message) {
        return of(code, message, 0);
    }

    /** Nothing was done; asking again makes sense after so many milliseconds. */
    public static Failure of(ErrorCode code, String message, int retryAfterMs) {
        return Failure.newBuilder()
                .setCode(code.id())
                .setMessage(
                        Printable.line(message.length() > MAX_MESSAGE ? message.substring(0, MAX_MESSAGE) : message))
                .setRetryAfterMs(retryAfterMs)
                .build();
    }

    /** A read without memory. {@code neededBytes} is the stored size of its messages, or 0 once it has waited in vain. */
    public static Failure noResponseMemory(long neededBytes) {
        return of(
                        ErrorCode.BUSY,
                        "the node's response memory is full; retry later, or raise net.max-response-memory",
                        RETRY_MEMORY_MS)
                .toBuilder()
                .setNeededBytes(neededBytes)
                .build();
    }

    /** Archived messages cannot be read now, because the tier store is slow or down. */
    public static Failure archiveUnavailable(String message, int retryAfterMs) {
        return of(ErrorCode.BUSY, message, retryAfterMs).toBuilder()
                .setArchiveUnavailable(true)
                .build();
    }

    /** See {@link BrokerApi#isUnavailable}. */
    public static Failure unavailable(GroupId group) {
        boolean metadata = group.equals(GroupId.METADATA);
        return of(
                metadata ? ErrorCode.NOT_META_LEADER : ErrorCode.NOT_LEADER,
                (metadata ? "the metadata group" : "partition " + group.partition())
                        + " has no leader, because too many of its nodes are down; see raftmq doctor",
                RETRY_UNAVAILABLE_MS);
    }

    /** Somebody else leads; {@code outcomeUnknown} says that the request may yet take effect. */
    public static Failure notLeader(ErrorCode code, String message, @Nullable LeaderHint hint, boolean outcomeUnknown) {
        Failure.Builder failure = of(code, message).toBuilder().setOutcomeUnknown(outcomeUnknown);
        if (hint != null) {
            failure.setLeader(hint);
        }
        return failure.build();
    }
}
