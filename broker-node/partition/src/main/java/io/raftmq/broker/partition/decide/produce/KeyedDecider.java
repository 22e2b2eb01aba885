package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.DedupeRecord.DropKeys;
import io.raftmq.broker.partition.format.DedupeRecord.SkipKeyed;
import io.raftmq.broker.partition.format.DedupeRecord.Slot;
import io.raftmq.broker.partition.format.DedupeRecord.StoreKeyed;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.dedupe.Sieve;
import io.raftmq.broker.partition.model.dedupe.Sieve.Sifted;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.broker.partition.state.KeyedMessages;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches whose messages must not be stored twice under their keys within the window. A batch has keys on all its messages
 * or on none; one that is held has one message. A key is taken when its message is stored, and free again if that is
 * cancelled or rolled back.
 */
final class KeyedDecider {
    private static final int FORGOTTEN_AT_ONCE = 8;
    /** What the entry says of each message beside the batch: new, or a repeat of which offset. */
    private static final int MOST_SLOT_BYTES = 11;

    private final Pipeline pipeline;
    private final KeyExpiryDecider expiry;
    private final StateRoom room;

    KeyedDecider(Pipeline pipeline, KeyExpiryDecider expiry, StateRoom room) {
        this.expiry = expiry;
        this.room = room;
        this.pipeline = pipeline;
    }

    /** Why the batch cannot be taken, or null. */
    Decision.@Nullable Refused<Produced> refused(CheckedBatch batch) {
        BatchTraits traits = batch.traits();
        for (int slot = 0; slot < batch.header().count(); slot++) {
            if (!traits.get(slot).hasDedupe()) {
                return Checks.refusal("either all messages of a batch have dedupe keys or none do; message " + slot
                        + " has none: send it separately");
            }
        }
        int mostBytes =
                CheckedBatch.MAX_BYTES - Pipeline.RECORD_BYTES - batch.header().count() * MOST_SLOT_BYTES;
        if (batch.bytes().remaining() > mostBytes) {
            return new Decision.Refused<>(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a batch of " + batch.header().count() + " messages with dedupe keys may have at most "
                            + Math.max(0, mostBytes) + " bytes: send smaller batches",
                    0);
        }
        return batch.header().kind().isHeld() && batch.header().count() > 1
                ? Checks.refusal("a delayed or transactional message with a dedupe key must be sent in its own batch")
                : null;
    }

    /** Stores what is new of the batch. Its sequence has been checked. Repeats need no room. */
    Decision<Produced> store(
            CheckedBatch batch, SendTerms terms, Decision.@Nullable Refused<Produced> noRoomToHold, long time) {
        long windowMs = terms.dedupeWindowMs();
        // Before the lookups: what they find must still be there afterwards.
        expiry.dropKeys(FORGOTTEN_AT_ONCE + 2 * batch.header().count(), time);
        List<Sifted> sifted = sift(batch.traits(), batch.header(), terms, time);
        Produced unsure = undecided(sifted);
        if (unsure != null) {
            return new Decision.Done<>(unsure);
        }
        if (terms.transaction() != null && sifted.get(0).repeated()) {
            return new Decision.Refused<>(
                    ErrorCode.DEDUPE_KEY_TAKEN, "a message with the same dedupe key is already stored", 0);
        }
        if (sifted.stream().allMatch(Sifted::repeated)) {
            return skip(batch.header(), sifted, time);
        }
        Decision.Refused<Produced> full = Checks.first(noRoomToHold, room.refusesDedupeKeys());
        if (full != null) {
            return full;
        }
        if (pipeline.keepsGenerations()) {
            prepareGenerations(batch.traits(), sifted, windowMs, time);
        }
        StoreKeyed record = new StoreKeyed(batch.header(), batch.traits(), batch.index(), windowMs, slots(sifted));
        if (batch.header().kind().isHeld()) {
            return hold(record, batch, terms, time);
        }
        Produced answer = new Produced(pipeline.view().head.endOffset(), time, false, stored(sifted));
        return new Decision.Await<>(pipeline.append(List.of(), record, batch.bytes(), time), answer);
    }

    private Decision<Produced> hold(StoreKeyed record, CheckedBatch batch, SendTerms terms, long time) {
        long id = pipeline.view().head.held().nextId();
        List<PartitionRecord> before = terms.beforeHeld(id, 1);
        return new Decision.Await<>(
                pipeline.append(before, record, batch.bytes(), time), Produced.held(id, time, false));
    }

    /** A transaction that may still be rolled back: whether its key is taken cannot be told. */
    private @Nullable Produced undecided(List<Sifted> sifted) {
        List<Integer> slots = new ArrayList<>();
        long sinceMs = 0;
        for (int slot = 0; slot < sifted.size(); slot++) {
            Sifted message = sifted.get(slot);
            HeldRun held = message.repeated() && message.message().heldId() != 0
                    ? pipeline.view().held.find(message.message().heldId())
                    : null;
            if (held != null && held.kind() == BatchKind.HALF) {
                slots.add(slot);
                sinceMs = Math.max(sinceMs, message.message().storeTimeMs());
            }
        }
        return slots.isEmpty() ? null : Produced.undecided(slots, sinceMs);
    }

    /** A repeat of a batch that was dealt with: where its messages are, as far as that is remembered. */
    Decision<Produced> repeated(CheckedBatch batch, long time) {
        List<Produced.Stored> stored = new ArrayList<>();
        for (int slot = 0; slot < batch.header().count(); slot++) {
            KeyedMessage known = find(KeyedMessages.keyOf(batch.traits().get(slot)));
            stored.add(known == null ? new Produced.Stored(-1, -1, true) : Produced.Stored.of(known, true));
        }
        return pipeline.afterAll(new Produced(stored.get(0).offset(), time, true, stored));
    }

    private Decision<Produced> skip(BatchHeader header, List<Sifted> sifted, long time) {
        Produced.Stored first = stored(sifted).get(0);
        Produced answer = new Produced(first.offset(), first.storeTimeMs(), true, stored(sifted));
        if (header.producerId() == BatchHeader.NO_PRODUCER) {
            return pipeline.afterAll(answer);
        }
        SkipKeyed record =
                new SkipKeyed(header.producerId(), header.producerEpoch(), header.firstSequence(), header.count());
        return new Decision.Await<>(pipeline.append(record, time), answer);
    }

    private List<Sifted> sift(BatchTraits traits, BatchHeader header, SendTerms terms, long time) {
        PartitionState view = pipeline.view();
        List<KeyHash> keys = new ArrayList<>(header.count());
        for (int slot = 0; slot < header.count(); slot++) {
            keys.add(KeyedMessages.keyOf(traits.get(slot)));
        }
        return Sieve.sift(
                keys,
                this::find,
                terms.lost(),
                pipeline.timeline(),
                time,
                terms.dedupeWindowMs(),
                view.head.endOffset());
    }

    private static List<Slot> slots(List<Sifted> sifted) {
        List<Slot> slots = new ArrayList<>(sifted.size());
        for (Sifted message : sifted) {
            KeyedMessage found = message.found();
            slots.add(
                    message.repeated()
                            ? Slot.REPEATED
                            : found == null ? Slot.NEW : new Slot(false, found.forgetAtMs()));
        }
        return slots;
    }

    private static List<Produced.Stored> stored(List<Sifted> sifted) {
        return sifted.stream()
                .map(message -> Produced.Stored.of(message.message(), message.repeated()))
                .toList();
    }

    private @Nullable KeyedMessage find(KeyHash key) {
        KeyedMessage recent = pipeline.view().generations.message(key);
        return recent != null ? recent : pipeline.view().keyed.table().find(key);
    }

    /** Opens the table, and deletes the replaced keys from below feature level 4, which could outlast their successors. */
    private void prepareGenerations(BatchTraits traits, List<Sifted> sifted, long windowMs, long time) {
        if (!pipeline.view().generations.takesDedupeKeys()) {
            pipeline.append(new GenerationRecord.RotateKeys(Generations.DEDUPE, windowMs), time);
        }
        for (int slot = 0; slot < sifted.size(); slot++) {
            if (!sifted.get(slot).repeated() && sifted.get(slot).found() != null) {
                KeyHash key = KeyedMessages.keyOf(traits.get(slot));
                KeyedMessage replaced = pipeline.view().keyed.table().find(key);
                if (replaced != null) {
                    pipeline.append(new DropKeys(List.of(new Due(key, replaced.forgetAtMs()))), time);
                }
            }
        }
    }
}
