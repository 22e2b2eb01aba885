package io.raftmq.broker.tool.salvage;

import io.raftmq.broker.tool.migrate.TargetPartition;
import io.raftmq.client.Admin;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageTrace;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.TimerKeys;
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
            String timerKey = TimerKeys.of(batch.get(0).record());
            if (timerKey == null || SystemTopic.holdsCopies(partition.topic().name())) {
                retry(again -> send(batch, again));
            } else {
                sendKeyedTimer(batch.get(0), timerKey);
            }
            batch.clear();
        }
        pendingBytes = 0;
        retry(again -> journal.append(Journal.State.SENT, originals));
    }

    /** Of a key's timers in both histories, only the newest stays. The older ones go last, so that an interruption leaves one. */
    private void sendKeyedTimer(Copy timer, String timerKey) {
        Admin admin = partition.target().admin();
        Stranded original = timer.original();
        List<MessageId> older = new ArrayList<>();
        for (MessageId id : partition.timersOf(timerKey)) {
            MessageView pending = admin.trace(id).map(MessageTrace::message).orElse(null);
            if (pending != null && original.isOlderThan(pending)) {
                done.accept(original, false);
                return;
            } else if (pending != null
                    && !original.fingerprint().equals(pending.properties().get(Stranded.PROPERTY))) {
                older.add(id);
            }
        }
        List<Copy> batch = new ArrayList<>(List.of(timer));
        retry(again -> send(batch, again));
        older.forEach(admin::cancelTimer);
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
