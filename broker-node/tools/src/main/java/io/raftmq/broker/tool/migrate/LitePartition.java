package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.tool.migrate.LitePosition.Mark;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A partition of lite topics and its position. Appends are a compare-and-set, as in {@link TargetPartition}. Thread-safe. */
final class LitePartition {
    private final TargetPartition partition;
    private volatile LitePosition position;
    private @Nullable LitePosition saved;
    private long savedNanos = System.nanoTime();
    /** The last append failed, or may have. */
    private boolean stale;

    interface Visitor {
        void visit(long offset, MessageRecord message, boolean isCopy);
    }

    LitePartition(TargetPartition partition) {
        this.partition = partition;
        position = LitePosition.parse(partition.bounds().getMetadata());
        locate();
    }

    TargetPartition partition() {
        return partition;
    }

    LitePosition position() {
        return position;
    }

    /** Visits the retained messages up to the position. */
    void scan(Visitor visitor) {
        long end = position.offset();
        for (long offset = partition.bounds().getLogStartOffset(); offset < end; ) {
            for (TargetPartition.Batch batch : partition.fetch(offset, TargetPartition.FETCH_BYTES)) {
                List<MessageRecord> messages = batch.messages();
                for (long at = Math.max(offset, batch.offset()); at < Math.min(end, batch.end()); at++) {
                    visitor.visit(at, messages.get((int) (at - batch.offset())), batch.isCopy());
                }
                offset = batch.end();
            }
        }
    }

    /** Reads what has been appended since. Returns whether that includes copies, or may. */
    private boolean locate() {
        LitePosition before = position;
        FetchOffsetResponse stored = partition.bounds();
        LitePosition now =
                before.offset() < stored.getLogStartOffset() ? before.afterTrim(stored.getLogStartOffset()) : before;
        while (now.offset() < stored.getEndOffset()) {
            for (TargetPartition.Batch batch : partition.fetch(now.offset(), TargetPartition.FETCH_BYTES)) {
                BatchHeader header = batch.header();
                now = batch.isCopy()
                        ? now.afterCopies(batch.messages(), header.producerEpoch(), header.firstSequence(), batch.end())
                        : now.afterDirect(batch.end());
            }
        }
        position = now;
        stale = false;
        return !now.marks().equals(before.marks()) || now.uncertain();
    }

    /** Adds the queues that it does not know yet, each at that offset. */
    synchronized void start(Map<SourceQueue, Mark> starts) {
        Map<SourceQueue, Mark> added = new HashMap<>(starts);
        added.keySet().removeAll(position.marks().keySet());
        position = position.reaching(added);
        checkpoint(true);
    }

    /**
     * Stores those copies that it lacks. False if they must be offered again.
     *
     * @param share all its messages from its marks up to {@code reached}, and perhaps older ones
     */
    synchronized boolean take(List<MessageRecord> share, Map<SourceQueue, Mark> reached, Room room, CopyRules rules) {
        // A partition that has forgotten the producer accepts sequence 0 from anyone.
        if (stale || (position.sequence() == 0 && !share.isEmpty())) {
            locate();
        }
        if (position.uncertain()) {
            rules.lose("retention removed messages from " + partition
                    + " since the last checkpoint, so some may be copied twice");
            position = position.inEpoch(Position.epochAbove(position.epoch(), System.currentTimeMillis()));
        }
        List<MessageRecord> missing = share.stream()
                .filter(copy -> SourceMessage.offsetOf(copy) >= position.next(SourceMessage.queueOf(copy)))
                .toList();
        if (!missing.isEmpty() && !append(missing, room, rules)) {
            return false;
        }
        position = position.reaching(reached);
        return true;
    }

    private boolean append(List<MessageRecord> copies, Room room, CopyRules rules) {
        int bytes = copies.stream().mapToInt(RecordBatchBuilder::sizeOf).sum();
        room.take(partition, bytes, copies.size());
        stale = true;
        try {
            ProduceResponse response = partition.append(position.epoch(), position.sequence(), copies, bytes);
            if (!response.getDuplicate()) {
                position = position.afterCopies(
                        copies, position.epoch(), position.sequence(), response.getBaseOffset() + copies.size());
                stale = false;
            }
            return !stale;
        } catch (RaftMqException e) {
            if (locate()) {
                return false;
            } else if (e.code() == FailureCode.UNKNOWN_PRODUCER) {
                position = position.inEpoch(position.epoch() + 1);
                return false;
            } else if (e.code() == FailureCode.MESSAGE_TOO_LARGE) {
                rules.raiseSizeLimit(bytes);
            }
            throw e;
        }
    }

    /** @param atOnce save a changed position however recent the last checkpoint is */
    synchronized void checkpoint(boolean atOnce) {
        long age = System.nanoTime() - savedNanos;
        if (age > Copier.REFRESH_NANOS) {
            locate();
        } else if (position.equals(saved) || !(atOnce || age > Copier.CHECKPOINT_NANOS)) {
            return;
        }
        partition.commit(partition.target().checkpointGroup(), position.offset(), position.text());
        saved = position;
        savedNanos = System.nanoTime();
    }
}
