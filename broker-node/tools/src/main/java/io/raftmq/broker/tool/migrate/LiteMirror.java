package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.tool.migrate.LitePosition.Mark;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;

/** Copies one broker's queues of a {@link LiteParent}. A lite topic can span them, so they are merged in the order of the broker's CommitLog. */
final class LiteMirror implements Copier {
    private final Source source;
    private final Room room;
    private final LiteParent parent;
    private final String broker;
    private final CopyRules rules;
    private volatile Map<SourceQueue, Long> ends = Map.of();
    private long checkDueNanos = System.nanoTime();

    /** A queue's next message. */
    private record Head(SourceQueue queue, SourceReader reader, SourceMessage message) {}

    LiteMirror(Source source, Room room, LiteParent parent, String broker, CopyRules rules) {
        this.source = source;
        this.room = room;
        this.parent = parent;
        this.broker = broker;
        this.rules = rules;
    }

    @Override
    public long lag() {
        return ends.entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - parent.next(end.getKey())))
                .sum();
    }

    @Override
    public Step step() {
        ends = parent.queues().stream()
                .filter(queue -> queue.broker().equals(broker))
                .collect(Collectors.toMap(queue -> queue, queue -> source.end(parent.topic(), queue)));
        List<MessageRecord> copies = lag() > 0 ? read() : List.of();
        // After the read, so that the batch cannot come from a source that changed since the check.
        if (!copies.isEmpty() || System.nanoTime() - checkDueNanos >= 0) {
            ends.keySet().forEach(queue -> parent.checkContinuity(source, queue));
            checkDueNanos = System.nanoTime() + IDLE_CHECK_NANOS;
        }
        boolean stored = store(copies, Mark.after(copies));
        boolean caughtUp = lag() == 0;
        parent.partitions().forEach(partition -> partition.checkpoint(caughtUp));
        return stored
                ? new Step(
                        copies.size(),
                        copies.stream().mapToInt(RecordBatchBuilder::sizeOf).sum(),
                        caughtUp)
                : new Step(0, 0, false);
    }

    /** Stops at a message that is newer than {@link #ends}: its predecessor may be in a queue that was read before it arrived. */
    private List<MessageRecord> read() {
        Queue<Head> heads = new PriorityQueue<>(
                Comparator.comparingLong(head -> head.message().commitLogOffset()));
        for (SourceQueue queue : ends.keySet()) {
            long next = parent.next(queue);
            SourceReader reader = new SourceReader(source, parent.topic(), queue, next);
            if (!advance(heads, queue, reader, next)) {
                skip(
                        queue,
                        reader.offset(),
                        "the source no longer has offsets " + next + " to " + (reader.offset() - 1));
                return List.of();
            }
        }
        List<MessageRecord> copies = new ArrayList<>();
        int bytesLeft = rules.batchBytes();
        for (Head head = heads.poll();
                head != null && isOld(head.queue(), head.message().offset());
                head = heads.poll()) {
            long next = head.message().offset() + 1;
            MessageRecord copy;
            try {
                copy = LiteParent.copy(head.message(), head.queue());
            } catch (MigrationException e) {
                if (copies.isEmpty()) {
                    skip(head.queue(), next, String.valueOf(e.getMessage()));
                }
                break; // the next step starts here
            }
            bytesLeft -= RecordBatchBuilder.sizeOf(copy);
            if (bytesLeft < 0 && !copies.isEmpty()) {
                break;
            }
            copies.add(copy);
            if (copies.size() == MAX_BATCH_MESSAGES || !advance(heads, head.queue(), head.reader(), next)) {
                break;
            }
        }
        return copies;
    }

    private boolean isOld(SourceQueue queue, long offset) {
        return offset < Objects.requireNonNull(ends.get(queue));
    }

    /** Adds the queue's next message, if it has one. False at a gap. */
    private boolean advance(Queue<Head> heads, SourceQueue queue, SourceReader reader, long next) {
        SourceMessage message;
        try {
            message = reader.peek();
        } catch (RewindException e) {
            parent.checkContinuity(source, queue); // has the advice for lite topics
            throw new IllegalStateException("queue " + queue + " became shorter while it was read", e);
        }
        if (reader.offset() > next) {
            return false;
        } else if (message != null) {
            heads.add(new Head(queue, reader, message));
            reader.remove();
        } else if (isOld(queue, next)) {
            throw new IllegalStateException("RocketMQ did not deliver offset " + next + " of queue " + queue);
        }
        return true;
    }

    private void skip(SourceQueue queue, long to, String why) {
        parent.checkContinuity(source, queue);
        rules.lose("in queue " + queue + ", " + why);
        store(List.of(), Map.of(queue, new Mark(to, 0)));
    }

    /** False if a partition must be offered the copies again. */
    private boolean store(List<MessageRecord> copies, Map<SourceQueue, Mark> reached) {
        Map<Integer, List<MessageRecord>> shares = copies.stream().collect(Collectors.groupingBy(parent::partitionOf));
        boolean stored = true;
        for (int number = 0; number < parent.partitions().size(); number++) {
            stored &=
                    parent.partitions().get(number).take(shares.getOrDefault(number, List.of()), reached, room, rules);
        }
        return stored;
    }

    @Override
    public String toString() {
        return rules.subject();
    }
}
