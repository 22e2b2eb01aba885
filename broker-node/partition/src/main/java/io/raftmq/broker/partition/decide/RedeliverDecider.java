package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.DeadLetterRecord.Keep;
import io.raftmq.broker.partition.format.DeadLetterRecord.Letter;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.StoryRecord.Redeliver;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.query.MessageStories;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings one message to one shared group once more, as if it had never been delivered, whether it is done with, a dead
 * letter, or waits for its next delivery. What a member has, or what is not stored any more, is refused; what comes anyway
 * is left alone. Of a lane, a message that waits keeps its place; one that was done with comes outside of the order, as
 * resent dead letters do. Like those, it is exempt from its time to live, for which the group keeps its place.
 */
final class RedeliverDecider {
    private static final int IN_FLIGHT_RETRY_MS = 50;
    private static final int FULL_RETRY_MS = 1_000;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final DeadLetterDecider deadLetters;
    private final FailureDecider failures;
    private final MessageStories stories;
    private final MessagePlaces places;

    RedeliverDecider(
            Pipeline pipeline,
            PartitionState applied,
            GroupOpener opener,
            DeadLetterDecider deadLetters,
            FailureDecider failures,
            MessageStories stories,
            MessagePlaces places) {
        this.places = places;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
        this.deadLetters = deadLetters;
        this.failures = failures;
        this.stories = stories;
    }

    /** Answers whether it is on offer now; false if it comes anyway. */
    Decision<Boolean> decide(String name, long offset, RedeliveryId id, long nowMs) {
        Decision.Refused<Boolean> refused = Checks.first(
                pipeline.refused(),
                Checks.group(name),
                Checks.within("offset", offset, 0, Long.MAX_VALUE - 1),
                Checks.notZero("the redelivery id", id.high() | id.low()));
        if (refused != null) {
            return refused;
        }
        ConsumerGroup group = opener.find(name);
        if (group == null) {
            return refuse(ErrorCode.UNKNOWN_GROUP, "group " + name + " has received nothing in this partition", 0);
        }
        if (group.cursor() == ConsumerGroup.NOT_STARTED || group.isCatchingUp()) {
            return refuse(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + name
                            + " does not receive individual messages in this partition: reset its offset instead",
                    0);
        }
        if (pipeline.view().redeliveries.contains(id)) {
            return pipeline.afterAll(true);
        }
        long time = pipeline.time(nowMs);
        failures.sweep(group, time); // a lease that ran out is none
        List<Run> outstanding = group.outstanding().within(offset, offset + 1);
        return outstanding.isEmpty()
                ? bring(group, offset, id, time)
                : hurry(group, outstanding.get(0), new Redeliver(group.number(), id, offset, null), time);
    }

    /** The message is outstanding. */
    private Decision<Boolean> hurry(ConsumerGroup group, Run run, Redeliver record, long time) {
        if (run.leased()) {
            return refuse(
                    ErrorCode.MESSAGE_LEASED,
                    "a member of group " + group.name() + " (" + stories.member(run.member())
                            + ") holds a lease on the message until " + run.deadlineMs() + " (Raft group time in ms)",
                    0);
        }
        if (!run.isParked()) {
            return offer(group, record, time);
        }
        Keep exemption = exemption(group, record.offset());
        if (exemption != null) {
            pipeline.append(exemption, time);
        }
        return pipeline.afterAll(false);
    }

    /** The message is not outstanding: not reached yet, done with, or a dead letter. */
    private Decision<Boolean> bring(ConsumerGroup group, long offset, RedeliveryId id, long time) {
        if (offset >= applied.head.endOffset()) {
            return refuse(
                    ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + offset + " is above " + applied.head.endOffset(), 0);
        }
        if (group.isLite()
                && offset >= applied.head.logStart()
                && stories.traits(offset).lane() == 0) {
            return Checks.refusal("the message at offset " + offset + " has no lite topic, so no member of group "
                    + group.name() + " can receive it");
        }
        if (!stories.isReached(group, offset)) {
            return stories.isOver(stories.traits(offset), offset, time)
                    ? refuse(
                            ErrorCode.MESSAGE_GONE,
                            "the time to live of the message at offset " + offset + " is over and group " + group.name()
                                    + " has not reached it; redeliver it once the group has passed it",
                            0)
                    : pipeline.afterAll(false);
        }
        Letter letter = deadLetters.letterOf(group, offset);
        if (deadLetters.isArriving(group, offset)
                || (letter != null && deadLetters.isLeaving(group, letter.number()))) {
            return refuse(
                    ErrorCode.BUSY,
                    "the message's dead letter is being created or resent; retry later",
                    IN_FLIGHT_RETRY_MS);
        }
        if (letter == null && offset < pipeline.view().head.logStart()) {
            return refuse(ErrorCode.MESSAGE_GONE, "the message at offset " + offset + " is no longer retained", 0);
        }
        if (new TableRoom(group, pipeline.limits()).messagesToResend() <= 0) {
            return refuse(
                    ErrorCode.BUSY,
                    "group " + group.name() + " has " + group.outstanding().residentMessages()
                            + " messages outstanding",
                    FULL_RETRY_MS);
        }
        Redeliver record = new Redeliver(group.number(), id, offset, letter);
        if (letter == null && pipeline.keepsLedgers() && stories.isAcked(group, offset)) {
            pipeline.append(
                    new LedgerRecord.Mark(
                            group.number(), List.of(Tally.all(Disposition.ACKNOWLEDGED, offset, offset + 1))),
                    time);
        }
        Decision<Boolean> offered = offer(group, record, time);
        if (letter != null && offered instanceof Decision.Await<Boolean> await) {
            deadLetters.leave(group, List.of(letter), await.entry());
        }
        return offered;
    }

    private Decision<Boolean> offer(ConsumerGroup group, Redeliver record, long time) {
        Keep exemption = record.letter() == null ? exemption(group, record.offset()) : null;
        return new Decision.Await<>(
                exemption == null ? pipeline.append(record, time) : pipeline.append(record, exemption, time), true);
    }

    /** The record that exempts a message from its time to live; null if it has none or is exempt already. */
    private @Nullable Keep exemption(ConsumerGroup group, long offset) {
        return stories.traits(offset).hasTtl() && group.kept(offset) == null
                ? new Keep(group.number(), places.places(group, offset, offset + 1))
                : null;
    }

    private static Decision<Boolean> refuse(ErrorCode code, String message, int retryAfterMs) {
        return new Decision.Refused<>(code, message, retryAfterMs);
    }
}
