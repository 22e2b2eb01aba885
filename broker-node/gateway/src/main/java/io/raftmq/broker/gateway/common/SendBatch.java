package io.raftmq.broker.gateway.common;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryResult;
import io.raftmq.client.wire.proto.KeyedResult;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Sends to one partition that can share a record batch: the same kind, transaction terms, user and quota. */
final class SendBatch {
    private static final int MAX_BYTES = 512 << 10;
    private static final int MAX_MESSAGES = 2_048;
    /** Bodies this large are the ones that RocketMQ's producers compress. */
    private static final int COMPRESS_FROM = 4 << 10;

    private final List<PendingSend> sends = new ArrayList<>();
    /** By half of their hash. Two attempts of one send never share a batch. */
    private final Map<Long, GatewayRetryKey> retryKeys = new LinkedHashMap<>();

    private int bytes;
    private int messages;

    private SendBatch() {}

    /** Takes the first send and those after it that fit. Sends never overtake each other. */
    static SendBatch take(ArrayDeque<PendingSend> queue, boolean byClient) {
        SendBatch batch = new SendBatch();
        do {
            PendingSend next = queue.remove();
            batch.sends.add(next);
            GatewayRetryKey key = next.send().retryKey();
            if (key != null) {
                batch.retryKeys.put(key.getLow(), key);
            }
            batch.bytes += next.bytes();
            batch.messages += next.send().messages().size();
        } while (!queue.isEmpty() && batch.fits(queue.element(), byClient));
        return batch;
    }

    Send first() {
        return sends.get(0).send();
    }

    int sends() {
        return sends.size();
    }

    int messages() {
        return messages;
    }

    private boolean fits(PendingSend next, boolean byClient) {
        Send first = first();
        Send send = next.send();
        GatewayRetryKey key = send.retryKey();
        return bytes + next.bytes()
                        <= Math.min(MAX_BYTES, first.topic().config().maxMessageBytes())
                && messages + send.messages().size() <= MAX_MESSAGES
                && BatchKind.of(first.messages().get(0))
                        == BatchKind.of(send.messages().get(0))
                && Objects.equals(first.transaction(), send.transaction())
                && Objects.equals(first.user(), send.user())
                && (!byClient || first.clientId().equals(send.clientId()))
                // A send can be refused because of its dedupe or timer key, so it travels alone.
                && !first.hasDedupeKey()
                && !send.hasDedupeKey()
                && first.timerKey() == null
                && send.timerKey() == null
                && (key == null ? retryKeys.isEmpty() : !retryKeys.isEmpty() && !retryKeys.containsKey(key.getLow()));
    }

    /** One for each send, or none. */
    Collection<GatewayRetryKey> retryKeys() {
        return retryKeys.values();
    }

    /** After a batch that was not stored: ends the sends whose keys are known, and returns the others to the head of the queue. */
    void completeRetries(List<GatewayRetryResult> results, ArrayDeque<PendingSend> queue) {
        for (int i = sends.size() - 1; i >= 0; i--) {
            PendingSend pending = sends.get(i);
            GatewayRetryResult found = results.get(i);
            switch (found.getVerdict()) {
                case NEW -> queue.addFirst(pending);
                case RETRY -> pending.result().complete(pending.send().storedBefore(first().partition(), found));
                default -> pending.result().completeExceptionally(new RetryConflictException());
            }
        }
    }

    private ByteBuf build() {
        if (messages == 1 && InflatedBodies.needCompression(bytes)) {
            return InflatedBodies.compress(first().messages().get(0));
        }
        RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT, bytes + 16 * messages);
        try {
            sends.forEach(pending -> pending.send().messages().forEach(builder::append));
            return builder.buildUnstamped(
                    bytes / messages >= COMPRESS_FROM ? BatchHeader.CODEC_LZ4 : BatchHeader.CODEC_NONE);
        } catch (RuntimeException | Error e) {
            builder.release();
            throw e;
        }
    }

    ByteBuffer encode(long producerId, int epoch, long sequence) {
        ByteBuf batch = build();
        try {
            RecordBatchBuilder.stamp(batch, producerId, epoch, sequence);
            return ByteBuffer.wrap(ByteBufUtil.getBytes(batch));
        } finally {
            batch.release();
        }
    }

    void complete(ProduceResponse response) {
        boolean held = BatchKind.of(first().messages().get(0)).isHeld();
        if (response.getKeyedCount() == 1) {
            // A repeated dedupe key is answered with the earlier message, which may be of another kind.
            KeyedResult only = response.getKeyed(0);
            held = only.getHeldId() != 0 && (held || only.getOffset() < 0);
        }
        long position = held ? response.getHeldId() : response.getBaseOffset();
        for (PendingSend pending : sends) {
            List<Long> positions = new ArrayList<>();
            for (int i = 0; i < pending.send().messages().size(); i++) {
                positions.add(response.getKeyedCount() == 0 ? position++ : position(response.getKeyed(i), held));
            }
            pending.result().complete(new Send.Stored(first().partition(), positions, held));
        }
    }

    private static long position(KeyedResult result, boolean held) {
        return held && result.getHeldId() != 0 ? result.getHeldId() : result.getOffset();
    }

    /** False once a client has given up one of its sends. */
    boolean isWanted() {
        return !has(pending -> pending.givenUp().getAsBoolean());
    }

    boolean has(Predicate<PendingSend> condition) {
        for (PendingSend pending : sends) {
            if (condition.test(pending)) {
                return true;
            }
        }
        return false;
    }

    /** Fails the sends that have ended. The others return to the head of their queue, unless they may have been stored. */
    void failOnly(Predicate<PendingSend> ended, Throwable why, ArrayDeque<PendingSend> queue) {
        boolean notStored = why instanceof CallFailedException failed && !failed.outcomeUnknown();
        for (int i = sends.size() - 1; i >= 0; i--) {
            PendingSend pending = sends.get(i);
            if (notStored && !ended.test(pending)) {
                queue.addFirst(pending);
            } else {
                pending.result().completeExceptionally(why);
            }
        }
    }

    /** For the produce request; empty if no message has a delay. */
    List<Long> delaysMs() {
        if (BatchKind.of(first().messages().get(0)) != BatchKind.TIMED) {
            return List.of();
        }
        List<Long> delaysMs = sends.stream()
                .flatMap(pending -> pending.send().messages().stream())
                .map(MessageRecord::delayMs)
                .toList();
        return delaysMs.stream().anyMatch(delay -> delay > 0) ? delaysMs : List.of();
    }
}
