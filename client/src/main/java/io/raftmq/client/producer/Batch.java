package io.raftmq.client.producer;

import io.netty.buffer.ByteBuf;
import io.raftmq.client.FailureCode;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.client.wire.RecordBatchBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A finished batch on its way through one partition's sender, and what is known about its fate. Guarded by it. */
final class Batch {
    private static final long LEAST_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private ByteBuf bytes;
    private final List<PendingSend> sends;
    private final long reservedBytes;
    private final long deadlineNanos;
    private final boolean movable;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean onTheWay;
    private boolean stamped;
    private boolean outcomeUnknown;
    private int gapsAtHead;
    private boolean gapCounted;
    private boolean behindHole;
    private @Nullable List<Integer> undecided;
    private @Nullable RequestException lastFailure;

    /** @param movable none of its messages is bound to the partition */
    Batch(ByteBuf bytes, List<PendingSend> sends, long reservedBytes, long deadlineNanos, boolean movable) {
        this.bytes = bytes;
        this.sends = sends;
        this.reservedBytes = reservedBytes;
        this.deadlineNanos = deadlineNanos;
        this.movable = movable;
    }

    /** It has been stored, or has failed. */
    void end() {
        ended.complete(null);
    }

    /** Completes, whichever way, once it has been stored or has failed. Who sent asynchronously may not know it yet. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    boolean isEnded() {
        return ended.isDone();
    }

    int count() {
        return sends.size();
    }

    List<PendingSend> sends() {
        return sends;
    }

    /** For the produce request; empty if no message has a delay. */
    List<Long> delaysMs() {
        for (PendingSend send : sends) {
            if (send.delayMs() > 0) {
                return sends.stream().map(PendingSend::delayMs).toList();
            }
        }
        return List.of();
    }

    long reservedBytes() {
        return reservedBytes;
    }

    boolean isMovable() {
        return movable;
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    long nanosLeft(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    /** Writes sequences into it; into a copy, if earlier bytes may still be on their way. */
    void stamp(ProducerIds.Identity identity, long firstSequence) {
        if (stamped) {
            ByteBuf copy =
                    bytes.alloc().directBuffer(bytes.readableBytes()).writeBytes(bytes, 0, bytes.readableBytes());
            bytes.release();
            bytes = copy;
        }
        RecordBatchBuilder.stamp(bytes, identity.producerId(), identity.epoch(), firstSequence);
        stamped = true;
    }

    /** The bytes to send, a share that the receiver releases. */
    ByteBuf share() {
        return bytes.retainedDuplicate();
    }

    /** Whether an answer is awaited. */
    boolean isOnTheWay() {
        return onTheWay;
    }

    void onTheWay(boolean now) {
        onTheWay = now;
    }

    void failed(RequestException failure) {
        lastFailure = failure;
        undecided = null;
        gapCounted = false;
        outcomeUnknown |= failure.outcomeUnknown();
    }

    @Nullable
    RequestException lastFailure() {
        return lastFailure;
    }

    /** Something else keeps it from being sent. */
    void heldUpBy(RequestException failure) {
        lastFailure = failure;
    }

    /** Whether some attempt may have been stored. */
    boolean isOutcomeUnknown() {
        return outcomeUnknown;
    }

    /** It is proven that no attempt was stored. */
    void provenAbsent() {
        outcomeUnknown = false;
        gapsAtHead = 0;
        behindHole = false;
    }

    /** The batch with the sequence before it was given up. */
    void comesBehindHole() {
        behindHole = true;
    }

    boolean isBehindHole() {
        return behindHole;
    }

    boolean lastFailedWith(FailureCode code) {
        return lastFailure != null && lastFailure.code() == code;
    }

    /** How often the partition has missed something before this batch, counting this time. */
    int countGapAtHead() {
        if (!gapCounted) {
            gapCounted = true; // the same answer may be judged twice
            gapsAtHead++;
        }
        return gapsAtHead;
    }

    /** The last attempt was refused because of these messages' dedupe keys; empty if the broker did not say which. */
    void undecided(@Nullable List<Integer> slots) {
        undecided = slots;
    }

    /** Null unless the last attempt was refused because of undecided keys. */
    @Nullable
    List<Integer> undecided() {
        return undecided;
    }

    /** The timeout of the next attempt. */
    Duration timeout(Duration requestTimeout) {
        Duration left = Duration.ofNanos(Math.max(LEAST_TIMEOUT_NANOS, nanosLeft(System.nanoTime())));
        return left.compareTo(requestTimeout) > 0 ? requestTimeout : left;
    }

    /**
     * Replaces this batch, which was sent, by one for each list of slots; it ends when they have. If there is no memory for them,
     * nothing changes.
     */
    List<Batch> split(List<List<Integer>> slotsOfParts) {
        RecordBatch whole = RecordBatch.read(bytes.nioBuffer());
        List<Batch> parts = new ArrayList<>();
        long assigned = 0;
        try {
            for (List<Integer> slots : slotsOfParts) {
                long share = reservedBytes * (assigned + slots.size()) / count() - reservedBytes * assigned / count();
                assigned += slots.size();
                Batch part = new Batch(
                        encode(whole, slots), slots.stream().map(sends::get).toList(), share, deadlineNanos, movable);
                part.outcomeUnknown = outcomeUnknown;
                parts.add(part);
            }
        } catch (OutOfMemoryError e) {
            parts.forEach(Batch::release);
            throw e;
        }
        release();
        var unused = CompletableFuture.allOf(parts.stream().map(Batch::ended).toArray(CompletableFuture<?>[]::new))
                .thenRun(this::end);
        return parts;
    }

    /** Stamped as a batch of no producer. */
    private ByteBuf encode(RecordBatch whole, List<Integer> slots) {
        RecordBatchBuilder builder = new RecordBatchBuilder(bytes.alloc(), 0);
        try {
            slots.forEach(slot -> builder.append(whole.messages().get(slot)));
            return builder.build(whole.header().codec());
        } catch (OutOfMemoryError e) {
            builder.release();
            throw e;
        }
    }

    void release() {
        bytes.release();
    }
}
