package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.OffsetReads.Committer;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ReadFence;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The offsets and queue locks of classic groups. A change of a lock's holder is replicated. Renewals are only in this leader's
 * memory, so a new leader treats every lock as renewed when it took over.
 */
public final class ClassicDecider {
    /** Clients renew every 20 s, and stop consuming 30 s after the last renewal. */
    public static final long LOCK_MS = 60_000;

    private static final long PULL_COMMIT_MS = 1_000;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final OffsetReads reads;
    private final TakeoverDecider takeover;

    /** By group, in {@link Now#leadingMs}. */
    private final Map<String, Long> renewed = new HashMap<>();

    /** The groups whose filters read side by side. */
    private final Map<String, FilterPositions> splits = new HashMap<>();

    private final StaleCommits stale = new StaleCommits();

    /**
     * @param groupMs group time
     * @param leadingMs time since this leader took over, by the monotonic clock
     */
    public record Now(long groupMs, long leadingMs) {}

    ClassicDecider(
            Pipeline pipeline,
            PartitionState applied,
            GroupOpener opener,
            OffsetReads reads,
            TakeoverDecider takeover) {
        this.reads = reads;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
        this.takeover = takeover;
    }

    /**
     * Answers the state after the request, without a lock that has expired. Queries and locks need a read barrier first.
     *
     * @param version of the group's subscriptions; 0 if it is not registered
     */
    public Decision<ClassicQueue> decide(ClassicQueueRequest request, long version, Now now) {
        String name = request.getGroup();
        Decision.Refused<ClassicQueue> refused = Checks.first(pipeline.refused(), Checks.group(name));
        if (refused == null) {
            refused = takeover.toOffsets(name, ClassicQueue.EPOCH, version, now.groupMs());
        }
        if (refused != null) {
            return refused;
        }
        ClassicQueue queue = find(name);
        FilterPositions split = request.hasFilters() ? split(name, request.getFilters(), queue, now) : null;
        var reader = new StaleCommits.Reader(
                name, split == null ? 0 : request.getFilters().getOwn());
        if (request.getMovedFrom() > 0) {
            stale.moved(reader, request.getMovedFrom(), now.leadingMs());
        } else if (request.getAction() == ClassicAction.CLASSIC_SEEK
                && !request.getOnlyIfHolder()
                && stale.ignores(reader, request.getOffset(), now.leadingMs())) {
            return unchanged(name, queue, now);
        }
        if (split != null) {
            return decideSplit(request, split, queue, version, now);
        }
        return switch (request.getAction()) {
            case CLASSIC_QUERY -> unchanged(name, queue, now);
            case CLASSIC_ADVANCE, CLASSIC_SEEK, CLASSIC_OVERWRITE -> commit(request, queue, version, now);
            case CLASSIC_LOCK -> lock(name, request.getClientId(), queue, version, now);
            case CLASSIC_UNLOCK ->
                queue.holder().equals(request.getClientId())
                        ? store(name, queue.heldBy(""), version, now)
                        : unchanged(name, queue, now);
            case UNRECOGNIZED -> Checks.refusal("unknown action " + request.getActionValue());
        };
    }

    private @Nullable FilterPositions split(String name, ClassicFilters filters, ClassicQueue queue, Now now) {
        if (splits.size() > pipeline.limits().maxGroups()) {
            splits.keySet().removeIf(group -> opener.find(group) == null);
        }
        FilterPositions split =
                filters.getSplit() ? splits.computeIfAbsent(name, key -> new FilterPositions(queue)) : splits.get(name);
        if (split != null) {
            split.follow(queue, now.leadingMs());
        }
        return split;
    }

    private Decision<ClassicQueue> decideSplit(
            ClassicQueueRequest request, FilterPositions split, ClassicQueue queue, long version, Now now) {
        String client = request.getClientId();
        long own = request.getFilters().getOwn();
        boolean reader = split.isReader(client, own);
        if (own != 0 && !reader) {
            // It may follow this filter's position, and later return to its former filter.
            split.dismiss(client);
        }
        // A lock from before the split is replaced by that of its holder's filter.
        ClassicQueue next = queue.holder().equals(client) ? queue.heldBy("") : queue;
        switch (request.getAction()) {
            case CLASSIC_LOCK -> {
                if (own != 0) {
                    split.lock(client, own, now.leadingMs());
                }
            }
            case CLASSIC_UNLOCK -> split.unlock(client);
            case CLASSIC_ADVANCE, CLASSIC_SEEK -> {
                long start = pipeline.view().head.logStart();
                long offset = Math.max(request.getOffset(), start);
                if (queue.offset() != CommittedOffset.NONE && queue.offset() < start && !reader) {
                    next = next.at(start);
                } else if (reader
                        && !split.isFenced(client, own)
                        && (!request.getOnlyIfHolder()
                                || split.view(own, false).holder().equals(client))
                        && (request.getAction() == ClassicAction.CLASSIC_SEEK || offset >= split.of(own))) {
                    if (isOutOfRange(request)) {
                        return outOfRange(request);
                    }
                    next = next.at(split.commit(request.getFilters(), offset));
                }
            }
            default -> {
                return pipeline.afterAll(split.view(own, own != 0 && !reader && queue.offset() >= 0));
            }
        }
        Decision<ClassicQueue> stored = store(request.getGroup(), next, version, now);
        return stored instanceof Decision.Refused ? stored : pipeline.afterAll(split.view(own, false));
    }

    private boolean isOutOfRange(ClassicQueueRequest commit) {
        return commit.getOffset() < 0 || commit.getOffset() > applied.head.endOffset();
    }

    private Decision<ClassicQueue> outOfRange(ClassicQueueRequest commit) {
        return new Decision.Refused<>(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                "offset " + commit.getOffset() + " is not between 0 and the end offset " + applied.head.endOffset(),
                0);
    }

    private Decision<ClassicQueue> commit(ClassicQueueRequest request, ClassicQueue queue, long version, Now now) {
        String name = request.getGroup();
        long start = pipeline.view().head.logStart();
        if (request.getFromStart() && queue.offset() == CommittedOffset.NONE) {
            return store(name, queue.resetTo(start), version, now);
        }
        if (queue.resetPending() && queue.offset() < start && request.getAction() != ClassicAction.CLASSIC_OVERWRITE) {
            // A client that is moved asks for the stored offset, and would be moved again forever.
            return store(name, queue.at(start), version, now);
        }
        if (request.getOnlyIfHolder() && !queue.holder().equals(request.getClientId())) {
            return unchanged(name, queue, now);
        }
        if (isOutOfRange(request)) {
            return outOfRange(request);
        }
        splits.remove(name);
        if (isFenced(name, request.getClientId(), queue, now)) {
            return fenced(name, queue);
        }
        long offset = Math.max(request.getOffset(), start);
        boolean ignored = switch (request.getAction()) {
            case CLASSIC_ADVANCE -> queue.resetPending() || offset < queue.offset();
            case CLASSIC_SEEK -> queue.resetPending();
            default -> false;
        };
        // An expired lock is dropped here: every new leader would count it as renewed, and fence consumers that take no
        // locks.
        return ignored
                ? unchanged(name, queue, now)
                : store(
                        name,
                        shown(name, queue, now).at(offset),
                        request.getAction() == ClassicAction.CLASSIC_OVERWRITE ? Committer.TOOL : Committer.CLASSIC,
                        version,
                        now);
    }

    private Decision<ClassicQueue> lock(String name, String client, ClassicQueue queue, long version, Now now) {
        Decision.Refused<ClassicQueue> refused = Checks.within("the client id's length", client.length(), 1, 255);
        if (refused != null) {
            return refused;
        }
        if (isFenced(name, client, queue, now)) {
            return unchanged(name, queue, now);
        }
        if (renewed.size() > pipeline.limits().maxGroups()) {
            renewed.keySet().removeIf(group -> opener.find(group) == null);
        }
        renewed.put(name, now.leadingMs());
        return store(name, queue.heldBy(client), version, now);
    }

    /**
     * Why a pull may not be served, or null. It is checked again whenever a parked pull is tried. A pull from the offset of a pending
     * reset ends that reset. Nothing waits for what this appends: if it is lost, messages are only delivered again.
     */
    public Decision.@Nullable Refused<ClassicQueue> checkPull(ReadFence fence, long offset, Now now) {
        String name = fence.getGroup();
        if (fence.getClassic().getBroadcast()) {
            return null;
        }
        if (takeover.isOfOtherKind(opener.find(name), ClassicQueue.EPOCH)) {
            // The gateway then asks for the offset, which converts the group.
            return new Decision.Refused<>(ErrorCode.POSITION_RESET, "group " + name + " has had other consumers", 0);
        }
        Decision.Refused<ClassicQueue> busy = pipeline.refused();
        ClassicQueue queue = busy == null ? find(name) : of(applied.groups.find(name, applied.head.logStart()));
        if (fence.getClassic().hasFilters()
                && (fence.getClassic().getFilters().getSplit() || splits.containsKey(name))) {
            return busy != null ? busy : checkSplitPull(name, fence.getClassic(), offset, queue, now);
        }
        if (isFenced(name, fence.getClassic().getClientId(), queue, now)) {
            return fenced(name, queue);
        }
        if (!queue.resetPending()) {
            return fence.getClassic().getFromStart() && queue.offset() == CommittedOffset.NONE ? busy : null;
        }
        if (busy != null) {
            return busy;
        }
        if (offset != Math.max(queue.offset(), applied.head.logStart())
                || fence.getClassic().getPrefetched()) {
            return new Decision.Refused<>(ErrorCode.POSITION_RESET, "the offset of group " + name + " was reset", 0);
        }
        store(name, queue.resetSeen(), 0, now);
        return null;
    }

    /** A client begins at its filter's position. One whose filter is not known yet may read, but its commits do not count. */
    private Decision.@Nullable Refused<ClassicQueue> checkSplitPull(
            String name, ClassicPull pull, long offset, ClassicQueue queue, Now now) {
        FilterPositions split = split(name, pull.getFilters(), queue, now);
        long own = pull.getFilters().getOwn();
        if (split == null || own == 0) {
            return null;
        }
        if (split.isFenced(pull.getClientId(), own)) {
            return fenced(name, split.view(own, false));
        }
        if (split.isReader(pull.getClientId(), own)) {
            return null;
        }
        if (offset != Math.max(split.of(own), applied.head.logStart())
                || (queue.resetPending() && pull.getPrefetched())) {
            return new Decision.Refused<>(
                    ErrorCode.POSITION_RESET, "this filter of group " + name + " is at another offset", 0);
        }
        if (queue.resetPending()) {
            store(name, queue.resetSeen(), 0, now);
        }
        split.admit(pull.getClientId(), own);
        return null;
    }

    /** Gives a group that must read this queue from its start an offset there, as a pending reset if the pull asks for another. In a split topic the first pull sets the start for all filters. */
    public void startWithPull(ReadFence fence, long offset, long version, Now now) {
        boolean fromStart = fence.getClassic().getFromStart();
        boolean split = fence.getClassic().getFilters().getSplit() || splits.containsKey(fence.getGroup());
        if (!(fromStart || split) || fence.getClassic().getBroadcast() || pipeline.refused() != null) {
            return;
        }
        ClassicQueue queue = find(fence.getGroup());
        if (queue.offset() == CommittedOffset.NONE
                && !takeover.isOfOtherKind(opener.find(fence.getGroup()), ClassicQueue.EPOCH)) {
            long start = pipeline.view().head.logStart();
            boolean valid = fromStart ? offset == start : offset >= start && offset <= applied.head.endOffset();
            store(fence.getGroup(), valid ? queue.at(offset) : queue.resetTo(start), version, now);
        }
    }

    /** Stores the offset that a pull carries, unless the group committed less than a second ago. */
    public void commitWithPull(ReadFence fence, long version, Now now) {
        ClassicPull pull = fence.getClassic();
        if (pull.getCommitOffset() <= 0 || pull.getBroadcast() || pipeline.refused() != null) {
            return;
        }
        ConsumerGroup group = opener.find(fence.getGroup());
        if (group == null || now.groupMs() - group.committedMs() >= PULL_COMMIT_MS) {
            ClassicQueueRequest.Builder commit = ClassicQueueRequest.newBuilder()
                    .setGroup(fence.getGroup())
                    .setClientId(pull.getClientId())
                    .setAction(ClassicAction.CLASSIC_ADVANCE)
                    .setOffset(pull.getCommitOffset());
            if (pull.hasFilters()) {
                commit.setFilters(pull.getFilters());
            }
            decide(commit.build(), version, now);
        }
    }

    /** A client that reconnected is unknown until its next heartbeat, and may well be the holder. */
    private boolean isFenced(String name, String client, ClassicQueue queue, Now now) {
        return !client.isEmpty()
                && isLocked(name, queue, now)
                && !queue.holder().equals(client);
    }

    private boolean isLocked(String name, ClassicQueue queue, Now now) {
        return !queue.holder().isEmpty() && now.leadingMs() - renewed.getOrDefault(name, 0L) < LOCK_MS;
    }

    private static Decision.Refused<ClassicQueue> fenced(String name, ClassicQueue queue) {
        return new Decision.Refused<>(
                ErrorCode.FENCED,
                "client " + queue.holder() + " holds the lock of group " + name + " on this queue",
                0);
    }

    private Decision<ClassicQueue> unchanged(String name, ClassicQueue queue, Now now) {
        return pipeline.afterAll(shown(name, queue, now));
    }

    private ClassicQueue shown(String name, ClassicQueue queue, Now now) {
        return isLocked(name, queue, now) ? queue : queue.heldBy("");
    }

    private Decision<ClassicQueue> store(String name, ClassicQueue wanted, long version, Now now) {
        return store(name, wanted, Committer.CLASSIC, version, now);
    }

    private Decision<ClassicQueue> store(String name, ClassicQueue wanted, Committer by, long version, Now now) {
        if (wanted.equals(find(name))) {
            return unchanged(name, wanted, now);
        }
        long time = pipeline.time(now.groupMs());
        ConsumerGroup group = opener.findOrOpen(name, version, time);
        if (group == null) {
            return opener.tooManyGroups();
        }
        Decision.Refused<ClassicQueue> refused = takeover.beforeCommit(group, wanted.offset(), time);
        if (refused != null) {
            return refused;
        }
        return new Decision.Await<>(
                reads.commit(group, wanted.offset(), by, new CommitOffset(group.number(), wanted.stored()), time),
                shown(name, wanted, now));
    }

    private ClassicQueue find(String name) {
        return of(opener.find(name));
    }

    private static ClassicQueue of(@Nullable ConsumerGroup group) {
        CommittedOffset stored = group == null ? null : group.committed();
        return ClassicQueue.of(stored == null ? CommittedOffset.NOTHING : stored);
    }
}
