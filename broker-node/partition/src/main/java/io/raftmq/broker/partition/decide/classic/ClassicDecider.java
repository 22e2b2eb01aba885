package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.classic.FormerOwners.Client;
import io.raftmq.broker.partition.decide.classic.OffsetRules.Verdict;
import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.DeferredOffsets;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.decide.common.OffsetReads;
import io.raftmq.broker.partition.decide.common.OffsetReads.Committer;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.model.group.ClassicMarks;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.SendBacks;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ReadFence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The offsets and {@linkplain QueueLocks queue locks} of classic groups. */
public final class ClassicDecider {
    /** Clients renew every 20 s, and stop consuming 30 s after the last renewal. */
    public static final long LOCK_MS = 60_000;

    private static final int MAX_PULLED = 256;
    private static final int HANDOVER_MS = 500;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final OffsetReads reads;
    private final OffsetTakeover takeover;
    private final LostPositions lost;
    private final DeferredOffsets deferred;

    private final ClassicQueues queues;
    private final QueueLocks locks;
    private final SplitGroups splits;
    private final FormerOwners formerOwners;
    private final FirstPulls firstPulls;
    private final PassedOffsets passed;
    private final OffsetRules rules;

    private final StaleCommits stale = new StaleCommits();
    private final LitePrefetches prefetches = new LitePrefetches();

    private final RetrySeries retries = new RetrySeries();

    /** The offset of each group's last pull, least recent first. Only tools read it. */
    private final Map<String, Long> pulled = new LinkedHashMap<>(2, 0.75f, true);

    /**
     * What the caller must do for a pull that has arrived.
     *
     * @param searches to start; the pull does not wait for them
     * @param awaited the entry that must settle before the pull's first attempt, if any
     */
    public record Arrival(
            List<UnsearchedRange> searches, @Nullable ProposedEntry awaited) {}

    public ClassicDecider(
            Pipeline pipeline,
            PartitionState applied,
            GroupOpener opener,
            OffsetReads reads,
            OffsetTakeover takeover,
            DeferredOffsets deferred) {
        this.deferred = deferred;
        this.reads = reads;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
        this.takeover = takeover;
        this.lost = new LostPositions(applied);
        this.queues = new ClassicQueues(pipeline, applied, opener, reads, takeover, deferred);
        this.locks = new QueueLocks(pipeline, applied);
        this.formerOwners = new FormerOwners(pipeline, applied);
        this.firstPulls = new FirstPulls(pipeline, applied, reads, lost);
        this.rules = new OffsetRules(pipeline, applied, stale, lost, firstPulls, formerOwners);
        this.splits = new SplitGroups(pipeline, applied, queues, locks, rules);
        this.passed = new PassedOffsets(pipeline.limits().maxGroups());
    }

    public SplitGroups splits() {
        return splits;
    }

    /**
     * Answers the state after the request, without a lock that has expired. Queries and locks need a read barrier first.
     *
     * @param version of the group's subscriptions; 0 if it is not registered
     */
    public Decision<ClassicQueue> decide(ClassicQueueRequest request, long version, Now now) {
        String name = request.getGroup();
        Decision.Refused<ClassicQueue> refused = Checks.first(pipeline.refused(), Checks.group(name));
        if (refused == null && !request.getUnawaited()) {
            deferred.store(name, now.groupMs());
        }
        if (refused == null && request.getAction() == ClassicAction.CLASSIC_RESUME) {
            return resume(request, version, now);
        }
        if (refused == null && request.getAction() == ClassicAction.CLASSIC_LOCK) {
            refused = Checks.within(
                    "the client id's length", request.getClientId().length(), 1, 255);
        }
        if (refused == null) {
            refused = takeover.toOffsets(name, ClassicQueue.EPOCH, version, now.groupMs());
        }
        if (refused != null) {
            return refused;
        }
        // Whatever is stored drops expired locks: every new leader would count them as renewed.
        ClassicQueue queue = locks.live(name, queues.find(name), now.leadingMs());
        if (request.getAction() == ClassicAction.CLASSIC_SENT_BACK && pipeline.keepsLedgers()) {
            return queues.store(name, sentBack(request, queue), version, now);
        }
        noteReader(request, queue, now);
        prefetches.committed(request, now.leadingMs());
        FilterPositions split = request.hasFilters() ? splits.positions(name, request.getFilters(), queue) : null;
        if (rules.reportsMove(request)) {
            stale.moved(name, request.getFilters().getOwn(), request.getConnection());
            queue = queue.with(
                    queue.marks().withMovedFrom(Math.max(queue.marks().movedFrom(), StaleCommits.end(request))));
            queues.store(name, queue, version, now);
        } else if (StaleCommits.isInDoubt(request, queue)) {
            stale.committed(request, queue, now.groupMs());
            OffsetClaim claim =
                    split == null ? OffsetClaim.ofWholeCommit(request, false) : OffsetClaim.ofFilterCommit(request);
            if (rules.verdict(claim, queue, split, now.groupMs()) == Verdict.BEFORE_MOVE) {
                return pipeline.afterAll(split == null ? queue : split.view(queue, request.getFilters(), false));
            }
            if ((split == null && !FormerOwners.hasOtherFollowers(Client.of(request), queue, now.groupMs()))
                    || queue.offset() > queue.marks().movedFrom()) {
                queue = queue.with(queue.marks().withMovedFrom(0));
            }
        } else if (request.getAction() == ClassicAction.CLASSIC_QUERY
                && !request.getConnection().isEmpty()) {
            queue = takeQueue(request, queue, version, now);
        }
        if (split != null) {
            return splits.decide(request, split, queue, version, now);
        }
        String client = request.getClientId();
        return switch (request.getAction()) {
            case CLASSIC_QUERY -> pipeline.afterAll(FormerOwners.view(request, queue, now.groupMs()));
            case CLASSIC_ADVANCE, CLASSIC_SEEK, CLASSIC_OVERWRITE -> commit(request, queue, version, now);
            case CLASSIC_LOCK ->
                queues.store(
                        name, locks.take(name, queue, client, QueueLocks.WHOLE_QUEUE, now.leadingMs()), version, now);
            case CLASSIC_UNLOCK -> queues.store(name, locks.release(queue, client), version, now);
            case CLASSIC_RESUME, CLASSIC_SENT_BACK, UNRECOGNIZED ->
                Checks.refusal("unknown action " + request.getActionValue());
        };
    }

    /** A consumer that takes a queue by asking for its offset has no earlier position. */
    private ClassicQueue takeQueue(ClassicQueueRequest query, ClassicQueue queue, long version, Now now) {
        if (queue.marks().movedFrom() > 0) {
            stale.queried(query);
        }
        ClassicQueue next = formerOwners.refresh(queue, query.getRecreated(), now.groupMs());
        if (mayBeNative(query.getClientId(), version) || !FormerOwners.isUnlisted(Client.of(query), next)) {
            return queue;
        }
        next = FormerOwners.admit(Client.of(query), next);
        queues.store(query.getGroup(), next, version, now);
        return next;
    }

    /** Whether the request should be repeated with its client's id. */
    public static boolean needsClientId(ClassicQueueRequest request, ClassicQueue outcome, long groupMs) {
        return request.getClientId().isEmpty()
                && request.getAction() != ClassicAction.CLASSIC_OVERWRITE
                && FormerOwners.checksAll(outcome, groupMs);
    }

    /** Stores how far overdue locks are from expiring. Returns whether there are locks to look at again. */
    public boolean ageLocks(Now now) {
        if (pipeline.refused() != null) {
            return true;
        }
        for (String name : locks.overdueGroups(now.leadingMs())) {
            queues.store(name, locks.age(name, queues.find(name), now.leadingMs()), 0, now);
        }
        return locks.watchesAny();
    }

    private static ClassicQueue sentBack(ClassicQueueRequest request, ClassicQueue queue) {
        var target = new SendBacks.Target(
                request.getCopyCluster(), request.getCopyTopicUid(), request.getCopyPartition(), request.getCopyHeld());
        SendBacks sent = queue.marks()
                .sendBacks()
                .with(new SendBacks.Entry(Math.max(0, request.getOffset()), target, request.getCopyPosition()));
        ClassicMarks marks = queue.marks().withSendBacks(sent);
        return marks.fit() ? queue.with(marks) : queue;
    }

    private void noteReader(ClassicQueueRequest request, ClassicQueue queue, Now now) {
        ClassicAction action = request.getAction();
        if (action == ClassicAction.CLASSIC_ADVANCE || action == ClassicAction.CLASSIC_SEEK) {
            reads.readers().committing(request.getGroup(), request.getClientId(), now.groupMs());
        } else if (action == ClassicAction.CLASSIC_UNLOCK && queue.holder().equals(request.getClientId())) {
            reads.readers().forget(request.getGroup());
        }
    }

    /** The client whose lock on the whole queue has not expired; empty if none. */
    public String lockHolder(String group, CommittedOffset committed, Now now) {
        return locks.live(group, ClassicQueue.of(committed), now.leadingMs()).holder();
    }

    /** Whether an ignored commit is right if the application has polled what its client fetched. */
    public boolean isDoubted(ClassicQueueRequest request, ClassicQueue outcome, long groupMs) {
        return StaleCommits.isInDoubt(request, outcome)
                && !outcome.resetPending()
                && request.getOffset() > outcome.offset()
                && stale.isFetched(request, outcome, groupMs);
    }

    /** A broadcasting client that has never read this queue must begin at its start. */
    private Decision<ClassicQueue> resume(ClassicQueueRequest request, long version, Now now) {
        String name = request.getGroup();
        ClassicQueue queue = queues.find(name);
        Verdict verdict = queues.isOfOtherKind(name)
                ? Verdict.VALID
                : rules.verdict(OffsetClaim.ofResume(request), queue, null, now.groupMs());
        if (verdict == Verdict.OF_DELETED_TOPIC) {
            return pipeline.afterAll(queue.resetTo(pipeline.view().head.logStart()));
        }
        if (verdict == Verdict.NEW_READER) {
            ClassicMarks marks = queue.marks().withBroadcaster(request.getClientId());
            Decision<ClassicQueue> stored = queues.store(name, queue.with(marks), version, now);
            if (stored instanceof Decision.Refused) {
                return stored;
            }
        }
        return pipeline.afterAll(queue.resetSeen());
    }

    private Decision<ClassicQueue> commit(ClassicQueueRequest request, ClassicQueue queue, long version, Now now) {
        String name = request.getGroup();
        long start = pipeline.view().head.logStart();
        if (request.getFromStart() && queue.offset() == CommittedOffset.NONE) {
            return queues.store(name, queue.resetTo(start), version, now);
        }
        if (queue.resetPending() && queue.offset() < start && request.getAction() != ClassicAction.CLASSIC_OVERWRITE) {
            // A client that is moved asks for the stored offset, and would be moved again forever.
            return queues.store(name, queue.at(start), version, now);
        }
        if (request.getOnlyIfHolder() && !queue.holder().equals(request.getClientId())) {
            return pipeline.afterAll(queue);
        }
        if (queues.isOutOfRange(request)) {
            return queues.outOfRange(request);
        }
        // A commit on a VIP port names no client, so after a recovery it counts as far as any has pulled.
        boolean reached =
                request.getVipPort() && lost.arePossible(now.groupMs()) && request.getOffset() <= pulledOffset(name);
        OffsetClaim claim = OffsetClaim.ofWholeCommit(request, reached);
        long offset = Math.max(request.getOffset(), start);
        Verdict verdict = rules.verdict(claim, queue, splits.find(name), now.groupMs());
        return switch (verdict) {
            case BEFORE_MOVE -> pipeline.afterAll(queue);
            case LOCKED_OUT -> fenced(name, OffsetRules.rival(claim, queue));
            case POSSIBLY_LOST -> LostPositions.refusal(request.getOffset());
            case OF_OTHER_FILTER -> storeCommit(request, queue.resetTo(queue.offset()), offset, version, now);
            case OF_FORMER_OWNER ->
                storeCommit(
                        request,
                        formerOwners.atCommit(request, queue, now.groupMs()),
                        Math.max(queue.offset(), start),
                        version,
                        now);
            case BEFORE_RESET, NEW_READER, VALID ->
                claim.kind() == OffsetClaim.Kind.OVERWRITE
                        ? overwrite(name, queue.at(offset), version, now)
                        : storeCommit(
                                request, formerOwners.atCommit(request, queue, now.groupMs()), offset, version, now);
            case OF_DELETED_TOPIC -> throw new IllegalStateException(verdict + " for a commit");
        };
    }

    private Decision<ClassicQueue> overwrite(String name, ClassicQueue next, long version, Now now) {
        splits.remove(name);
        pulled.remove(name);
        return queues.store(name, next, Committer.TOOL, version, now);
    }

    /** A commit for the whole queue ends a split. The offset stays while a reset is pending, and a push consumer cannot lower it. */
    private Decision<ClassicQueue> storeCommit(
            ClassicQueueRequest request, ClassicQueue queue, long offset, long version, Now now) {
        String name = request.getGroup();
        boolean push = request.getAction() == ClassicAction.CLASSIC_ADVANCE;
        splits.remove(name);
        ClassicQueue next = queue.with(queue.marks().withSplit(false));
        boolean ignored = next.resetPending() || (push && offset < queue.offset());
        if (!ignored) {
            next = next.with(next.marks().withClasses(next.marks().classes().beyond(offset)));
            next = lost.expire(next.at(offset), now.groupMs());
        }
        if (!push && !ignored && reads.passesUnfetched(name, offset)) {
            return queues.store(name, next, Committer.SEEKER, version, now);
        }
        return request.getUnawaited() && !request.hasFilters() && defer(name, next, version, now)
                ? new Decision.Done<>(next)
                : queues.store(name, next, version, now);
    }

    /** Defers a commit that changes nothing but the offset, and moves it forward. */
    private boolean defer(String name, ClassicQueue next, long version, Now now) {
        ConsumerGroup group = opener.find(name);
        ClassicQueue queue = queues.latest(group);
        return group != null
                && mayDefer(group, queue)
                && version <= group.subscriptionVersion()
                && next.offset() > queue.offset()
                && next.equals(queue.at(next.offset()))
                && deferred.defer(group, next.offset(), now);
    }

    /** Not a first offset, without which a new member could start at the end, and not that of an orderly, split or moving group. */
    private static boolean mayDefer(ConsumerGroup group, ClassicQueue queue) {
        return queue.offset() != CommittedOffset.NONE
                && group.committedOrNothing().epoch() == ClassicQueue.EPOCH
                && !group.isCatchingUp()
                && !queue.resetPending()
                && queue.holder().isEmpty()
                && queue.marks().locks().isEmpty()
                && !queue.marks().split()
                && queue.marks().movedFrom() == 0;
    }

    /**
     * Stores what a pull carries: its group's start, its commit, and that its client's position is valid. Once for each pull.
     *
     * @param ridOfDeleted removes the state of a deleted group of that name, and says whether that is done; nothing is stored until then
     */
    public Arrival onArrival(ReadFence fence, long offset, long version, BooleanSupplier ridOfDeleted, Now now) {
        ClassicPull pull = fence.getClassic();
        if ((pull.getCommitOffset() > 0 || pull.getFromStart() || pull.getOwnOffset() || pull.hasFilters())
                && ridOfDeleted.getAsBoolean()) {
            startWithPull(fence, offset, version, now);
            commitWithPull(fence, version, now);
            seekInSplit(fence, offset, now);
        }
        if (lost.arePossible(now.groupMs()) && ridOfDeleted.getAsBoolean()) {
            verifyWithPull(fence, offset, version, now);
        }
        splits.rewind(fence, offset, now);
        // After a recovery it may be beyond the end, and a canary must not wait for the lost messages.
        prefetches.pulled(fence.getGroup(), pull, Math.min(offset, applied.head.endOffset()), now.leadingMs());
        List<UnsearchedRange> searches = splits.dueSearches(fence, offset, now);
        boolean first = isFirstPull(fence) && ridOfDeleted.getAsBoolean();
        return new Arrival(searches, first ? storeFirstPull(fence, offset, version, now) : null);
    }

    /**
     * Why a pull may not be served, or null. It is checked again whenever a parked pull is tried. A pull from the offset of a pending
     * reset ends that reset. Nothing waits for what this appends: if it is lost, messages are only delivered again.
     */
    public Decision.@Nullable Refused<ClassicQueue> beforeAttempt(ReadFence fence, long offset, Now now) {
        String name = fence.getGroup();
        ClassicPull pull = fence.getClassic();
        if (pull.getBroadcast()) {
            return lost.arePossible(now.groupMs())
                    ? checkOffset(name, OffsetClaim.ofPull(pull, offset, false), queues.findForPull(name), null, now)
                    : null;
        }
        if (opener.isFull() && opener.find(name) == null) {
            return opener.tooManyGroups(); // its commits would be refused, and the client would not notice
        }
        if (queues.isOfOtherKind(name)) {
            // The gateway then asks for the offset, which converts the group.
            return new Decision.Refused<>(ErrorCode.POSITION_RESET, "group " + name + " has had other consumers", 0);
        }
        Decision.Refused<ClassicQueue> busy = pipeline.refused();
        ClassicQueue queue = locks.live(name, queues.findForPull(name), now.leadingMs());
        Decision.Refused<ClassicQueue> held = queue.resetPending() ? retries.holdPull(name, now) : null;
        if (held != null) {
            return held;
        }
        boolean split = pull.hasFilters()
                && (pull.getFilters().getSplit() || queue.marks().split());
        if (split && busy != null) {
            return busy;
        }
        FilterPositions positions = split ? splits.positions(name, pull.getFilters(), queue) : null;
        Decision.Refused<ClassicQueue> refused =
                checkOffset(name, OffsetClaim.ofPull(pull, offset, split), queue, positions, now);
        if (refused == null
                && offset <= applied.head.endOffset()
                && pulled.put(name, offset) == null
                && pulled.size() > MAX_PULLED) {
            pulled.remove(pulled.keySet().iterator().next());
        }
        if (refused == null && (pull.hasDeliveredTo() || passed.has(name)) && offset <= applied.head.endOffset()) {
            passed.pulled(name, pull, split, offset, filter -> splits.committed(name, queue, filter));
        }
        if (refused == null && queue.marks().movedFrom() > 0 && offset <= applied.head.endOffset()) {
            stale.pulled(name, pull, offset);
            if (!split
                    && offset < queue.offset()
                    && offset >= applied.head.logStart()
                    && !FormerOwners.isUnlisted(Client.of(pull), queue)
                    && !FormerOwners.hasOtherFollowers(Client.of(pull), queue, now.groupMs())) {
                stale.sought(name, pull, offset); // only a seek leads there
            }
        }
        return refused;
    }

    public RetrySeries retries() {
        return retries;
    }

    /** See {@link PassedOffsets}; 0 if it is unknown. */
    public long passedOffset(String group) {
        if (!passed.has(group)) {
            return 0;
        }
        ClassicQueue queue = queues.applied(group);
        return queue.resetPending() ? 0 : passed.of(group, filter -> splits.committed(group, queue, filter));
    }

    /** Messages between the committed offset and this one are in flight. 0 if it is unknown. */
    public long pulledOffset(String group) {
        return !pulled.containsKey(group) || queues.applied(group).resetPending() ? 0 : pulled.get(group);
    }

    private Decision.@Nullable Refused<ClassicQueue> checkOffset(
            String name, OffsetClaim claim, ClassicQueue queue, @Nullable FilterPositions split, Now now) {
        ClassicPull pull = claim.pull();
        Verdict verdict = rules.verdict(claim, queue, split, now.groupMs());
        Decision.Refused<ClassicQueue> busy = pipeline.refused();
        if (busy != null && claim.kind() == OffsetClaim.Kind.PULL && needsPipeline(verdict, pull, queue)) {
            return busy;
        }
        return switch (verdict) {
            case LOCKED_OUT -> fenced(name, OffsetRules.rival(claim, queue));
            case POSSIBLY_LOST -> LostPositions.refusal(pull, claim.offset());
            case OF_OTHER_FILTER, BEFORE_RESET -> split == null ? wasReset(name) : filterIsElsewhere(name);
            // A client without an id may be a follower that has reconnected. It may read, but not yet commit.
            case OF_FORMER_OWNER -> pull.getClientId().isEmpty() ? null : wasReset(name);
            case NEW_READER -> {
                if (split != null
                        && (split.awaitsHandover(pull.getClientId(), pull.getFilters(), queue)
                                || prefetches.holdsBack(
                                        name, pull.getFilters(), applied.head.endOffset(), now.leadingMs()))) {
                    yield new Decision.Refused<>(
                            ErrorCode.BUSY,
                            "a stable member of group " + name + " is handing the canary's messages over",
                            HANDOVER_MS);
                }
                admit(name, claim, queue, split, now);
                yield null;
            }
            case VALID -> {
                if (split != null && claim.kind() == OffsetClaim.Kind.FILTER_PULL) {
                    split.pulled(pull, claim.offset(), now.leadingMs());
                }
                yield null;
            }
            case BEFORE_MOVE, OF_DELETED_TOPIC -> throw new IllegalStateException(verdict + " for a pull");
        };
    }

    /** Whether the pull must store something, or its verdict depends on entries that are not applied yet. */
    private static boolean needsPipeline(Verdict verdict, ClassicPull pull, ClassicQueue queue) {
        if (verdict == Verdict.VALID || verdict == Verdict.POSSIBLY_LOST) {
            return pull.getFromStart() && queue.offset() == CommittedOffset.NONE;
        }
        return verdict != Verdict.LOCKED_OUT;
    }

    /** Lists the client as a follower, and in a split as a reader of its filter. That ends a pending reset. */
    private void admit(String name, OffsetClaim claim, ClassicQueue queue, @Nullable FilterPositions split, Now now) {
        if (split == null && opener.find(name) == null) {
            return;
        }
        ClassicPull pull = claim.pull();
        ClassicQueue next = follow(name, claim, formerOwners.refresh(queue, pull.getRecreated(), now.groupMs()), now)
                .resetSeen();
        queues.store(name, split == null ? next : next.with(next.marks().withSplit(true)), 0, now);
        if (split != null) {
            split.admit(pull.getClientId(), pull.getFilters(), claim.offset());
        }
    }

    /** A lite pull consumer that has kept the queue may still commit any position that it had before the reset, even after a seek. */
    private ClassicQueue follow(String name, OffsetClaim claim, ClassicQueue queue, Now now) {
        ClassicPull pull = claim.pull();
        long staleEnd = FormerOwners.staleEnd(Client.of(pull), false, queue, now.groupMs());
        if (pull.getLite() && pull.getOrigin() != ClassicOrigin.CLASSIC_CHOSEN && staleEnd > queue.offset()) {
            queue = stale.doubt(name, pull, claim.offset(), queue, staleEnd);
        }
        return FormerOwners.admit(Client.of(pull), queue);
    }

    /** The position from before a seek is committed a little longer, and must not count for another filter. */
    private void seekInSplit(ReadFence fence, long offset, Now now) {
        String name = fence.getGroup();
        ClassicPull pull = fence.getClassic();
        long end = applied.head.endOffset();
        if (pull.getLite()
                && pull.getRewinds()
                && !pull.getBroadcast()
                && pull.hasFilters()
                && offset < end
                && pipeline.refused() == null
                && pipeline.keepsLedgers()
                && !queues.isOfOtherKind(name)) {
            queues.store(name, stale.doubt(name, pull, offset, queues.find(name), end), 0, now);
        }
    }

    /** Gives a group that must read this queue from its start an offset there, as a pending reset if the pull asks for another. In a split topic the first pull sets the start for all filters. */
    private void startWithPull(ReadFence fence, long offset, long version, Now now) {
        boolean fromStart = fence.getClassic().getFromStart();
        boolean split = fence.getClassic().getFilters().getSplit() || splits.find(fence.getGroup()) != null;
        if (fence.getClassic().getBroadcast()
                || pipeline.refused() != null
                || !(fromStart || split || mustRepeat(fence, offset, now))) {
            return;
        }
        ClassicQueue queue = queues.find(fence.getGroup());
        if (queue.offset() == CommittedOffset.NONE && !queues.isOfOtherKind(fence.getGroup())) {
            long start = pipeline.view().head.logStart();
            long first = fromStart
                    ? start
                    : firstPulls.start(fence.getGroup(), fence.getClassic(), offset, queue, now.groupMs());
            if (fence.getClassic().getFilters().getSplit()) {
                // Also for a client whose filter is not known yet: the readers of other filters must still be checked.
                queue = queue.with(queue.marks().withSplit(true));
            }
            queue = formerOwners.refresh(queue, fence.getClassic().getRecreated(), now.groupMs());
            queues.store(fence.getGroup(), first == offset ? queue.at(first) : queue.resetTo(first), version, now);
        }
    }

    private boolean mustRepeat(ReadFence fence, long offset, Now now) {
        ClassicPull pull = fence.getClassic();
        return pull.getOwnOffset()
                && pull.getOrigin() == ClassicOrigin.CLASSIC_KEPT
                && !pull.getLite()
                && firstPulls.mustRepeat(pull.getClientId(), offset, queues.find(fence.getGroup()), now.groupMs());
    }

    /** Whether the pull needs {@link #storeFirstPull}: it is the first of its group, or the first in a split. */
    private boolean isFirstPull(ReadFence fence) {
        if (fence.getClassic().getBroadcast()) {
            return false;
        }
        ClassicQueue queue = queues.applied(fence.getGroup());
        return firstPulls.beginsGroup(fence.getClassic(), queue) || FirstPulls.beginsSplit(fence.getClassic(), queue);
    }

    /** Stores what a new leader must know of a first pull. Returns the entry that the pull must wait for, if any. */
    private @Nullable ProposedEntry storeFirstPull(ReadFence fence, long offset, long version, Now now) {
        String name = fence.getGroup();
        ClassicPull pull = fence.getClassic();
        if (mayBeNative(pull.getClientId(), version) || pipeline.refused() != null || queues.isOfOtherKind(name)) {
            return null;
        }
        ClassicQueue queue = queues.find(name);
        if (FirstPulls.beginsSplit(pull, queue)) {
            queues.store(name, queue.with(queue.marks().withSplit(true)), version, now);
        } else if (firstPulls.beginsGroup(pull, queue)) {
            long first = firstPulls.start(name, pull, offset, queue, now.groupMs());
            queues.store(name, queue.with(queue.marks().withFirstPulled(first)), version, now);
        }
        return pipeline.latest();
    }

    /** Whether a tool may be looking at the group of a native pull consumer, which any stored mark would fence. */
    private static boolean mayBeNative(String client, long version) {
        return version == 0 && client.isEmpty();
    }

    /** A new partition may replace one that a promotion has lost, and in which clients still have positions. */
    public void verifyClientsIfNew(long groupMs) {
        lost.expectIfNew(pipeline, groupMs);
    }

    /** Records that a client's position is not from before a recovery. */
    private void verifyWithPull(ReadFence fence, long offset, long version, Now now) {
        String name = fence.getGroup();
        String client = fence.getClassic().getClientId();
        if (client.isEmpty() || pipeline.refused() != null || queues.isOfOtherKind(name)) {
            return;
        }
        ClassicQueue queue = locks.live(name, queues.find(name), now.leadingMs());
        if (lost.isUnverified(client, queue, now.groupMs())
                && !lost.mayBeLost(fence.getClassic(), offset, queue, now.groupMs())) {
            queues.store(name, queue.with(lost.verify(client, queue.marks())), version, now);
        }
    }

    /** The offset from which the client may know messages that a recovery has lost. */
    public OptionalLong reusedFrom(String client, ClassicQueue queue, long groupMs) {
        return lost.isUnverified(client, queue, groupMs) ? OptionalLong.of(lost.firstDoubtful()) : OptionalLong.empty();
    }

    /** Commits the offset that a pull carries. One that cannot be deferred is ignored for a second after the last commit. */
    private void commitWithPull(ReadFence fence, long version, Now now) {
        ClassicPull pull = fence.getClassic();
        if (pull.getCommitOffset() <= 0 || pull.getBroadcast() || pipeline.refused() != null) {
            return;
        }
        ConsumerGroup group = opener.find(fence.getGroup());
        ClassicQueue queue = queues.latest(group);
        boolean deferrable = group != null && !pull.hasFilters() && mayDefer(group, queue);
        // A first pull or a lock has just been stored, and must not hold back the first offset.
        boolean first = !pull.hasFilters() && queue.offset() == CommittedOffset.NONE;
        if (deferrable
                ? pull.getCommitOffset() > queue.offset()
                : first || group == null || now.groupMs() - group.committedMs() >= DeferredOffsets.INTERVAL_MS) {
            ClassicQueueRequest.Builder commit = ClassicQueueRequest.newBuilder()
                    .setGroup(fence.getGroup())
                    .setClientId(pull.getClientId())
                    .setAction(ClassicAction.CLASSIC_ADVANCE)
                    .setUnawaited(true)
                    .setOffset(pull.getCommitOffset());
            if (pull.hasFilters()) {
                commit.setFilters(pull.getFilters());
            }
            decide(commit.build(), version, now);
        }
    }

    private static Decision.Refused<ClassicQueue> wasReset(String name) {
        return new Decision.Refused<>(ErrorCode.POSITION_RESET, "the offset of group " + name + " was reset", 0);
    }

    private static Decision.Refused<ClassicQueue> filterIsElsewhere(String name) {
        return new Decision.Refused<>(
                ErrorCode.POSITION_RESET, "this filter of group " + name + " is at another offset", 0);
    }

    private static Decision.Refused<ClassicQueue> fenced(String name, String holder) {
        return new Decision.Refused<>(
                ErrorCode.FENCED, "client " + holder + " holds the lock of group " + name + " on this queue", 0);
    }
}
