package io.raftmq.client.consumer;

import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answer to a receive, decoded as far as a memory limit allows.
 *
 * @param suspects places of messages that are to be processed alone
 * @param surplus leased and not decoded, to be handed back; all of it is behind the decoded messages
 * @param damaged leased in batches that could not be decoded
 * @param expansion by how much its batches grow when they are decompressed, at least 1
 * @param outage why there are no messages although some wait in the archive; null otherwise
 */
record Leased(
        List<MessageView> messages,
        Set<Long> suspects,
        List<LeasedOffset> surplus,
        List<LeasedOffset> damaged,
        double expansion,
        @Nullable RequestException outage) {
    private static final Logger LOG = LoggerFactory.getLogger(Leased.class);
    /** No receive leases more. */
    private static final int MAX_RUN = 1_000;

    /** @param maxBytes uncompressed; the first batch is decoded whatever its size */
    static Leased decode(StoredBatches.Source source, ReceiveResponse header, ByteBuffer payload, long maxBytes) {
        Map<Long, MessageView> byOffset = new HashMap<>();
        long bytes = 0;
        long storedBytes = 0;
        long end = Long.MAX_VALUE;
        for (AnswerBatches.Part part : parts(source, header, payload)) {
            try {
                int size = part.bytes().bytesToDecode();
                if (size > 0 && bytes > 0 && bytes + size > maxBytes) {
                    end = part.ref().getBaseOffset();
                    break;
                }
                bytes += size;
                storedBytes += part.ref().getLength();
                for (MessageView message : StoredBatches.read(source, part)) {
                    byOffset.put(message.offset(), message);
                }
            } catch (MalformedException e) {
                LOG.warn(
                        "{}-{}: the batch at offset {} cannot be decoded; it is redelivered when its lease expires: {}",
                        source.topic(),
                        source.partition(),
                        part.ref().getBaseOffset(),
                        e.getMessage());
            }
        }
        return of(header, byOffset, end, Math.max(1, (double) bytes / Math.max(1, storedBytes)));
    }

    /** An answer of which everything is to be handed back. */
    static Leased unwanted(ReceiveResponse header) {
        return of(header, Map.of(), 0, 1);
    }

    /** By offset, so that cutting them short keeps the order of message groups. */
    private static List<AnswerBatches.Part> parts(
            StoredBatches.Source source, ReceiveResponse header, ByteBuffer payload) {
        try {
            List<AnswerBatches.Part> parts = new ArrayList<>(AnswerBatches.split(header.getBatchesList(), payload));
            parts.sort(Comparator.comparingLong(part -> part.ref().getBaseOffset()));
            return parts;
        } catch (MalformedException e) {
            LOG.warn(
                    "{}-{}: received a corrupt response; its messages are redelivered when their leases"
                            + " expire: {}",
                    source.topic(),
                    source.partition(),
                    e.getMessage());
            return List.of();
        }
    }

    private static Leased of(ReceiveResponse header, Map<Long, MessageView> byOffset, long end, double expansion) {
        Map<Long, DeadLetterInfo> letters = new HashMap<>();
        header.getDeadLettersList().forEach(letter -> letters.put(letter.getNumber(), letter));
        List<MessageView> messages = new ArrayList<>();
        List<LeasedOffset> surplus = new ArrayList<>();
        List<LeasedOffset> damaged = new ArrayList<>();
        for (io.raftmq.client.wire.proto.Lease run : header.getLeasesList()) {
            Lease lease = new Lease(run.getLeaseId(), Instant.ofEpochMilli(run.getDeadlineMs()));
            for (int i = 0; i < Math.min(run.getCount(), MAX_RUN); i++) {
                long offset = run.getFirstOffset() + i;
                MessageView message = byOffset.get(offset);
                if (message == null) {
                    (offset >= end ? surplus : damaged).add(new LeasedOffset(offset, lease.id()));
                } else {
                    DeadLetterInfo letter = letters.get(offset);
                    messages.add(
                            letter == null
                                    ? message.withDelivery(run.getAttempt(), lease)
                                    : StoredBatches.dead(message, run.getAttempt(), lease, letter));
                }
            }
        }
        RequestException outage = header.getArchiveOutage().isEmpty()
                ? null
                : RequestException.result(ErrorCode.BUSY.id(), header.getArchiveOutage());
        return new Leased(messages, Set.copyOf(header.getSuspectsList()), surplus, damaged, expansion, outage);
    }
}
