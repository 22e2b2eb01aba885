package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageId;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.proto.KeyedResult;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;

/** Tells senders how their messages ended: those who wait at once, all others of a batch by one task on the callback threads. */
final class Completions {
    private final ClientThreads threads;
    private final SendBuffer buffer;
    /** Each completes once those of a batch who do not wait know how it ended. */
    private final Set<CompletableFuture<Void>> telling = ConcurrentHashMap.newKeySet();

    Completions(ClientThreads threads, SendBuffer buffer) {
        this.threads = threads;
        this.buffer = buffer;
    }

    void stored(Batch batch, long topicUid, PartitionLink where, ProduceResponse answer) {
        Instant storeTime = Instant.ofEpochMilli(answer.getStoreTimeMs());
        boolean keyed = answer.getKeyedCount() == batch.count();
        finish(
                batch,
                (send, number) -> send.complete(
                        keyed
                                ? keyed(answer.getKeyed(number), topicUid, where)
                                : receipt(number, topicUid, where, answer, storeTime)));
    }

    private static SendReceipt receipt(
            int number, long topicUid, PartitionLink where, ProduceResponse answer, Instant storeTime) {
        boolean held = answer.getHeldId() > 0;
        long first = held ? answer.getHeldId() : answer.getBaseOffset();
        // Where a forgotten repeat lies is not known of any of its messages.
        long place = first < 0 ? first : first + number;
        MessageId id = new MessageId(topicUid, where.partition(), place, held);
        return new SendReceipt(
                id, where.topic(), where.partition(), held ? -1 : place, storeTime, answer.getDuplicate());
    }

    /** Each of them may have been stored at a time of its own, under its dedupe key. */
    private static SendReceipt keyed(KeyedResult stored, long topicUid, PartitionLink where) {
        boolean held = stored.getHeldId() > 0;
        long place = held ? stored.getHeldId() : stored.getOffset();
        return new SendReceipt(
                new MessageId(topicUid, where.partition(), place, held),
                where.topic(),
                where.partition(),
                stored.getOffset(),
                Instant.ofEpochMilli(stored.getStoreTimeMs()),
                stored.getDuplicate());
    }

    /** Fails a batch with its last failure. */
    void givenUp(Batch batch, PartitionLink where, Duration deliveryTimeout, long nowNanos) {
        RequestException failure = batch.lastFailure();
        String context = batch.isExpired(nowNanos)
                ? where + " did not acknowledge the message within " + deliveryTimeout + "; last error: "
                : "";
        failed(
                batch,
                failure == null
                        ? new RaftMqException(FailureCode.TIMED_OUT, true, false, context + "the batch was never sent")
                        : failure.toPublic(batch.isOutcomeUnknown(), context));
    }

    void failed(Batch batch, RaftMqException failure) {
        finish(batch, (send, number) -> send.completeExceptionally(failure));
    }

    private void finish(Batch batch, ObjIntConsumer<PendingSend> complete) {
        if (batch.isEnded()) {
            return; // told already that it was too late
        }
        batch.release();
        buffer.release(batch.reservedBytes(), batch.count());
        List<PendingSend> sends = batch.sends();
        // Awaited sends run no application code, so they are completed here and now: a callback thread may be who
        // waits.
        if (tell(sends, true, complete) < sends.size()) {
            CompletableFuture<Void> told = new CompletableFuture<>();
            telling.add(told);
            threads.callback(() -> {
                try {
                    tell(sends, false, complete);
                } finally {
                    telling.remove(told);
                    told.complete(null);
                }
            });
        }
        batch.end(); // last: who waits for all to be told looks next at those who are being told
    }

    /** Completes the sends that are awaited, or those that are not; answers how many. */
    private static int tell(List<PendingSend> sends, boolean awaited, ObjIntConsumer<PendingSend> complete) {
        int told = 0;
        for (int i = 0; i < sends.size(); i++) {
            if (sends.get(i).isAwaited() == awaited) {
                complete.accept(sends.get(i), i);
                told++;
            }
        }
        return told;
    }

    /** Completes when the senders of all batches that ended before know it. */
    CompletableFuture<Void> told() {
        return CompletableFuture.allOf(telling.toArray(CompletableFuture<?>[]::new));
    }
}
