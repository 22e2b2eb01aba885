package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.LedgerRecord.Mark;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.format.TakeoverRecord.Adopt;
import io.raftmq.broker.partition.format.TakeoverRecord.Enclose;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.query.MessageStories;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AdoptRequest;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Turns the copies in a group's retry and dead-letter topics into retries and dead letters of the partition that they came from, and
 * stores how far the copies have been handled.
 */
public final class AdoptionDecider {
    /** From {@link #enclose}: the request is a repeat. */
    public static final long DONE = -1;

    private static final int RETRY_MS = 1_000;
    private static final int MAX_PROBES = 1_000;
    private static final Set<Disposition> CONSUMED = Set.of(Disposition.ACKNOWLEDGED, Disposition.COMMITTED);

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final DeadLetterDecider deadLetters;
    private final FailureDecider failures;
    private final MessagePlaces places;
    private final MessageStories stories;
    private final Set<Slot> enclosing = new HashSet<>();

    private record Slot(int group, long offset) {}

    AdoptionDecider(
            Pipeline pipeline,
            PartitionState applied,
            GroupOpener opener,
            DeadLetterDecider deadLetters,
            FailureDecider failures,
            MessagePlaces places,
            MessageStories stories) {
        this.stories = stories;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
        this.deadLetters = deadLetters;
        this.failures = failures;
        this.places = places;
    }

    /**
     * Stores a message whose original is gone, and returns the offset to {@link #adopt} as soon as the entry has settled. That is its
     * own if possible, else another that retention has passed. MESSAGE_GONE if there is none.
     */
    public Decision<Long> enclose(AdoptRequest request, ByteBuffer batch, long version, long nowMs) {
        return ofGroup(request, version, nowMs, DONE, (group, time) -> {
            OptionalLong free = freeOffset(group, request.getOffset(), request.getIdLow());
            if (free.isEmpty()) {
                return new Decision.Refused<>(ErrorCode.MESSAGE_GONE, "its topic does not hold the original", 0);
            }
            Slot slot = new Slot(group.number(), free.getAsLong());
            enclosing.add(slot);
            ProposedEntry entry =
                    pipeline.append(new Enclose(slot.group(), slot.offset(), batch), batch.remaining(), time);
            entry.whenSettled(outcome -> enclosing.remove(slot));
            return new Decision.Await<>(entry, slot.offset());
        });
    }

    /**
     * The copy replaces the offset's message in the ledger. A consumed message is preferred, so that no deletion is hidden.
     *
     * @param own negative if it is not known
     */
    private OptionalLong freeOffset(ConsumerGroup group, long own, long id) {
        long start = applied.head.logStart();
        OptionalLong any = OptionalLong.empty();
        for (int i = 0; i < Math.min(start, MAX_PROBES); i++) {
            long offset = Math.floorMod((own >= 0 ? own : id) + i, start);
            if (group.outstanding().within(offset, offset + 1).isEmpty()
                    && !deadLetters.hasLetter(group, offset)
                    && !enclosing.contains(new Slot(group.number(), offset))) {
                if (offset == own || wasConsumed(group, offset)) {
                    return OptionalLong.of(offset);
                }
                any = any.isPresent() ? any : OptionalLong.of(offset);
            }
        }
        return any;
    }

    private boolean wasConsumed(ConsumerGroup group, long offset) {
        Ledger ledger = applied.ledgers.of(group);
        List<Disposition> counted = ledger == null ? List.of() : ledger.dispositionsAt(offset);
        return !counted.isEmpty() && CONSUMED.containsAll(counted);
    }

    /**
     * Returns false if nothing had to be done. OFFSET_OUT_OF_RANGE if the message is not stored.
     *
     * @param enclosed whether the offset comes from {@link #enclose}
     */
    public Decision<Boolean> adopt(AdoptRequest request, boolean enclosed, long version, long nowMs) {
        return ofGroup(request, version, nowMs, false, (group, time) -> {
            long offset = request.getOffset();
            Kept place = place(group, offset, enclosed);
            if (place == null) {
                return new Decision.Refused<>(
                        ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + offset + " is not retained", 0);
            }
            if (!request.getDead() && position(group) < 0) {
                long start = pipeline.view().head.logStart();
                pipeline.append(
                        new CommitOffset(
                                group.number(), group.committedOrNothing().at(start)),
                        time);
            }
            // The letter of a resent message may be about to leave, so it cannot stand for this failure.
            if (request.getDead()
                    ? !request.getResent() && deadLetters.hasLetter(group, offset)
                    : comesAnyway(group, offset)) {
                return pipeline.afterAll(false);
            }
            if (request.getDead()) {
                deadLetters.countBuried(group, 1);
            }
            // A classic consumer has its own limit, and was promised this attempt.
            int most = request.getDead()
                    ? Integer.MAX_VALUE
                    : failures.settingsOf(group).maxAttempts() - 1;
            int attempts = Math.max(0, Math.min(most, request.getAttempts()));
            Adopt adopt = new Adopt(group.number(), id(request), place, attempts, request.getDead());
            if (pipeline.marksAdoptions() && mayBeAcknowledged(group, offset)) {
                Mark mark = new Mark(group.number(), List.of(Ledger.sentBackInDoubt(offset)));
                return new Decision.Await<>(pipeline.append(mark, adopt, time), true);
            }
            return new Decision.Await<>(pipeline.append(adopt, time), true);
        });
    }

    /** After a reset or an earlier copy, the original no longer counts as committed. */
    private boolean mayBeAcknowledged(ConsumerGroup group, long offset) {
        Ledger ledger = applied.ledgers.of(group);
        return ledger != null
                && !ledger.dispositionsAt(offset).contains(Disposition.COMMITTED)
                && !comesAnyway(group, offset);
    }

    /** Removes dead letters whose messages are now in the group's retry topic, and returns how many were still there. */
    public Decision<Integer> removeResent(String name, List<Long> numbers, long nowMs) {
        return deadLetters.decideCopied(name, numbers, nowMs);
    }

    /** Moves a position among copies or dead letters forward. {@code name} is the group's, or that of a reader of its letters. */
    public Decision<Boolean> advance(String name, long offset, long version, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        // A reader is deleted if the partition does not know the group whose letters it reads.
        ConsumerGroup group = opener.findOrOpen(DeadLetterNames.readerOf(name), version, time) == null
                ? null
                : opener.findOrOpen(name, version, time);
        if (group == null) {
            return opener.tooManyGroups();
        }
        CommittedOffset before = group.committedOrNothing();
        if (before.offset() < offset) {
            // With the classic epoch, a restore rewinds it to before the backup of the originals.
            CommittedOffset after = DeadLetterNames.isReader(name)
                    ? before.at(offset)
                    : ClassicQueue.of(before).at(offset).stored();
            pipeline.append(new CommitOffset(group.number(), after), time);
        }
        return pipeline.afterAll(true);
    }

    private <A> Decision<A> ofGroup(
            AdoptRequest request,
            long version,
            long nowMs,
            A ifRepeated,
            BiFunction<ConsumerGroup, Long, Decision<A>> decide) {
        Decision.Refused<A> refused = Checks.first(pipeline.refused(), Checks.group(request.getGroup()));
        if (refused != null) {
            return refused;
        }
        if (opener.isLite(request.getGroup())) {
            // With this code the copy goes to the dead letter topic and is reported. Any other would be retried
            // forever.
            return new Decision.Refused<>(
                    ErrorCode.MESSAGE_GONE, "group " + request.getGroup() + " takes only lite consumers", 0);
        }
        if (pipeline.view().redeliveries.contains(id(request))) {
            return pipeline.afterAll(ifRepeated);
        }
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.findOrOpen(request.getGroup(), version, time);
        if (group == null) {
            return opener.tooManyGroups();
        }
        if (!request.getDead() && new TableRoom(group, pipeline.limits()).runsAbove(50) >= 0) {
            return new Decision.Refused<>(
                    ErrorCode.BUSY, "group " + group.name() + " has too many messages outstanding", RETRY_MS);
        }
        return decide.apply(group, time);
    }

    private @Nullable Kept place(ConsumerGroup group, long offset, boolean enclosed) {
        if (enclosed) {
            ConsumerGroup stored = applied.groups.find(group.number(), applied.head.logStart());
            return stored == null || group.kept(offset) == null ? null : stored.kept(offset);
        }
        boolean retained = offset >= pipeline.view().head.logStart() && offset < applied.head.endOffset();
        return retained
                ? places.places(group, offset, offset + 1).stream().findFirst().orElse(null)
                : null;
    }

    private boolean comesAnyway(ConsumerGroup group, long offset) {
        boolean reached = offset < pipeline.view().head.logStart()
                || (group.cursor() == ConsumerGroup.NOT_STARTED
                        ? offset < position(group)
                        : stories.isReached(group, offset));
        return !reached || !group.outstanding().within(offset, offset + 1).isEmpty();
    }

    private static long position(ConsumerGroup group) {
        return group.cursor() == ConsumerGroup.NOT_STARTED
                ? group.committedOrNothing().offset()
                : group.cursor();
    }

    private static RedeliveryId id(AdoptRequest request) {
        return new RedeliveryId(request.getIdHigh(), request.getIdLow());
    }
}
