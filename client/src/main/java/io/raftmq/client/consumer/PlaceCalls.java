package io.raftmq.client.consumer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamMode;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Reply;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AcquireRequest;
import io.raftmq.client.wire.proto.AddDeadLetterRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.CommitOffsetResponse;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.client.wire.proto.OwnedPartition;
import io.raftmq.client.wire.proto.ReadFence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Takes places in partitions and commits there, for one member of one group. Thread-safe; never blocks. */
final class PlaceCalls {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /**
     * A place in a partition.
     *
     * @param topicUid of the one topic that has it: another one of its name is read from where that one's groups begin
     * @param epoch of the ownership; 0 in a broadcast group
     * @param resets how often the offset had been reset when it was read
     * @param offset where to go on
     */
    record Place(TopicPartition partition, long topicUid, long epoch, long resets, long offset) {}

    private static LeaderCalls.Tie tie(long topicUid) {
        return new LeaderCalls.Tie(topicUid, FailureCode.FENCED);
    }

    private final String group;
    private final String member;
    private final StreamMode mode;
    private final StartPositions start;
    private final LeaderCalls leaders;
    private final OffsetCalls offsets;
    private final ReturningMember returning;

    PlaceCalls(
            String group,
            String member,
            StreamMode mode,
            List<String> topics,
            StartPositions start,
            LeaderCalls leaders,
            OffsetCalls offsets) {
        this.group = group;
        this.member = member;
        this.mode = mode;
        this.start = start;
        this.leaders = leaders;
        this.offsets = offsets;
        returning = new ReturningMember(
                () -> start.partitions(topics),
                partition ->
                        offsets.committed(group, member, partition, null).thenApply(answer -> answer.getOffset() >= 0));
    }

    String group() {
        return group;
    }

    StreamMode mode() {
        return mode;
    }

    /**
     * Takes a partition over. Where nothing was committed yet, the start is committed first: another owner must not begin
     * elsewhere, or it would skip messages.
     */
    CompletableFuture<Place> take(TopicPartition partition, OwnedPartition owned) {
        if (mode == StreamMode.BROADCAST) {
            return own(partition, owned);
        }
        return acquire(partition, owned)
                .thenCompose(place -> place.offset() >= 0
                        ? CompletableFuture.completedFuture(place)
                        : begin(place, owned.getAwaited()));
    }

    /** Waits for a committed position in every partition, whichever member owns it; see {@link StartPositions}. */
    CompletableFuture<Void> fixStart(List<String> topics, Membership membership, BooleanSupplier wanted) {
        String own = mode == StreamMode.BROADCAST ? member : "";
        return start.fix(
                topics,
                membership.hasOtherFilters(),
                partition -> offsets.committed(group, own, partition, null, membership.version())
                        .thenApply(answer ->
                                answer.getOffset() >= 0 || start.configured().kind() != StartFrom.Kind.LATEST),
                wanted);
    }

    private CompletableFuture<ListOffsetsResponse> firstOffset(TopicPartition partition, boolean awaited) {
        StartFrom from = start.configured();
        if (from.kind() != StartFrom.Kind.LATEST) {
            return offsets.listAsync(partition, from);
        }
        if (awaited) {
            return offsets.listAsync(partition, StartFrom.earliest());
        }
        return offsets.listAsync(partition, from).thenCompose(end -> {
            Instant since = start.since(); // only now: the answer may have taken until after the start
            return since == null
                    ? CompletableFuture.completedFuture(end)
                    : offsets.listAsync(partition, StartFrom.time(since));
        });
    }

    private CompletableFuture<Place> own(TopicPartition partition, OwnedPartition owned) {
        long uid = owned.getTopicUid();
        return offsets.committed(group, member, partition, tie(uid)).thenCompose(answer -> {
            Place place = new Place(partition, uid, 0, answer.getResets(), answer.getOffset());
            if (place.offset() >= 0) {
                return CompletableFuture.completedFuture(place);
            }
            returning.begins(partition);
            // A partition that is newer than the group is new to a returning member, but may be old to a new one.
            boolean mayHaveMissed = answer.getAwaited()
                    && !owned.getAwaited()
                    && start.configured().kind() == StartFrom.Kind.LATEST;
            return mayHaveMissed
                    ? returning.isReturning().thenCompose(awaited -> begin(place, awaited))
                    : begin(place, owned.getAwaited());
        });
    }

    private CompletableFuture<Place> acquire(TopicPartition partition, OwnedPartition owned) {
        long epoch = owned.getEpoch();
        AcquireRequest.Builder request = AcquireRequest.newBuilder()
                .setGroup(group)
                .setPartition(partition.partition())
                .setMember(member)
                .setEpoch(epoch);
        return leaders.call(new LeaderCalls.Ask<>(
                        partition.topic(),
                        tie(owned.getTopicUid()),
                        partition.partition(),
                        ApiKey.ACQUIRE,
                        uid -> request.setTopicUid(uid).build(),
                        Duration.ZERO,
                        PATIENCE,
                        () -> true))
                .thenApply(Reply::header)
                .thenApply(answer ->
                        new Place(partition, owned.getTopicUid(), epoch, answer.getResets(), answer.getOffset()));
    }

    private CompletableFuture<Place> begin(Place nowhere, boolean awaited) {
        return firstOffset(nowhere.partition(), awaited).thenCompose(answer -> {
            Place begun = new Place(
                    nowhere.partition(), nowhere.topicUid(), nowhere.epoch(), nowhere.resets(), answer.getOffset());
            return commit(begun, begun.offset()).thenApply(done -> begun);
        });
    }

    /** Commits the next offset to read. FENCED and POSITION_RESET say that the place is not what it was. */
    CompletableFuture<CommitOffsetResponse> commit(Place place, long offset) {
        CommitOffsetRequest.Builder request = CommitOffsetRequest.newBuilder()
                .setGroup(group)
                .setPartition(place.partition().partition())
                .setOffset(offset)
                .setEpoch(place.epoch())
                .setResets(place.resets());
        if (mode == StreamMode.BROADCAST) {
            request.setMember(member);
        }
        return leaders.call(new LeaderCalls.Ask<>(
                        place.partition().topic(),
                        tie(place.topicUid()),
                        place.partition().partition(),
                        ApiKey.COMMIT_OFFSET,
                        uid -> request.setTopicUid(uid).build(),
                        Duration.ZERO,
                        PATIENCE,
                        () -> true))
                .thenApply(Reply::header);
    }

    /** What a fetch says of the place it reads for. */
    ReadFence fence(Place place) {
        ReadFence.Builder fence =
                ReadFence.newBuilder().setGroup(group).setEpoch(place.epoch()).setResets(place.resets());
        return mode == StreamMode.BROADCAST ? fence.setMember(member).build() : fence.build();
    }

    /** Adds a dead letter as the owner of the place; fenced as a commit is. */
    CompletableFuture<?> deadLetter(Place place, AddDeadLetterRequest.Builder letter) {
        letter.setGroup(group)
                .setPartition(place.partition().partition())
                .setEpoch(place.epoch())
                .setResets(place.resets());
        return leaders.call(new LeaderCalls.Ask<>(
                place.partition().topic(),
                tie(place.topicUid()),
                place.partition().partition(),
                ApiKey.ADD_DEAD_LETTER,
                uid -> letter.setTopicUid(uid).build(),
                Duration.ZERO,
                PATIENCE,
                () -> true));
    }
}
