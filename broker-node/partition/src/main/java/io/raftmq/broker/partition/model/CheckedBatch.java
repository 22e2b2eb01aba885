package io.raftmq.broker.partition.model;

import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageHeads;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A producer's batch whose head, traits, size and CRC were checked; the only kind a partition takes. Made on the thread that
 * read the request, so that the partition's own thread need not touch each byte.
 *
 * @param header its head
 * @param traits what of its messages the partition must know
 * @param index by what its messages are found
 * @param bytes the whole batch, from position 0 to the limit; must not change until it was decided
 * @param delaysMs by slot: the delay that a timed message asks for instead of its delivery time, or 0; empty if all are 0
 * @param replacement set if its one message has a timer key
 */
public record CheckedBatch(
        BatchHeader header,
        BatchTraits traits,
        BatchIndex index,
        ByteBuffer bytes,
        List<Long> delaysMs,
        @Nullable Replacement replacement) {
    /**
     * @param timerKey the hash of the key whose pending timer is replaced
     * @param access whose timers the sender may replace
     */
    public record Replacement(long timerKey, HeldAccess access) {}

    /** A batch is never larger than this, whatever the settings: with its entry's head it must fit a Raft entry. */
    public static final int MAX_BYTES = (8 << 20) - 64;

    /** A batch of several messages, some of which may be too large, is not decompressed beyond this; no client makes such. */
    private static final int MAX_LOOKED_INTO = 16 << 20;

    /**
     * Checks a produce request's payload.
     *
     * @param payload exactly one batch between position and limit
     * @param maxMessageBytes the topic's limit for one message; a batch with one above it is refused
     * @throws BatchRefusedException saying why, with MALFORMED, MESSAGE_TOO_LARGE or CORRUPT_BATCH
     */
    public static CheckedBatch check(ByteBuffer payload, int maxMessageBytes) {
        ByteBuffer bytes = payload.slice();
        if (bytes.limit() > MAX_BYTES) {
            throw new BatchRefusedException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a batch may have at most " + MAX_BYTES + " bytes, not " + bytes.limit());
        }
        BatchHeader header;
        try {
            header = BatchHeader.read(bytes, 0);
        } catch (MalformedException e) {
            throw new BatchRefusedException(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
        if (header.totalBytes() != bytes.limit()) {
            throw new BatchRefusedException(
                    ErrorCode.MALFORMED,
                    "the payload has " + bytes.limit() + " bytes, but its batch header says " + header.totalBytes());
        }
        if (header.count() == 1 && header.uncompressedSize() > maxMessageBytes) {
            throw tooLarge(header.uncompressedSize(), maxMessageBytes);
        }
        if (header.firstSequence() > Long.MAX_VALUE - header.count()) {
            throw new BatchRefusedException(ErrorCode.MALFORMED, "sequence " + header.firstSequence() + " overflows");
        }
        if (!header.crcMatches(bytes, 0)) {
            throw new BatchRefusedException(
                    ErrorCode.CORRUPT_BATCH,
                    "the batch's CRC32C does not match; it was corrupted in transit: send it again");
        }
        try {
            checkSizes(header, bytes, maxMessageBytes);
            return new CheckedBatch(
                    header,
                    BatchTraits.read(bytes, 0, header),
                    inOrder(BatchIndex.read(bytes, 0, header)),
                    bytes,
                    List.of(),
                    null);
        } catch (MalformedException e) {
            throw new BatchRefusedException(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /** @throws BatchRefusedException with INVALID_ARGUMENT if they are not this batch's */
    public CheckedBatch withDelays(List<Long> asked) {
        if (asked.isEmpty()) {
            return this;
        }
        if (header.kind() != BatchKind.TIMED
                || asked.size() != header.count()
                || asked.stream().anyMatch(delay -> delay < 0)) {
            throw new BatchRefusedException(
                    ErrorCode.INVALID_ARGUMENT,
                    "delays_ms needs a timed batch, and a value of 0 or more for each of its messages");
        }
        return new CheckedBatch(header, traits, index, bytes, asked, replacement);
    }

    /** @throws BatchRefusedException with INVALID_ARGUMENT if the batch cannot have this timer key */
    public CheckedBatch withTimerKey(String key, HeldAccess access) {
        long hash = BatchIndex.ofTimerKey(key);
        if (header.kind() != BatchKind.TIMED
                || header.count() != 1
                || traits.hasDedupe()
                || traits.get(0).hasLane()
                || !index.hashes().contains(new BatchIndex.Entry(0, hash))) {
            throw new BatchRefusedException(
                    ErrorCode.INVALID_ARGUMENT,
                    "timer_key needs a batch of one timed message that is indexed under it, without a message group or a dedupe key");
        }
        return new CheckedBatch(header, traits, index, bytes, delaysMs, new Replacement(hash, access));
    }

    /** Held runs divide the hashes by slot, and cannot be stored if one lies before its run. Replay still accepts any order. */
    private static BatchIndex inOrder(BatchIndex index) {
        int slot = 0;
        for (BatchIndex.Entry entry : index.hashes()) {
            if (entry.slot() < slot) {
                throw new BatchRefusedException(
                        ErrorCode.MALFORMED,
                        "the batch's index lists message " + entry.slot() + " after message " + slot);
            }
            slot = entry.slot();
        }
        return index;
    }

    /** Only a batch that is larger than a message may be can hold such a message: mostly nothing is looked at. */
    private static void checkSizes(BatchHeader header, ByteBuffer batch, int maxMessageBytes) {
        if (header.uncompressedSize() > maxMessageBytes) {
            if (header.uncompressedSize() > MAX_LOOKED_INTO) {
                throw new BatchRefusedException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "a batch of several messages may have at most " + MAX_LOOKED_INTO
                                + " bytes before compression, not " + header.uncompressedSize());
            }
            MessageHeads messages = MessageHeads.of(batch);
            while (messages.next()) {
                if (messages.size() > maxMessageBytes) {
                    throw tooLarge(messages.size(), maxMessageBytes);
                }
            }
        }
    }

    private static BatchRefusedException tooLarge(int bytes, int maxMessageBytes) {
        return new BatchRefusedException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the message has " + bytes + " bytes; the topic's limit is " + maxMessageBytes);
    }
}
