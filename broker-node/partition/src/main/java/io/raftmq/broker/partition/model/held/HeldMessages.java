package io.raftmq.broker.partition.model.held;

import io.raftmq.broker.partition.model.time.TimerTerms;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.MessageTraits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of a partition that are stored and not in its queue yet. */
public final class HeldMessages {
    private final HeldStore store;
    private final HeldTotals totals;
    private final Bodies bodies;
    // Handed from one record to the next within an entry, and therefore not stored.
    private String nextOwner = HeldAccess.NO_OWNER;
    private long nextOwnedId;
    private List<Long> nextDelaysMs = List.of();

    public HeldMessages(HeldStore store, HeldTotals totals) {
        this.store = store;
        this.totals = totals;
        this.bodies = new Bodies(store, totals);
    }

    public HeldTotals totals() {
        return totals;
    }

    public Bodies bodies() {
        return bodies;
    }

    /** Names the owner of the batch that is held next, whose first message is {@code firstId}. */
    public void own(long firstId, String user) {
        nextOwnedId = firstId;
        nextOwner = user;
    }

    /** Sets the delays of the batch that is held next, by slot; 0 where the delivery time holds. */
    public void delay(List<Long> delaysMs) {
        nextDelaysMs = delaysMs;
    }

    /** Moves the run of timers that begins with this message, if there still is one. */
    public void retime(long first, long dueMs) {
        HeldRun run = store.runOf(first);
        if (run != null && run.kind() == BatchKind.TIMED) {
            store.remove(run);
            store.put(run.dueAt(dueMs));
        }
    }

    /** The owner of the batch that is held next. */
    public String nextOwner() {
        return nextOwnedId == totals.nextId() ? nextOwner : HeldAccess.NO_OWNER;
    }

    /**
     * Holds all messages of a batch, and pins it once for each.
     *
     * @param traits as the batch has them
     * @param index by what its messages are found
     * @param length bytes of the batch
     * @param clockMs what the clocks show at {@code timeMs}
     * @return the held id of the first message; the others follow
     */
    public long hold(
            BatchHeader batch,
            BatchTraits traits,
            BatchIndex index,
            BodyId body,
            int length,
            long timeMs,
            long clockMs) {
        long first = totals.nextId();
        String owner = nextOwner();
        bodies.pinNew(body, length, batch.count());
        Deque<BatchIndex.Entry> hashes = new ArrayDeque<>(index.hashes());
        int slot = 0;
        while (slot < batch.count()) {
            int count = together(batch, traits, slot, clockMs);
            TimerTerms terms =
                    batch.kind() == BatchKind.TIMED ? terms(traits, slot, clockMs) : TimerTerms.implied(timeMs, 0);
            HeldRun run = new HeldRun(
                    first + slot,
                    count,
                    batch.kind(),
                    Math.max(0, timeMs + terms.delayMs()),
                    body,
                    length,
                    batch.count(),
                    slot,
                    timeMs,
                    batch.maxBornMs(),
                    delivered(traits, slot, count),
                    next(hashes, slot, count),
                    owner,
                    terms);
            store.put(run);
            totals.held(run);
            slot += count;
        }
        nextDelaysMs = List.of();
        return first;
    }

    /** The run that holds the message, or null if it is not held (any more). */
    public @Nullable HeldRun find(long heldId) {
        return store.runOf(heldId);
    }

    /**
     * Takes messages out, all from one run. Their pins on the batch stay, and are the caller's to take back or to turn into
     * references of the queue.
     *
     * @return what was taken, or null if they are not held together (any more); then nothing was done
     */
    public @Nullable HeldRun take(long first, int count) {
        HeldRun run = store.runOf(first);
        if (run == null || !run.holds(first, count)) {
            return null;
        }
        store.remove(run);
        if (first > run.first()) {
            store.put(run.part(run.first(), (int) (first - run.first())));
        }
        if (first + count < run.end()) {
            store.put(run.part(first + count, (int) (run.end() - first - count)));
        }
        HeldRun taken = run.part(first, count);
        totals.taken(taken);
        return taken;
    }

    /** What was taken out will never join the queue; that is remembered for a while. */
    public void forgotten(HeldRun taken) {
        for (long id = taken.first(); id < taken.end(); id++) {
            store.forgotten(id);
        }
    }

    /** Whether the message was held and forgotten; known for the last ones. */
    public boolean wasForgotten(long heldId) {
        return store.wasForgotten(heldId);
    }

    /** Takes the hashes of {@code count} messages from a slot on, the next ones; slots are counted from there. */
    private static List<BatchIndex.Entry> next(Deque<BatchIndex.Entry> hashes, int slot, int count) {
        List<BatchIndex.Entry> next = new ArrayList<>();
        for (BatchIndex.Entry entry = hashes.peek();
                entry != null && entry.slot() < slot + count;
                entry = hashes.peek()) {
            next.add(new BatchIndex.Entry(entry.slot() - slot, entry.hash()));
            hashes.remove();
        }
        return next;
    }

    private int together(BatchHeader batch, BatchTraits traits, int slot, long clockMs) {
        int count = 1;
        if (batch.kind() == BatchKind.TIMED) {
            TimerTerms terms = terms(traits, slot, clockMs);
            while (slot + count < batch.count()
                    && terms(traits, slot + count, clockMs).equals(terms)) {
                count++;
            }
        }
        return count;
    }

    private TimerTerms terms(BatchTraits traits, int slot, long clockMs) {
        long delayMs = slot < nextDelaysMs.size() ? nextDelaysMs.get(slot) : 0;
        return delayMs > 0
                ? new TimerTerms(delayMs, 0)
                : new TimerTerms(due(traits, slot) - clockMs, due(traits, slot));
    }

    /** A time before 1970 is as much in the past as 1970. */
    private static long due(BatchTraits traits, int slot) {
        return Math.max(0, traits.get(slot).deliverAtMs());
    }

    private static BatchTraits delivered(BatchTraits traits, int slot, int count) {
        List<MessageTraits> delivered = new ArrayList<>(count);
        for (int i = slot; i < slot + count; i++) {
            delivered.add(traits.get(i).delivered());
        }
        return BatchTraits.of(delivered);
    }
}
