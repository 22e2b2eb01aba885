package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.filter.MessageClass;
import io.raftmq.broker.partition.decide.classic.OffsetRules.Verdict;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.group.ClassPositions;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicClass;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ReadFence;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The classic groups whose filters read side by side, each at its own position. */
public final class SplitGroups {
    private final Pipeline pipeline;
    private final PartitionState applied;
    private final ClassicQueues queues;
    private final QueueLocks locks;
    private final OffsetRules rules;
    private final Map<String, FilterPositions> splits = new HashMap<>();

    SplitGroups(Pipeline pipeline, PartitionState applied, ClassicQueues queues, QueueLocks locks, OffsetRules rules) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.queues = queues;
        this.locks = locks;
        this.rules = rules;
    }

    /** Null unless the group is split, or the filters split it. */
    @Nullable
    FilterPositions positions(String name, ClassicFilters filters, ClassicQueue queue) {
        if (!filters.getSplit() && !queue.marks().split()) {
            return null;
        }
        if (splits.size() > pipeline.limits().maxGroups()) {
            splits.keySet()
                    .removeIf(group -> !group.equals(name)
                            && (pipeline.view().groups.subscriptionVersion(group) < 0
                                    || applied.groups.dormant().find(group) != null));
        }
        FilterPositions split = splits.computeIfAbsent(name, key -> new FilterPositions(queue));
        split.follow(queue);
        return split;
    }

    Decision<ClassicQueue> decide(
            ClassicQueueRequest request, FilterPositions split, ClassicQueue queue, long version, Now now) {
        String name = request.getGroup();
        String client = request.getClientId();
        long own = request.getFilters().getOwn();
        long lock = QueueLocks.filterOf(request.getFilters());
        boolean reader = split.isReader(client, own);
        if (own != 0 && !reader) {
            // It may follow this filter's position, and later return to its former filter.
            split.dismiss(client);
        }
        ClassicQueue next = queue.with(queue.marks().withSplit(true));
        switch (request.getAction()) {
            case CLASSIC_LOCK -> {
                if (own != 0 || queue.holder().equals(client)) {
                    next = locks.take(name, next, client, lock, now.leadingMs());
                }
            }
            case CLASSIC_UNLOCK -> next = locks.release(next, client);
            case CLASSIC_ADVANCE, CLASSIC_SEEK -> {
                if (own != 0 && !client.isEmpty() && queue.holder().equals(client)) {
                    // A lock from before the split keeps all filters out, until it becomes that of its holder's filter.
                    next = locks.take(name, next, client, lock, now.leadingMs());
                }
                long start = pipeline.view().head.logStart();
                long offset = Math.max(request.getOffset(), start);
                if (queue.offset() != CommittedOffset.NONE && queue.offset() < start && !reader) {
                    next = next.at(start);
                } else if (rules.verdict(OffsetClaim.ofFilterCommit(request), next, split, now.groupMs())
                                == Verdict.VALID
                        && (!request.getOnlyIfHolder()
                                || QueueLocks.holder(next, lock).equals(client))
                        && (request.getAction() == ClassicAction.CLASSIC_SEEK
                                || offset >= split.of(own)
                                || split.keepsPosition(request.getFilters(), offset))) {
                    if (queues.isOutOfRange(request)) {
                        return queues.outOfRange(request);
                    }
                    Optional<MessageClass> messages = pipeline.keepsCanaryPositions()
                            ? MessageClass.find(request.getFilters(), own)
                            : Optional.empty();
                    next = split.commit(client, request.getFilters(), offset, next, messages);
                }
            }
            default -> {
                if (request.getMovedFrom() == 0) {
                    split.forgetCommit(client);
                }
                return pipeline.afterAll(
                        split.view(queue, request.getFilters(), own != 0 && !reader && queue.offset() >= 0));
            }
        }
        Decision<ClassicQueue> stored = queues.store(name, next, version, now);
        // Canaries wait for this lock's holder to drop what it has fetched, and a stuck one does not pull.
        boolean handsOver = !reader
                && request.getFilters().getDeclared() != 0
                && !request.getFilters().getCanary()
                && next.offset() >= 0
                && QueueLocks.holder(next, lock).equals(client);
        return stored instanceof Decision.Refused
                ? stored
                : pipeline.afterAll(split.view(next, request.getFilters(), handsOver));
    }

    /** What a pull must leave out, because a side that no longer runs has finished it. */
    public List<ClassicClass> finished(ReadFence fence, long offset) {
        ClassPositions classes =
                fence.getClassic().getBroadcast() ? ClassPositions.NONE : queues.classes(fence.getGroup());
        return classes.isEmpty()
                ? List.of()
                : classes.entries().stream()
                        .filter(entry -> entry.offset() > offset
                                && FilterPositions.isFormer(
                                        entry, fence.getClassic().getFilters()))
                        .map(entry -> entry.messages()
                                .encode(entry.filter())
                                .setOffset(entry.offset())
                                .build())
                        .toList();
    }

    /** The highest stored position of any side, present or former; 0 if there is none. */
    public long furthestSide(String group) {
        List<ClassPositions.Entry> entries = queues.classes(group).entries();
        return entries.isEmpty() ? 0 : entries.get(0).offset();
    }

    /** An application that goes back gets all messages from there, also those that a former side has finished. */
    void rewind(ReadFence fence, long offset, Now now) {
        ClassicPull pull = fence.getClassic();
        String name = fence.getGroup();
        if (pull.getBroadcast()
                || pipeline.refused() != null
                || queues.classes(name).isEmpty()) {
            return;
        }
        ClassicQueue queue = queues.find(name);
        if (pull.getRewinds() || (pull.getOrigin() == ClassicOrigin.CLASSIC_CHOSEN && offset < queue.offset())) {
            ClassPositions kept = queue.marks()
                    .classes()
                    .without(entry -> entry.offset() > offset && FilterPositions.isFormer(entry, pull.getFilters()));
            queues.store(name, queue.with(queue.marks().withClasses(kept)), 0, now);
        }
    }

    long committed(String group, ClassicQueue queue, long filter) {
        FilterPositions split = filter == PassedOffsets.WHOLE_QUEUE ? null : splits.get(group);
        return Math.max(0, split == null ? queue.offset() : split.of(filter));
    }

    @Nullable
    FilterPositions find(String group) {
        return splits.get(group);
    }

    void remove(String group) {
        splits.remove(group);
    }

    /** What to search for matches after a pull beside canaries. */
    List<UnsearchedRange> dueSearches(ReadFence fence, long offset, Now now) {
        ClassicFilters filters = fence.getClassic().getFilters();
        FilterPositions split = filters.getDeclared() == 0 ? null : runningSplit(fence.getGroup());
        return split != null
                        && split.isReader(fence.getClassic().getClientId(), filters.getOwn())
                        && offset <= applied.head.endOffset()
                ? split.dueSearches(filters, offset, applied.head.logStart(), now.leadingMs())
                : List.of();
    }

    /**
     * Moves a filter that matches nothing of its range before {@code next}. Returns whether the search should go on from there.
     *
     * @param matched whether it matches the message at {@code next}
     */
    public boolean passUnmatched(String group, UnsearchedRange range, long next, boolean matched) {
        FilterPositions split = runningSplit(group);
        return split != null && split.passUnmatched(range, next, matched);
    }

    /** Raises the group's offset after a search, at most to the pull's: later messages may be for filters that the pull did not know. */
    public void storeLowest(ReadFence fence, long pulledOffset, Now now) {
        String name = fence.getGroup();
        FilterPositions split = runningSplit(name);
        if (split != null) {
            ClassicQueue queue = locks.live(name, queues.find(name), now.leadingMs());
            long lowest = Math.min(pulledOffset, split.lowest(fence.getClassic().getFilters()));
            if (lowest > queue.offset()) {
                queues.store(name, queue.at(lowest), 0, now);
                split.follow(queues.find(name));
            }
        }
    }

    /** Null unless the group is split, and its offset may move. */
    private @Nullable FilterPositions runningSplit(String name) {
        FilterPositions split = splits.get(name);
        if (split == null || pipeline.refused() != null || queues.isOfOtherKind(name)) {
            return null;
        }
        ClassicQueue queue = queues.find(name);
        split.follow(queue);
        return queue.marks().split() && !queue.resetPending() && queue.offset() != CommittedOffset.NONE ? split : null;
    }
}
