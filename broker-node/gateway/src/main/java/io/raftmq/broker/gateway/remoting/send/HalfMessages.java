package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.common.CheckTerms;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Maps RocketMQ's transactional messages to native transactions. */
final class HalfMessages {
    static final String PRODUCER_GROUP = "PGROUP";

    private static final int PREPARED = 4;
    private static final int TRANSACTION_BITS = 12;

    /** Inverted in a check's state offset, which therefore never equals the held id. It lies above the check's number. */
    private static final long CHECK_MARK = 1L << 33;

    private HalfMessages() {}

    /**
     * The terms of a half message; null for any other. A committed message keeps its transaction's properties, so one that a
     * producer of another group sends on looks like a half message, although nobody will commit it.
     */
    static @Nullable TransactionTerms terms(SendHeader header, Supplier<Duration> firstCheck, Duration checkInterval) {
        boolean marked = Boolean.parseBoolean(header.properties().get(MessageFields.TRANSACTION))
                || (header.sysFlag() & TRANSACTION_BITS) == PREPARED;
        if (!marked
                || SystemTopic.groupOf(header.topic()) != null
                || !header.producerGroup().equals(header.properties().get(PRODUCER_GROUP))) {
            return null;
        }
        if (header.batch()) {
            throw new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL, "a batch cannot be sent in a transaction; send single messages");
        }
        return CheckTerms.of(
                header.producerGroup(), CheckTerms.firstCheckMs(header.properties(), firstCheck.get()), checkInterval);
    }

    /** The {@code tranStateTableOffset} of a check, which the client echoes: the bits that an offset id lacks, and the check's number. */
    static long stateOffset(long heldId, int check) {
        return (heldId & ~OffsetId.POSITION_MASK) | (~heldId & CHECK_MARK) | check;
    }

    /** @param stateOffset from {@link #stateOffset}, or the held id that the send response gave as the queue offset */
    static long heldId(OffsetId id, long stateOffset) {
        return (stateOffset & ~OffsetId.POSITION_MASK) | id.positionBits();
    }

    /** The check that a decision answers. 0 if it was made from the send result, as Flink's sink does while it claims to answer one. */
    static int check(OffsetId id, long stateOffset) {
        return stateOffset == heldId(id, stateOffset) ? 0 : (int) stateOffset;
    }
}
