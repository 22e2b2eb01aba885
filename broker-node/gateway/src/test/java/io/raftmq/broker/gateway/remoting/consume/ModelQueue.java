package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.MessageClass;
import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.broker.partition.TestBatches;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.decide.classic.ClassicDecider;
import io.raftmq.broker.partition.decide.classic.UnsearchedRange;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.SendBacks;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicClass;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ClassicQueueResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A real partition behind the calls that {@code FetchHandler} and {@code ClassicQueueHandler} make, and the messages in it. */
final class ModelQueue {
    static final String GROUP = "g";

    private static final long DEFER_MS = 2_000;

    /** Compared by identity: a recreated topic and a recovery use offsets again. */
    static final class Message {
        final long offset;
        final int tag;

        Message(long offset, int tag) {
            this.offset = offset;
            this.tag = tag;
        }

        @Override
        public String toString() {
            return offset + "/tag" + tag;
        }
    }

    final List<Message> messages = new ArrayList<>();
    long topicUid = 1;

    private final List<Long> terms = new ArrayList<>();
    private final List<Runnable> searches = new ArrayList<>();
    private TestPartition partition = new TestPartition();
    private long leadingMs;

    long start() {
        return partition.machine.logStartOffset();
    }

    long end() {
        return messages.size();
    }

    long committed() {
        CommittedOffset stored = partition.machine.groups().committed(GROUP);
        return stored == null ? CommittedOffset.NONE : stored.offset();
    }

    long lastIndex() {
        return partition.index;
    }

    long nowMs() {
        return partition.now;
    }

    void pass(long ms) {
        partition.commitAll();
        partition.now += ms;
        leadingMs += ms;
        partition.leader.classic().ageLocks(now());
        storeDueOffsets();
        if (ms >= DEFER_MS && !partition.leader.deferredOffsets().isEmpty()) {
            throw new AssertionError("an offset is still deferred");
        }
    }

    private void storeDueOffsets() {
        partition.leader.deferredOffsets().storeDue(DEFER_MS, now());
    }

    List<Message> produce(int... tags) {
        partition.leader.decideProduce(TestBatches.plain(tags.length), partition.now);
        storeDueOffsets();
        partition.commitAll();
        for (int tag : tags) {
            messages.add(new Message(end(), tag));
        }
        return messages.subList(messages.size() - tags.length, messages.size());
    }

    void trimBefore(long offset) {
        long index = partition.machine.messages().floor(offset).raftIndex();
        partition.commitAll();
        partition.committed(partition.leader.decideTrim(new Retention(-1, -1, index), partition.now));
    }

    void reset(long offset) {
        var request = ResetOffsetRequest.newBuilder().setGroup(GROUP).setOffset(offset);
        partition.committed(
                partition.leader.decideResetOffset(request.build(), GroupMode.QUEUE_BOUND, 1, partition.now));
    }

    /** Loses the leader's memory, and what pulls have appended since the last request that waited. */
    void changeLeader() {
        searches.clear();
        noteTerms();
        partition.reload();
        partition.leaderChange();
        leadingMs = 0;
    }

    /** Loses no offset. */
    void handOver() {
        partition.leader.deferredOffsets().suspend(now());
        storeDueOffsets();
        partition.commitAll();
        long before = latestOffset();
        changeLeader();
        requireStored(before);
    }

    /** Includes an offset that is deferred. */
    long latestOffset() {
        return call(ClassicQueueRequest.newBuilder()
                        .setGroup(GROUP)
                        .setUnawaited(true)
                        .build())
                .getOffset();
    }

    private void requireStored(long offset) {
        if (committed() != offset) {
            throw new AssertionError("offset " + offset + " is not stored");
        }
    }

    void recreate() {
        topicUid++;
        keepEntries(0);
        changeLeader();
    }

    /** Loses all entries after an index, as {@code raftmq recover} may. The group returns to its lost retries, as with {@code LostRetries}. */
    void recover(long lastKept, Predicate<SendBacks.Entry> isLost) {
        keepEntries(lastKept);
        CommittedOffset stored = partition.machine.groups().committed(GROUP);
        long firstLost = stored == null
                ? Long.MAX_VALUE
                : ClassicQueue.of(stored)
                        .marks()
                        .sendBacks()
                        .firstOffset(isLost)
                        .orElse(Long.MAX_VALUE);
        Map<String, Long> rewind = firstLost < committed() ? Map.of(GROUP, firstLost) : Map.of();
        partition.term += PartitionJumps.TERMS;
        partition.commit(PartitionJumps.entry(true, true, rewind, 0), partition.term);
        changeLeader();
    }

    private void keepEntries(long count) {
        noteTerms();
        TestPartition old = partition;
        partition = new TestPartition();
        partition.machine.stopLeading();
        terms.subList((int) count, terms.size()).clear();
        terms.forEach(term -> partition.commit(old.log.get(partition.index + 1), term));
        partition.now = old.now;
        partition.term = old.term;
        messages.subList((int) partition.machine.endOffset(), messages.size()).clear();
    }

    private void noteTerms() {
        while (terms.size() < partition.index) {
            terms.add(partition.term);
        }
    }

    /** Null if the request is refused. */
    @Nullable
    ClassicQueueResponse call(ClassicQueueRequest request) {
        ClassicDecider classic = partition.leader.classic();
        Decision<ClassicQueue> decision = classic.decide(request, 1, now());
        if (decision instanceof Decision.Refused) {
            return null;
        }
        ClassicQueue queue = partition.committed(decision);
        if (!request.getUnawaited() && !request.hasFilters() && request.getAction() != ClassicAction.CLASSIC_RESUME) {
            requireStored(queue.offset());
        }
        var response = ClassicQueueResponse.newBuilder()
                .setLogStartOffset(start())
                .setEndOffset(end())
                .setOffset(queue.offset())
                .setResetPending(queue.resetPending())
                .setLockHolder(queue.holder())
                .setNeedsClientId(ClassicDecider.needsClientId(request, queue, partition.now))
                .setDoubted(classic.isDoubted(request, queue, partition.now));
        classic.reusedFrom(request.getClientId(), queue, partition.now).ifPresent(response::setReusedFrom);
        return response.build();
    }

    /** Why the fetch is refused, or null. */
    @Nullable
    ErrorCode fetch(ClassicPull pull, long offset, boolean searching) {
        ClassicDecider classic = partition.leader.classic();
        ReadFence fence =
                ReadFence.newBuilder().setGroup(GROUP).setClassic(pull).build();
        ClassicDecider.Arrival arrival = classic.onArrival(fence, offset, 1, () -> true, now());
        for (UnsearchedRange range : arrival.searches()) {
            MessageClass.find(pull.getFilters(), range.filter())
                    .filter(messages -> searching)
                    .map(messages -> messages.filter().except(range.finished()))
                    .ifPresent(filter -> searches.add(() -> search(fence, range, filter)));
        }
        if (arrival.awaited() != null) {
            partition.commitAll();
        }
        Decision.Refused<ClassicQueue> refused = classic.beforeAttempt(fence, offset, now());
        if (refused != null) {
            return refused.code();
        }
        if (offset < start() || offset > end()) {
            return ErrorCode.OFFSET_OUT_OF_RANGE;
        }
        partition.leader.reads().fetched(pull.getBroadcast() ? "" : GROUP, offset, offset, List.of());
        return null;
    }

    List<ClassicClass> finished(ClassicPull pull, long offset) {
        ReadFence fence =
                ReadFence.newBuilder().setGroup(GROUP).setClassic(pull).build();
        return partition.leader.classic().splits().finished(fence, offset);
    }

    /** As {@code UnmatchedSearch}. Other requests can come between its start and its end. */
    private void search(ReadFence pull, UnsearchedRange range, Filter filter) {
        long next = Math.max(range.from(), start());
        while (next < end() && !ModelCanaries.matches(filter, messages.get((int) next))) {
            next++;
        }
        partition.leader.classic().splits().passUnmatched(GROUP, range, next, next < end());
        partition.leader.classic().splits().storeLowest(pull, range.to(), now());
    }

    void finishSearches() {
        searches.forEach(Runnable::run);
        searches.clear();
    }

    private Now now() {
        return new Now(partition.now, leadingMs);
    }

    @Override
    public String toString() {
        CommittedOffset stored = partition.machine.groups().committed(GROUP);
        return "[" + start() + ", " + end() + ") committed " + committed()
                + (stored == null ? "" : " " + stored.metadata().replace('\u0001', ' ') + " " + stored.positions());
    }
}
