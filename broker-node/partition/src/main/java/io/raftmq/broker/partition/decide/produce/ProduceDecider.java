package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.PartitionRecord.ForgetProducers;
import io.raftmq.broker.partition.format.TimeRecord;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.Pauses;
import io.raftmq.broker.partition.model.ProducerState;
import io.raftmq.broker.partition.model.ProducerState.Stored;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.model.timer.DeliveryTime;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.broker.partition.state.PackedKeys;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.Producers;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends. A producer's batches are stored in the order of their sequences, each once:
 *
 * <ul>
 *   <li>an unknown producer, or a new epoch, begins at sequence 0. An unknown one at a higher sequence is refused: it
 *       was forgotten (idle too long), so whether the batch is a repeat cannot be told;
 *   <li>a lower epoch than the known one is fenced off;
 *   <li>the expected sequence is stored, a higher one is a gap;
 *   <li>a repeat of a remembered batch is answered as that batch, also while that one is in flight; an older repeat is
 *       answered as stored without its offset; what is neither is refused.
 * </ul>
 */
public final class ProduceDecider {
    private static final int MAX_FORGOTTEN = 1_000;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final HalfDecider halves;
    private final KeyedDecider keyed;
    private final StateRoom room;
    private final BacklogGate backlog = new BacklogGate();
    private final BooleanSupplier mayPackKeys;

    public ProduceDecider(
            Pipeline pipeline,
            PartitionState applied,
            HalfDecider halves,
            KeyExpiryDecider expiry,
            StateRoom room,
            BooleanSupplier mayPackKeys) {
        this.mayPackKeys = mayPackKeys;
        this.pipeline = pipeline;
        this.applied = applied;
        this.halves = halves;
        this.room = room;
        keyed = new KeyedDecider(pipeline, expiry, room);
    }

    public BacklogGate backlog() {
        return backlog;
    }

    public Decision<Produced> decide(CheckedBatch batch, SendTerms asked, long nowMs) {
        return backlog.explain(batch.header(), checkAndStore(batch, asked, nowMs));
    }

    private Decision<Produced> checkAndStore(CheckedBatch batch, SendTerms asked, long nowMs) {
        Decision.Refused<Produced> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        Decision.Refused<Produced> unfit = batch.traits().hasDedupe() ? keyed.refused(batch) : null;
        if (unfit != null) {
            return unfit;
        }
        long time = pipeline.time(nowMs);
        Decision.Refused<Produced> notHeld = heldRefusal(batch, asked, time);
        if (notHeld != null) {
            return notHeld;
        }
        SendTerms terms = asked.delaysMs().isEmpty()
                ? asked
                : asked.withDelays(DeliveryTime.fromEntry(
                        batch.traits(),
                        asked.delaysMs(),
                        pipeline.timeline().toClock(nowMs),
                        Math.max(0, nowMs - time)));
        BatchHeader header = batch.header();
        if (header.producerId() == BatchHeader.NO_PRODUCER) {
            return store(batch, terms, time);
        }
        ProducerState producer = pipeline.view().producers.get(header.producerId());
        if (producer == null) {
            if (header.firstSequence() != 0) {
                return refuse(
                        ErrorCode.UNKNOWN_PRODUCER,
                        "producer " + header.producerId() + " is unknown to this partition but starts at sequence "
                                + header.firstSequence() + "; use a new producer id");
            }
            return roomForOneMore(time) ? store(batch, terms, time) : tooManyProducers();
        }
        return header.producerEpoch() == producer.epoch()
                ? inSequence(batch, terms, producer, time)
                : otherEpoch(batch, terms, producer, time);
    }

    public Decision<Integer> decideForget(long nowMs) {
        Decision.Refused<Integer> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        List<Long> idle = pipeline.view()
                .producers
                .idleSince(
                        Pauses.NONE.cutoff(
                                pipeline.timeline(),
                                time,
                                time,
                                pipeline.limits().producerIdleMs()),
                        MAX_FORGOTTEN);
        if (idle.isEmpty()) {
            return new Decision.Done<>(0);
        }
        return new Decision.Await<>(pipeline.append(new ForgetProducers(idle), time), idle.size());
    }

    private Decision<Produced> inSequence(CheckedBatch batch, SendTerms terms, ProducerState producer, long time) {
        BatchHeader header = batch.header();
        if (header.firstSequence() == producer.nextSequence()) {
            return store(batch, terms, time);
        }
        if (header.firstSequence() > producer.nextSequence()) {
            return gap(header, producer.nextSequence());
        }
        Stored stored = producer.repeated(header);
        boolean isHeld = stored != null && stored.held();
        if (batch.traits().hasDedupe() && !isHeld && (stored != null || producer.forgotten(header))) {
            return keyed.repeated(batch, time);
        }
        if (stored != null) {
            Produced answer = produced(stored.first(), stored.held(), stored.storeTimeMs(), true);
            return stored.first() < next(applied.head, stored.held())
                    ? new Decision.Done<>(answer)
                    : new Decision.Await<>(pipeline.storing(stored.first(), stored.held()), answer);
        }
        if (producer.forgotten(header)) {
            return pipeline.afterAll(new Produced(-1, -1, true));
        }
        return refuse(
                ErrorCode.INVALID_ARGUMENT,
                "sequence " + header.firstSequence()
                        + " was stored as part of a different batch; retry a batch unchanged");
    }

    private Decision<Produced> otherEpoch(CheckedBatch batch, SendTerms terms, ProducerState producer, long time) {
        BatchHeader header = batch.header();
        if (header.producerEpoch() < producer.epoch()) {
            return refuse(
                    ErrorCode.PRODUCER_FENCED,
                    "epoch " + header.producerEpoch() + " of producer " + header.producerId()
                            + " has been replaced by epoch " + producer.epoch());
        }
        return header.firstSequence() == 0 ? store(batch, terms, time) : gap(header, 0);
    }

    private Decision<Produced> store(CheckedBatch batch, SendTerms terms, long time) {
        if (PackedKeys.suits(batch.header().count(), batch.index().hashes().size())
                && !pipeline.view().head.packsKeys()
                && mayPackKeys.getAsBoolean()) {
            pipeline.append(new PartitionRecord.PackKeys(), time);
        }
        Decision.Refused<Produced> full =
                Checks.first(backlog.refusesNewMessages(), noRoomToHold(batch.header(), terms));
        if (batch.traits().hasDedupe()) {
            return keyed.store(batch, terms, full, time);
        }
        CheckedBatch.Replacement replacement = batch.replacement();
        if (replacement != null) {
            return replace(batch, replacement, terms, full, time);
        }
        return full != null ? full : append(new ArrayList<>(), batch, terms, time);
    }

    /** Removes the key's pending timer in the entry that stores the new one. That takes no more room in the state. */
    private Decision<Produced> replace(
            CheckedBatch batch,
            CheckedBatch.Replacement replacement,
            SendTerms terms,
            Decision.@Nullable Refused<Produced> full,
            long time) {
        TimerRemoval earlier = TimerRemoval.ofKey(pipeline, replacement.access(), replacement.timerKey());
        Decision.Refused<Produced> refused = earlier.count() == 0 ? full : earlier.refusal("replace");
        if (refused != null) {
            return refused;
        }
        List<PartitionRecord> before = new ArrayList<>(earlier.records());
        if (terms.owner().equals(HeldAccess.NO_OWNER)) {
            // After a lost entry, replay removes only timers whose id a record has named.
            before.add(new HeldRecord.Own(HeldAccess.NO_OWNER, next(pipeline.view().head, true)));
        }
        Decision.Await<Produced> stored = append(before, batch, terms, time);
        return new Decision.Await<>(stored.entry(), stored.answer().replacing(earlier.count()));
    }

    /** @param before the records that precede the batch; more are added */
    private Decision.Await<Produced> append(
            List<PartitionRecord> before, CheckedBatch batch, SendTerms terms, long time) {
        boolean held = batch.header().kind().isHeld();
        long first = next(pipeline.view().head, held);
        if (terms.retries().getKeysCount() > 0 && pipeline.keepsGenerations()) {
            before.addAll(RetryKeyDecider.records(terms.retries(), batch.header(), first, time));
        }
        if (held) {
            before.addAll(terms.beforeHeld(first, batch.header().count()));
        }
        ProposedEntry entry = pipeline.append(before, batch, time);
        return new Decision.Await<>(entry, produced(first, held, time, false));
    }

    /** The offset, or the held id, that the next message gets. */
    private static long next(PartitionHead head, boolean held) {
        return held ? head.held().nextId() : head.endOffset();
    }

    private static Produced produced(long first, boolean held, long storeTimeMs, boolean duplicate) {
        return held ? Produced.held(first, storeTimeMs, duplicate) : new Produced(first, storeTimeMs, duplicate);
    }

    private Decision.@Nullable Refused<Produced> heldRefusal(CheckedBatch batch, SendTerms send, long time) {
        TransactionTerms terms = send.transaction();
        BatchKind kind = batch.header().kind();
        if ((kind == BatchKind.HALF) != (terms != null)) {
            return refuse(
                    ErrorCode.INVALID_ARGUMENT,
                    "half messages require transaction parameters, and other messages must not have them");
        }
        if (terms != null) {
            return halves.refusedBegin(terms, batch);
        }
        if (!kind.isHeld()) {
            return null;
        }
        int mostBytes = CheckedBatch.MAX_BYTES
                - Pipeline.RECORD_BYTES
                - send.delaysMs().size() * TimeRecord.Delays.MAX_SLOT_BYTES;
        if (!(send.owner().isEmpty() && send.delaysMs().isEmpty() && batch.replacement() == null)
                && batch.bytes().remaining() > mostBytes) {
            return refuse(ErrorCode.MESSAGE_TOO_LARGE, "a batch of timed messages has at most " + mostBytes + " bytes");
        }
        int tooFar = DeliveryTime.tooFar(
                batch.traits(),
                send.delaysMs(),
                batch.header().count(),
                pipeline.timeline().toClock(time));
        if (tooFar >= 0) {
            return refuse(
                    ErrorCode.DELIVERY_TIME_TOO_FAR,
                    "message " + tooFar + " of the batch is due more than a year ahead");
        }
        return null;
    }

    /** Asked only after the sequence check, so that the retry of a stored batch is never refused. */
    private Decision.@Nullable Refused<Produced> noRoomToHold(BatchHeader header, SendTerms terms) {
        TransactionTerms transaction = terms.transaction();
        if (transaction != null) {
            return halves.tooManyOpen(transaction.getProducerGroup(), header.count(), applied.appliedTransactions());
        }
        return header.kind() == BatchKind.TIMED ? room.refusesTimers() : null;
    }

    private boolean roomForOneMore(long time) {
        Producers producers = pipeline.view().producers;
        int excess = producers.size() - pipeline.limits().maxProducers() + 1;
        if (excess <= 0) {
            return true;
        }
        List<Long> idlest = producers.idleSince(Long.MAX_VALUE, Math.min(excess, MAX_FORGOTTEN));
        if (idlest.isEmpty()) {
            return false;
        }
        pipeline.append(new ForgetProducers(idlest), time);
        return true;
    }

    private static Decision<Produced> tooManyProducers() {
        return new Decision.Refused<>(ErrorCode.BUSY, "too many new producers in this partition; retry later", 50);
    }

    private static Decision<Produced> gap(BatchHeader header, long expected) {
        return refuse(
                ErrorCode.SEQUENCE_GAP,
                "producer " + header.producerId() + " sent sequence " + header.firstSequence() + ", expected "
                        + expected);
    }

    private static Decision.Refused<Produced> refuse(ErrorCode code, String message) {
        return new Decision.Refused<>(code, message, 0);
    }
}
