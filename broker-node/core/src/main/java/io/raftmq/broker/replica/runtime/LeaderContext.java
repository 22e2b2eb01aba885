package io.raftmq.broker.replica.runtime;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.metrics.FilterCounters;
import io.raftmq.broker.metrics.PartitionCounters;
import io.raftmq.broker.metrics.TimerCounters;
import io.raftmq.broker.metrics.TransactionCounters;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.decide.PartitionLeader;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.DeferredOffsets;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.decide.produce.FiredTimers;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.result.ExpiredMember;
import io.raftmq.broker.partition.result.PendingExpiry;
import io.raftmq.broker.partition.result.Portion;
import io.raftmq.broker.partition.result.Trimmed;
import io.raftmq.broker.replica.read.ArchiveReads;
import io.raftmq.broker.replica.read.DamageReports;
import io.raftmq.broker.replica.read.Parcel;
import io.raftmq.broker.replica.read.Sifted;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.SuspendedExpiry;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.RaftGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a request works with while this replica leads, for one term. Owned by the partition's loop, and only good for the
 * task it was given to.
 */
public final class LeaderContext {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderContext.class);
    private static final int RETRY_AT_ONCE_MS = 10;
    private static final int RETRY_DELETED_MS = 50;

    /** Deferred offsets are due in the second after this, by partition: a client commits all its queues at once. */
    private static final int DEFER_OFFSETS_MS = 3_750;

    /** By then all members and groups that are in use have committed again, though the cluster may have been off for weeks. */
    private static final long HEARD_OF_ALL_NANOS = TimeUnit.HOURS.toNanos(2);

    /** Refusals that a deposed leader would give to valid requests, since it lacks its successor's entries. */
    private static final Set<ErrorCode> NEED_CURRENT_STATE = EnumSet.of(
            ErrorCode.OFFSET_OUT_OF_RANGE,
            ErrorCode.FENCED,
            ErrorCode.POSITION_RESET,
            ErrorCode.UNKNOWN_GROUP,
            ErrorCode.MESSAGE_GONE,
            ErrorCode.CLAIM_LOST,
            ErrorCode.SEQUENCE_GAP,
            ErrorCode.UNKNOWN_PRODUCER);

    private record Place(long raftIndex, int position) {}

    private final RaftGroup group;
    private final PartitionMachine machine;
    private final ProposalPump pump;
    private final LeaderTime time;
    private final UnaryOperator<MessageLite> toClockTimes;
    private final GroupClock clock;
    private final ParkedPolls polls;
    private final RuntimeServices services;
    private final NotLeaderAnswers notLeader;
    private final GroupScreens screens = new GroupScreens();
    private final FilteredCounts filtered = new FilteredCounts();
    private final TimerPace timerPace = new TimerPace();
    private final CarryForward carryForward;
    private final ArchiveReads reads;
    private final CarryForward archiveCarry;
    private final Inflow inflow;
    private final Consumer<Consumer<LeaderContext>> whileLeading;
    private final long leadsSinceNanos;
    private final PartitionCounters counted;
    private final TransactionExpiryLog expiryLog;
    private boolean expiringKeys;
    /** For dormant groups that were deleted under another leader; null if there are none to check. */
    private @Nullable MetadataImage lastImage;

    LeaderContext(
            RaftGroup group,
            PartitionMachine machine,
            ProposalPump pump,
            LeaderTime time,
            ParkedPolls polls,
            RuntimeServices services,
            NotLeaderAnswers notLeader,
            Consumer<Consumer<LeaderContext>> whileLeading) {
        this.group = group;
        this.machine = machine;
        this.pump = pump;
        this.time = time;
        this.toClockTimes =
                header -> ClockTimes.convert(header, pump.leader().time().timeline());
        this.clock = time.clock();
        this.polls = polls;
        this.services = services;
        this.notLeader = notLeader;
        this.whileLeading = whileLeading;
        this.leadsSinceNanos = services.monotonicNanos().getAsLong();
        this.counted = services.counters().partition(group.id());
        this.expiryLog = new TransactionExpiryLog(group.id(), services.monotonicNanos());
        this.inflow = new Inflow(leadsSinceNanos, machine.endOffset());
        this.reads = new ArchiveReads(
                group,
                machine,
                services.reader(),
                new DamageReports(
                        machine,
                        services.counters().tier().damaged,
                        () -> services.tier().nameOf(group.id())),
                task -> continueWith(now -> task.run()),
                this::retryPolls);
        this.carryForward = new CarryForward(reads, services.counters().timers(), whileLeading, false);
        this.archiveCarry = new CarryForward(reads, services.counters().timers(), whileLeading, true);
    }

    /** The partition's applied state. */
    public PartitionMachine machine() {
        return machine;
    }

    /** The partition's traffic counters; usable on any thread. */
    public PartitionCounters counted() {
        return counted;
    }

    /** Decides. */
    public PartitionLeader leader() {
        return pump.leader();
    }

    /** Group time, ms. */
    public long nowMs() {
        return clock.nowMs();
    }

    /** Converts a response by the timeline of the moment when it is sent, on any thread. */
    UnaryOperator<MessageLite> toClockTimes() {
        return toClockTimes;
    }

    /** The clocks that classic groups are decided by. */
    public Now classicNow() {
        return new Now(
                nowMs(), TimeUnit.NANOSECONDS.toMillis(services.monotonicNanos().getAsLong() - leadsSinceNanos));
    }

    /** Messages that come to the partition a second, as of late. */
    public double arrivingPerSecond() {
        return inflow.perSecond(services.monotonicNanos().getAsLong(), machine.endOffset());
    }

    RaftGroup group() {
        return group;
    }

    /** Returns the nanoseconds until it should be called again; Long.MAX_VALUE if no offset is deferred. */
    long storeDueOffsets() {
        DeferredOffsets deferred = leader().deferredOffsets();
        if (deferred.isEmpty()) {
            return Long.MAX_VALUE;
        }
        int spreadMs = Math.floorMod(group.id().hashCode() * 0x9E3779B1, 1_000);
        long leftMs = deferred.storeDue(DEFER_OFFSETS_MS + spreadMs, classicNow());
        return TimeUnit.MILLISECONDS.toNanos(Math.max(RETRY_AT_ONCE_MS, leftMs));
    }

    void storeOffsets() {
        leader().deferredOffsets().storeAll(nowMs());
    }

    /** For a leader that is about to be replaced. Returns the entry to wait for, if any. */
    @Nullable
    ProposedEntry stopDeferring() {
        leader().deferredOffsets().suspend(classicNow());
        storeOffsets();
        return leader().deferredOffsets().unapplied();
    }

    /** Fires what is due, as much at once as may be. */
    void fireTimers() {
        if (leader().peekEntry() == null && timerPace.isPaused(nowMs())) {
            return;
        }
        TimerCounters counters = services.counters().timers();
        for (FiredTimers chunk = leader().fireTimers(nowMs()); chunk != null; chunk = leader().fireTimers(nowMs())) {
            FiredTimers fired = chunk;
            long firedMs = nowMs();
            timerPace.fired(firedMs, fired.full());
            if (fired.full()) {
                counters.burst();
            }
            fired.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    timerPace.applied(nowMs() - firedMs);
                    counters.fired(fired.messages(), nowMs() - fired.earliestDueMs());
                    counted.add(PartitionCounters.Event.TIMER_FIRED, fired.messages());
                }
            });
        }
    }

    /** Nanoseconds until the next timer is due; Long.MAX_VALUE if none is, or not before something is applied. */
    long nanosToNextTimer() {
        return nanosUntil(timerPace.fireAtMs(leader().nextTimerMs()));
    }

    /** See {@link GroupClock#nanosUntil}. */
    long nanosUntil(long groupMs) {
        return clock.nanosUntil(groupMs);
    }

    /** Lets group time follow the voters' clocks. */
    public void checkClock() {
        time.check(false);
    }

    LeaderTime time() {
        return time;
    }

    /** A message has come with this born time, by its sender's own clock. */
    public void heardSender(long bornMs) {
        services.witnesses().heard(bornMs);
        time.askWitnesses(); // at once, since the next leader's node has not heard this sender
    }

    SuspendedExpiry pendingExpiry(
            Retention retention, Predicate<String> subscribes, Supplier<Map<String, Long>> subscribers) {
        long leftMs = leader().time().suspendedMs(services.graceMs().getAsLong(), nowMs());
        if (leftMs == 0) {
            return PendingExpiry.NONE;
        }
        long consumed =
                Audience.consumedOffset(machine, subscribes, subscribers.get().keySet());
        return leader().expiryForecast().in(leftMs, retention, consumed, nowMs());
    }

    /** Decides what is let go of: messages that retention does not keep, and what nobody asked for in a long time. */
    void applyRetention(Retention retention, Predicate<String> subscribes, Supplier<Map<String, Long>> subscribers) {
        trim(retention, subscribes, subscribers);
        leader().decideForgetProducers(nowMs());
        leader().lite().sweep(nowMs()).forEach(this::report);
        boolean heardOfAll = services.monotonicNanos().getAsLong() - leadsSinceNanos > HEARD_OF_ALL_NANOS;
        List<String> dormant = leader().decideDormancy(heardOfAll, nowMs());
        if (lastImage != null) {
            forget(dormant, lastImage, Set.of(), () -> {});
        }
        if (heardOfAll) {
            leader().decideForgetMembers(nowMs());
            leader().decideForgetGroups(nowMs());
        }
        carryForward.begin(this, false);
        archiveCarry.begin(this, false);
        markChunksDead();
        leader().decideForgetDecisions(nowMs());
    }

    private void report(ExpiredMember expired) {
        services.counters().abandonedLiteMessages().add(expired.messages());
        LOG.warn(
                "consumer {} of group {} went silent; unconsumed messages now without a subscriber: {}, in lite topics such as {}",
                expired.member(),
                expired.group(),
                expired.messages(),
                expired.liteTopics().stream().limit(10).toList());
    }

    /** These messages are past their retention, so they do not count as deleted early. */
    void trimOverdue(Audience audience, Retention retention, long belowIndex) {
        long below = Math.min(belowIndex, machine.messages().overdueBelow(retention, machine.timeline(), nowMs()));
        if (below > 0) {
            trim(
                    new Retention(-1, machine.messages().bytesFrom(below), 0),
                    audience.subscribes(),
                    () -> Audience.firstVersions(audience.registered(), audience.topic()),
                    next -> next.trimOverdue(audience, retention, belowIndex));
        }
    }

    /** Goes on at once after a trim that stopped short: at one step per check, many waiting retries would delay retention by hours. */
    private void trim(Retention retention, Predicate<String> subscribes, Supplier<Map<String, Long>> subscribers) {
        trim(retention, subscribes, subscribers, next -> next.trim(retention, subscribes, subscribers));
    }

    private void trim(
            Retention retention,
            Predicate<String> subscribes,
            Supplier<Map<String, Long>> subscribers,
            Consumer<LeaderContext> again) {
        if (leader().decideTrim(retention, subscribers, nowMs()) instanceof Decision.Await<Trimmed> trim) {
            trim.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    Map<String, Long> lost = new HashMap<>(trim.answer().skipped());
                    lost.keySet().removeIf(subscribes.negate());
                    services.counters().skipped().add(lost);
                    if (trim.answer().stoppedShort()) {
                        whileLeading.accept(again);
                    }
                }
            });
        }
    }

    /** Needs no store, so a topic can leave one that is gone. */
    private void markChunksDead() {
        if (leader().tier().decideMarkDead(nowMs()) instanceof Decision.Await<Boolean> step && step.answer()) {
            step.entry().whenSettled(outcome -> whileLeading.accept(LeaderContext::markChunksDead));
        }
    }

    /** Deletes expired dedupe keys and claims, in steps between which other requests are served. */
    void expireKeys(long dedupeWindowMs) {
        if (expiringKeys) {
            return;
        }
        Decision<Boolean> step = leader().keyExpiry().decide(dedupeWindowMs, nowMs());
        Runnable next = () -> whileLeading.accept(context -> context.expireKeys(dedupeWindowMs));
        if (step instanceof Decision.Await<Boolean> more && more.answer()) {
            expiringKeys = true;
            more.entry().whenSettled(outcome -> {
                expiringKeys = false;
                next.run();
            });
        } else if (step instanceof Decision.Done<Boolean> more && more.answer()) {
            next.run();
        }
    }

    /** Runs a further step on the partition's loop, if this replica still leads then. */
    void continueWith(Consumer<LeaderContext> step) {
        whileLeading.accept(step);
    }

    /** Rewrites the waiting messages that keep trimmed entries in the log, even if that gains little. */
    void carryForwardUrgently() {
        carryForward.begin(this, true);
    }

    ProposalPump pump() {
        return pump;
    }

    /**
     * Forgets the groups that the image says were deleted, and of {@code gone} those that have no subscription version by
     * which the image could tell: queue-bound groups only commit offsets.
     */
    public void forgetDeletedGroups(MetadataImage image, Set<String> gone, Runnable refused) {
        Set<String> names = new TreeSet<>(machine.groups().residentNames());
        gone.stream().filter(machine.groups()::contains).forEach(names::add);
        lastImage = machine.groups().dormant() > 0 ? image : null;
        forget(names, image, gone, refused);
    }

    private void forget(Collection<String> names, MetadataImage image, Set<String> gone, Runnable refused) {
        for (String name : names) {
            if (isGone(name, image, gone)) {
                Decision<Boolean> decision = deleteGroup(name);
                if (decision instanceof Decision.Await<Boolean> later && !later.answer()) {
                    // Something of the group is still on its way: once that is there, it is forgotten too.
                    later.entry().whenSettled(outcome -> forgetAgain(outcome, name, image, gone, refused));
                } else if (decision instanceof Decision.Refused<Boolean>) {
                    refused.run();
                }
            }
        }
    }

    /**
     * Forgets a group that the image says was deleted before one of its name begins here: that one would go on where the
     * deleted one stood. Otherwise the leader's duty does it, which may come later.
     *
     * @return false if that cannot be done now; then the call is failed
     */
    public boolean isRidOfDeleted(Call call, String name, MetadataImage image) {
        boolean rid = isRidOfDeleted(name, image);
        if (!rid) {
            call.fail(Failures.of(
                    ErrorCode.BUSY,
                    "deleted group " + name + " is still being removed from this partition; retry later",
                    RETRY_DELETED_MS));
        }
        return rid;
    }

    public boolean isRidOfDeleted(String name, MetadataImage image) {
        return leader().subscriptionVersion(name) < 0
                || !isGone(name, image, Set.of())
                || (deleteGroup(name) instanceof Decision.Await<Boolean> later && later.answer());
    }

    /** Leases nothing for a moment; {@code then} runs once all that was decided before is committed, or will not be. */
    void prepareHandover(int restMs, Runnable then) {
        stopDeferring();
        leader().time().recordNow(nowMs());
        leader().prepareHandover(restMs, nowMs(), then);
    }

    /** Rolls back transactions that nobody decided in time. */
    void expireTransactions(TransactionCounters counters) {
        if (leader().decideExpired(nowMs()) instanceof Decision.Await<Integer> await) {
            await.entry().whenSettled(outcome -> {
                int expired = outcome == Outcome.APPLIED ? await.answer() : 0;
                counters.expired(expired);
                counted.add(PartitionCounters.Event.TRANSACTION_EXPIRED, expired);
                expiryLog.add(expired, 0, machine.waiting());
            });
        }
        if (leader().decideDropExpired(nowMs()) instanceof Decision.Await<Integer> await) {
            await.entry()
                    .whenSettled(outcome ->
                            expiryLog.add(0, outcome == Outcome.APPLIED ? await.answer() : 0, machine.waiting()));
        }
        expiryLog.add(0, 0, machine.waiting());
    }

    private void forgetAgain(Outcome outcome, String name, MetadataImage image, Set<String> gone, Runnable refused) {
        if (outcome == Outcome.APPLIED && machine.groups().contains(name)) {
            forget(List.of(name), image, gone, refused);
        }
    }

    /** Progress in another group's dead letters is gone with either of the two. */
    private boolean isGone(String name, MetadataImage image, Set<String> gone) {
        String queue = DeadLetterNames.queueOf(name);
        String group = DeadLetterNames.readerOf(name);
        long version = leader().subscriptionVersion(name);
        return image.isOfDeletedGroup(group, version)
                || (version == 0 && gone.contains(group))
                || (queue != null && (!machine.groups().contains(queue) || isGone(queue, image, gone)));
    }

    /**
     * Answers the call as decided, at once or when what the answer promises is committed.
     *
     * @param answer must not look at the partition's state
     */
    public <A> void settle(Call call, Decision<A> decision, Function<A, MessageLite> answer) {
        if (decision instanceof Decision.Done<A> done) {
            call.answer(answer.apply(done.answer()));
        } else if (decision instanceof Decision.Await<A> await) {
            await.entry().answerWhenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    call.answer(answer.apply(await.answer()));
                } else {
                    failUnsettled(call, outcome);
                }
            });
        } else if (decision instanceof Decision.Refused<A> refused) {
            refuse(call, refused);
        }
    }

    /** As {@link #settle}, for an answer with a result for each item. Only a confirmed leader reports an error. */
    public <R> void settleEach(
            Call call, Decision<List<R>> decision, Predicate<R> isError, Function<List<R>, MessageLite> answer) {
        if (decision instanceof Decision.Done<List<R>> done
                && done.answer().stream().anyMatch(isError)) {
            afterReadBarrier(call, () -> call.answer(answer.apply(done.answer())), Runnable::run);
        } else {
            settle(call, decision, answer);
        }
    }

    /** Fails the call with OFFSET_OUT_OF_RANGE, or with NOT_LEADER if this replica has been deposed. */
    public void refuseOutOfRange(Call call, String message) {
        refuse(call, new Decision.Refused<>(ErrorCode.OFFSET_OUT_OF_RANGE, message, 0));
    }

    /** Fails the call as refused. */
    public void refuse(Call call, Decision.Refused<?> refused) {
        if (refused.code() == ErrorCode.NOT_LEADER) {
            call.fail(notLeader.failure(refused.message(), false));
        } else if (NEED_CURRENT_STATE.contains(refused.code())) {
            afterReadBarrier(
                    call,
                    () -> call.fail(Failures.of(refused.code(), refused.message(), refused.retryAfterMs())),
                    Runnable::run);
        } else {
            call.fail(Failures.of(refused.code(), refused.message(), refused.retryAfterMs()));
        }
    }

    /** Fails a call whose entry did not settle as applied. Never with BUSY, which gateways pass on to their clients. */
    public void failUnsettled(Call call, Outcome outcome) {
        if (outcome == Outcome.UNKNOWN) {
            call.fail(notLeader.failure("leadership ended before the request was known to be committed", true));
        } else {
            call.fail(Failures.of(
                    ErrorCode.NOT_READY,
                    "the request had no effect because the leader is changing or its log is behind; retry",
                    RETRY_AT_ONCE_MS));
        }
    }

    /**
     * Answers the call with a header and the named batches behind it, from the log, a batch that is named more than once
     * only where it is named first; continues on a reader's thread.
     */
    public void answerWithBatches(Call call, MessageLite header, List<QueueEntry> batches) {
        reads.send(call, payload -> header, distinct(batches), nowMs(), () -> {});
    }

    /**
     * Answers the call with a header and, for each portion, its batch or an excerpt of it, which is shorter; continues on a reader's thread.
     *
     * @param header for that payload; asked on any thread
     * @param unsent runs, on any thread, when the payload certainly did not reach who asked
     */
    public void answerWithPortions(
            Call call, Function<Payload, MessageLite> header, List<Portion> portions, Runnable unsent) {
        long taken = portions.stream().mapToLong(Portion::count).sum();
        List<Parcel> parcels = new ArrayList<>(portions.size());
        for (Portion portion : portions) {
            QueueEntry batch = machine.messages().located(portion.batch());
            parcels.add(portion.isWorthAnExcerpt() ? Parcel.part(batch, portion.slots(), taken) : Parcel.whole(batch));
        }
        reads.send(call, header, parcels, nowMs(), unsent);
    }

    /** Whether the batch is known to have been in an entry that was given up. Responses leave it out. */
    public boolean isLost(QueueEntry batch) {
        return reads.isLost(batch);
    }

    public ArchiveReads archiveReads() {
        return reads;
    }

    /** Whether the message that took a dedupe key was in an entry that was given up. */
    public boolean wasGivenUp(KeyedMessage message) {
        QueueEntry batch = machine.stories().entryOf(message);
        return batch != null && reads.looksLost(batch);
    }

    /** Logs and counts that a consumer group goes past lost messages. */
    public void skippedLost(String consumerGroup, long firstOffset, long count) {
        LOG.warn(
                "group {}: consumer group {} skips offsets {} to {}, which were lost with a corrupt entry",
                group.id(),
                consumerGroup,
                firstOffset,
                firstOffset + count - 1);
        services.counters().skipped().add(Map.of(consumerGroup, count));
    }

    private List<Parcel> distinct(List<QueueEntry> batches) {
        List<Parcel> distinct = new ArrayList<>(batches.size());
        boolean shared = QueueEntry.mayShareBatches(batches);
        Set<Place> seen = new HashSet<>();
        for (QueueEntry batch : batches) {
            if (!shared || seen.add(new Place(batch.raftIndex(), batch.position()))) {
                distinct.add(Parcel.whole(machine.messages().located(batch)));
            }
        }
        return distinct;
    }

    /**
     * Applies a filter to a stretch of the queue, each batch where it lies now. {@code then} runs on a reader's thread, or
     * at once if it needs none. The result ends before an archived batch that is not cached.
     */
    public void sift(List<QueueEntry> entries, Filter filter, Consumer<Sifted> then) {
        reads.sift(entries, filter, nowMs(), then);
    }

    /** What filters say of messages that shared groups have yet to be given. */
    public GroupScreens screens() {
        return screens;
    }

    /** What each group's filter has dropped here. */
    public FilteredCounts filtered() {
        return filtered;
    }

    private Decision<Boolean> deleteGroup(String name) {
        filtered.forget(name);
        return leader().decideDeleteGroup(name, nowMs());
    }

    /** What filters have done on this node. */
    public FilterCounters filterCounters() {
        return services.reader().filters();
    }

    /** Tries the polls that wait in this partition, since something they wait for has come other than by an entry. */
    public void retryPolls() {
        polls.tryAll(this, services.monotonicNanos().getAsLong());
    }

    /** As {@link #retryPolls}, after something has changed the {@link Poll#sharesFate fate} of parked polls. */
    public void recheckPolls() {
        polls.recheck();
        retryPolls();
    }

    /**
     * Runs {@code then} on the loop, with this node's leadership proved to be later than now and everything committed
     * before now applied; else fails the call.
     */
    void afterReadBarrier(Call call, Runnable then, Executor loop) {
        group.readBarrier()
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure == null) {
                                then.run();
                            } else {
                                call.fail(notLeader.failure("leadership could not be confirmed by a quorum", false));
                            }
                        },
                        loop);
    }

    /** Tries the poll, and parks it if there is nothing yet. */
    public void attemptOrPark(Poll poll) {
        if (poll.attempt(this, false) == Poll.Attempt.WAITING) {
            polls.parkOrAnswer(poll, this);
        }
    }
}
