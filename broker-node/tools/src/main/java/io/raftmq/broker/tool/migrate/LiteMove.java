package io.raftmq.broker.tool.migrate;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/** A group's progress, translated to one partition of a {@link LiteParent}. */
final class LiteMove {
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int PARALLEL_RESETS = 64;

    private final TargetPartition partition;
    private final boolean selective;
    /** For each lite topic with copies, the offset after the finished messages at its beginning. */
    private final Map<String, Long> positions = new HashMap<>();

    private final Set<String> unfinished = new HashSet<>();
    private long offset;
    private long repeats;

    private LiteMove(LitePartition copies, boolean selective, BiPredicate<Long, MessageRecord> isFinished) {
        this.selective = selective;
        partition = copies.partition();
        offset = copies.position().offset();
        copies.scan((at, message, isCopy) -> {
            String name = selective ? Objects.requireNonNullElse(message.messageGroup(), "") : "";
            if (isCopy) {
                positions.putIfAbsent(name, 0L);
            }
            if (!isCopy || !isFinished.test(at, message)) {
                unfinished.add(name);
                offset = Math.min(offset, at);
            } else if (unfinished.contains(name)) {
                repeats++;
            } else {
                positions.put(name, at + 1);
            }
        });
    }

    /** Changes nothing. An unbound group has read the parent's queues, at these offsets. */
    static List<LiteMove> plan(
            Source source,
            Target target,
            LiteParent found,
            String group,
            Source.Group settings,
            SourceOffsets offsets) {
        LiteParent parent = caughtUp(source, target, found);
        parent.queues().forEach(queue -> parent.checkContinuity(source, queue));
        BiPredicate<Long, MessageRecord> isFinished = settings.liteParent().isEmpty()
                ? (at, copy) ->
                        SourceMessage.offsetOf(copy) < offsets.of(group, parent.topic(), SourceMessage.queueOf(copy))
                : new LiteProgress(source, parent, group)::isFinished;
        if (parent.partitions().stream()
                .anyMatch(each -> each.partition().bounds().getLogStartOffset() > 0)) {
            LiteComparison.of(source, parent, deleted -> {
                if (!isFinished.test(-1L, deleted)) {
                    throw new MigrationException(
                            "retention has removed copies that it has not consumed from lite topic "
                                    + deleted.messageGroup() + " of " + parent.topic()
                                    + "; let it consume more at the source first");
                }
            });
        }
        return parent.partitions().stream()
                .map(each -> new LiteMove(each, settings.isSelective(), isFinished))
                .toList();
    }

    /** Offsets within lite topics do not show how far the group is in a queue, so all that the source has now must be copied. */
    private static LiteParent caughtUp(Source source, Target target, LiteParent found) {
        Map<SourceQueue, Long> ends = new HashMap<>();
        found.queues().forEach(queue -> ends.put(queue, source.end(found.topic(), queue)));
        long deadline = System.nanoTime() + CATCH_UP_NANOS;
        LiteParent parent = found;
        for (var end : ends.entrySet()) {
            while (parent.next(end.getKey()) < end.getValue()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new MigrationException(
                            "the mirror of topic " + found.topic() + " is behind; let it catch up and try again");
                }
                RocketMqMigration.pause(250);
                parent = LiteParent.read(target, found.here());
            }
        }
        return parent;
    }

    TargetPartition partition() {
        return partition;
    }

    /** Of the first unfinished message. */
    long offset() {
        return offset;
    }

    long repeats() {
        return repeats;
    }

    void startAtOldest() {
        long oldest = partition.bounds().getLogStartOffset();
        repeats += offset - oldest;
        offset = oldest;
    }

    void requireNoRepeats(String group) {
        boolean ahead = selective
                ? partition
                        .target()
                        .admin()
                        .describeGroup(group)
                        .filter(here -> !here.subscriptions().isEmpty())
                        .isPresent()
                : partition.positionOf(group) > offset;
        if (ahead) {
            throw new MigrationException(
                    "it already has positions in topic " + partition.topic().name()
                            + " here: it has moved, or its move was interrupted. To set them again, add --allow-repeats");
        } else if (repeats > 0) {
            throw new MigrationException(partition
                    + " has messages that it has consumed behind others that it has not. To miss none it must receive "
                    + Counts.of(repeats, "message") + " again; add --allow-repeats");
        }
    }

    /** For a group that subscribes to single lite topics. Moves all to the first unfinished message, and then those that are further. */
    void setPositions(String group) {
        if (positions.isEmpty()) {
            return;
        }
        ResetOffsetRequest all = ResetOffsetRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(partition.topic().uid())
                .setPartition(partition.partition())
                .setOffset(offset)
                .build();
        // A leader that has not heard of the group yet refuses this reset, but would apply the next in the wrong mode.
        ResetOffsetRequest one = all.toBuilder()
                .setLiteTopic(positions.keySet().iterator().next())
                .build();
        partition.target().await(partition + " knows group " + group, () -> isAccepted(one));
        Blocking.await(reset(all));
        Queue<CompletableFuture<?>> pending = new ArrayDeque<>();
        positions.forEach((name, position) -> {
            if (position > offset) {
                pending.add(reset(
                        all.toBuilder().setLiteTopic(name).setOffset(position).build()));
            }
            if (pending.size() == PARALLEL_RESETS) {
                Blocking.await(pending.remove());
            }
        });
        pending.forEach(Blocking::await);
    }

    private boolean isAccepted(ResetOffsetRequest request) {
        try {
            Blocking.await(reset(request));
            return true;
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.WRONG_GROUP_MODE || e.code() == FailureCode.UNKNOWN_GROUP) {
                return false;
            }
            throw e;
        }
    }

    private CompletableFuture<?> reset(ResetOffsetRequest request) {
        return partition.target().callAsync(partition.topic(), partition.partition(), ApiKey.RESET_OFFSET, request);
    }
}
