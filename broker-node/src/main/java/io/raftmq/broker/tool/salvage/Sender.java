package io.raftmq.broker.tool.salvage;

import io.raftmq.broker.tool.migrate.TargetPartition;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends copies to one partition, in order and each once. The journal covers earlier runs, a lookup covers a send whose outcome is
 * unknown, and dedupe keys cover concurrent runs.
 */
final class Sender {
    private static final int BATCH_MESSAGES = 200;
    private static final int BATCH_BYTES = 512 << 10;
    private static final int RETRY_MS = 200;

    private final TargetPartition partition;
    private final Journal journal;
    private final Duration timeout;
    private final BiConsumer<Stranded, Boolean> done;
    private final List<Copy> pending = new ArrayList<>();
    private long pendingBytes;

    private record Copy(Stranded original, MessageRecord record) {}

    /** @param done gets each message that the cluster now has, and whether this run has stored it */
    Sender(TargetPartition partition, Journal journal, Duration timeout, BiConsumer<Stranded, Boolean> done) {
        this.partition = partition;
        this.journal = journal;
        this.timeout = timeout;
        this.done = done;
    }

    boolean isStored(Stranded message) {
        try (Stream<MessageView> found = partition
                .target()
                .admin()
                .find(MessageQuery.byUniqueId(partition.topic().name(), message.uniqueId())
                        .in(partition.partition()))) {
            return found.anyMatch(
                    stored -> message.fingerprint().equals(stored.properties().get(Stranded.PROPERTY)));
        }
    }

    /** @param ownKey see {@link Stranded#copy} */
    void add(Stranded message, boolean ownKey) {
        MessageRecord record = message.copy(ownKey, System.currentTimeMillis());
        int bytes = RecordBatchBuilder.sizeOf(record);
        if (pending.size() == BATCH_MESSAGES || pendingBytes + bytes > BATCH_BYTES) {
            flush();
        }
        pending.add(new Copy(message, record));
        pendingBytes += bytes;
    }

    void flush() {
        if (pending.isEmpty()) {
            return;
        }
        List<Stranded> originals = pending.stream().map(Copy::original).toList();
        retry(again -> journal.append(Journal.State.IN_DOUBT, originals));
        while (!pending.isEmpty()) {
            // A timer with a dedupe key needs a batch of its own.
            long untimed = pending.stream()
                    .takeWhile(copy -> copy.original().kind() != Stranded.Kind.TIMER)
                    .count();
            List<Copy> batch = pending.subList(0, (int) Math.max(1, untimed));
            retry(again -> send(batch, again));
            batch.clear();
        }
        pendingBytes = 0;
        retry(again -> journal.append(Journal.State.SENT, originals));
    }

    private void send(List<Copy> batch, boolean again) {
        for (Iterator<Copy> copies = batch.iterator(); copies.hasNext(); ) {
            Stranded message = copies.next().original();
            boolean earlierRun = journal.stateOf(message) == Journal.State.IN_DOUBT;
            if ((again || earlierRun) && isStored(message)) {
                copies.remove();
                done.accept(message, !earlierRun);
            }
        }
        if (!batch.isEmpty()) {
            ProduceResponse response =
                    partition.send(batch.stream().map(Copy::record).toList());
            for (int slot = 0; slot < batch.size(); slot++) {
                done.accept(
                        batch.get(slot).original(),
                        !(slot < response.getKeyedCount()
                                ? response.getKeyed(slot).getDuplicate()
                                : response.getDuplicate()));
            }
        }
    }

    /** @param attempt is told whether an earlier one has failed */
    private void retry(Consumer<Boolean> attempt) {
        long start = System.nanoTime();
        for (boolean again = false; ; again = true) {
            try {
                attempt.accept(again);
                return;
            } catch (RaftMqException e) {
                if (!e.retryable() || System.nanoTime() - start > timeout.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
            }
        }
    }
}
