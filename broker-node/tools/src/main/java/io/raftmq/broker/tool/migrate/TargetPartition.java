package io.raftmq.broker.tool.migrate;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.client.MessageId;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Reply;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.BatchRef;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.FindTimersRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A partition that takes copies. Every mirror sends as the same idempotent producer, so an append is a
 * compare-and-set on the sequence number: it succeeds only for a mirror that has seen all earlier copies.
 */
public record TargetPartition(Target target, TopicDescription topic, int partition) {
    /** Far above the ids that the metadata hands out. It also tells a copy from a message that an application sent on. */
    static final long PRODUCER_ID = 0x4D49_4752_4154_4531L;

    static final int FETCH_BYTES = 1 << 20;
    private static final int COMPRESS_FROM = 4 << 10;

    /** A stored batch, or the part of one that is in the queue. */
    record Batch(long offset, long end, BatchHeader header, ByteBuffer bytes) {
        boolean isCopy() {
            return header.producerId() == PRODUCER_ID;
        }

        List<MessageRecord> messages() {
            return RecordBatch.read(bytes.duplicate()).messages();
        }
    }

    /** The group's offset, with the partition's bounds. */
    FetchOffsetResponse offsetOf(String group) {
        FetchOffsetRequest request = FetchOffsetRequest.newBuilder()
                .setGroup(group)
                .setAnyMirror(group.equals(target.checkpointGroup()))
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .build();
        return call(ApiKey.FETCH_OFFSET, request).header();
    }

    /** The next offset that a group of either kind gets; -1 if it has no position. */
    long positionOf(String group) {
        FetchOffsetResponse stored = offsetOf(group);
        return stored.hasShared() ? stored.getShared().getCursor() : stored.getOffset();
    }

    public TopicPartition place() {
        return new TopicPartition(topic.name(), partition);
    }

    public FetchOffsetResponse bounds() {
        return offsetOf(target.checkpointGroup());
    }

    /** The current position: reads the log from a known one, or else from the checkpoint. */
    Position locate(@Nullable Position known) {
        FetchOffsetResponse stored = bounds();
        Position position = known != null ? known : Position.parse(stored.getMetadata());
        if (position.offset() < stored.getLogStartOffset()) {
            position = position.afterTrim(stored.getLogStartOffset());
        }
        while (position.offset() < stored.getEndOffset()) {
            for (Batch batch : fetch(position.offset(), FETCH_BYTES)) {
                position = batch.isCopy() ? after(position, batch) : position.afterDirect(batch.end());
            }
        }
        return position.history().equals(History.UNKNOWN)
                ? position.with(History.EMPTY.endingWith(lastCopy(stored.getLogStartOffset(), position.offset())))
                : position;
    }

    private @Nullable MessageRecord lastCopy(long start, long end) {
        MessageRecord[] last = new MessageRecord[1];
        long to = end;
        for (long window = 1; last[0] == null && to > start; window *= 2) {
            long from = Math.max(start, to - window);
            scan(from, to, true, (offset, copy) -> {
                last[0] = copy;
                return true;
            });
            to = from;
        }
        return last[0];
    }

    /** Visits the copies in a range, or else the other messages, each with its offset, until the visitor returns false. */
    public void scan(long from, long to, boolean copies, BiPredicate<Long, MessageRecord> visitor) {
        for (long offset = from; offset < to; ) {
            for (Batch batch : fetch(offset, FETCH_BYTES)) {
                if (batch.isCopy() == copies) {
                    List<MessageRecord> messages = batch.messages();
                    for (long at = Math.max(offset, batch.offset()); at < Math.min(to, batch.end()); at++) {
                        if (!visitor.test(at, messages.get((int) (at - batch.offset())))) {
                            return;
                        }
                    }
                }
                offset = batch.end();
            }
        }
    }

    private Position after(Position position, Batch copies) {
        BatchHeader header = copies.header();
        List<MessageRecord> messages = copies.messages();
        SourceQueue queue = SourceMessage.queueOf(messages.get(0));
        if (position.queue() != null && !queue.equals(position.queue())) {
            throw new MigrationException(this + " is assigned to queue " + position.queue() + " but holds copies of "
                    + queue + "; delete the topic here and mirror it again, with one mirror");
        }
        return position.afterCopies(messages, header.producerEpoch(), header.firstSequence(), copies.end());
    }

    void checkpoint(Position position) {
        commit(target.checkpointGroup(), position.offset(), position.text());
    }

    void commit(String group, long offset, String note) {
        CommitOffsetRequest request = CommitOffsetRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setOffset(offset)
                .setMetadata(note)
                .build();
        call(ApiKey.COMMIT_OFFSET, request);
    }

    /** The position after the copies; null if the partition already has that sequence number. */
    @Nullable
    Position append(Position position, List<MessageRecord> copies, int bytes) {
        ProduceResponse response = append(position.epoch(), position.sequence(), copies, bytes);
        return response.getDuplicate()
                ? null
                : position.afterDirect(response.getBaseOffset())
                        .afterCopies(
                                copies,
                                position.epoch(),
                                position.sequence(),
                                response.getBaseOffset() + copies.size());
    }

    ProduceResponse append(int epoch, long sequence, List<MessageRecord> copies, int bytes) {
        ByteBuf batch = batch(copies, bytes);
        RecordBatchBuilder.stamp(batch, PRODUCER_ID, epoch, sequence);
        return target.produce(topic, partition, batch);
    }

    /** Stores a message that does not count as a copy, in one attempt. */
    void send(MessageRecord message) {
        send(List.of(message));
    }

    /** The same for a batch. */
    public ProduceResponse send(List<MessageRecord> messages) {
        bounds(); // finds the leader
        ByteBuf batch = batch(
                messages, messages.stream().mapToInt(RecordBatchBuilder::sizeOf).sum());
        RecordBatchBuilder.stamp(batch, BatchHeader.NO_PRODUCER, 0, 0);
        return target.produce(topic, partition, batch);
    }

    /** The pending timers that have this timer key; none below the feature level of timer keys. */
    public List<MessageId> timersOf(String timerKey) {
        if (target.featureLevel() < FeatureLevel.TIMER_KEYS) {
            return List.of();
        }
        FindTimersRequest request = FindTimersRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setTimerKey(timerKey)
                .build();
        return target.call(topic, partition, ApiKey.FIND_TIMERS, request).header().getHeldIdsList().stream()
                .map(id -> new MessageId(topic.uid(), partition, id, true))
                .toList();
    }

    private static ByteBuf batch(List<MessageRecord> messages, int bytes) {
        if (messages.size() == 1 && InflatedBodies.needCompression(bytes)) {
            return InflatedBodies.compress(messages.get(0));
        }
        RecordBatchBuilder builder =
                new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT, bytes + 16 * messages.size());
        try {
            messages.forEach(builder::append);
            return builder.buildUnstamped(
                    bytes / messages.size() >= COMPRESS_FROM ? BatchHeader.CODEC_LZ4 : BatchHeader.CODEC_NONE);
        } catch (RuntimeException e) {
            builder.release();
            throw e;
        }
    }

    /** The size of these messages as one stored batch. */
    static int storedBytes(List<MessageRecord> messages) {
        ByteBuf batch = batch(
                messages, messages.stream().mapToInt(RecordBatchBuilder::sizeOf).sum());
        try {
            return batch.readableBytes();
        } finally {
            batch.release();
        }
    }

    /** At least one batch, from an offset below the end. The first may begin before that offset. */
    List<Batch> fetch(long offset, int maxBytes) {
        FetchRequest request = FetchRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setOffset(offset)
                .setMaxBytes(maxBytes)
                .setMaxWaitMs(1_000)
                .build();
        Reply<FetchResponse> reply = call(ApiKey.FETCH, request);
        // A node holds back readers of old messages while it is busy.
        for (int i = 0; i < 60 && reply.header().getBatchesCount() == 0; i++) {
            reply = call(ApiKey.FETCH, request);
        }
        List<Batch> batches = new ArrayList<>();
        int at = reply.payload().position();
        for (BatchRef ref : reply.header().getBatchesList()) {
            ByteBuffer bytes = ref.getSameAs() > 0
                    ? batches.get(ref.getSameAs() - 1).bytes()
                    : reply.payload().slice(at, ref.getLength());
            at += ref.getLength();
            long end = ref.getBaseOffset() + ref.getCount();
            batches.add(new Batch(ref.getBaseOffset() - ref.getFirstSlot(), end, BatchHeader.read(bytes, 0), bytes));
        }
        if (batches.isEmpty()) {
            throw new IllegalStateException(this + " returned no message at offset " + offset + "; try again");
        }
        return batches;
    }

    void setOffset(String group, long offset) {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setAction(ClassicAction.CLASSIC_OVERWRITE)
                .setOffset(offset)
                .build();
        call(ApiKey.CLASSIC_QUEUE, request);
    }

    private <Q extends Message, T extends Message> Reply<T> call(ApiKey<Q, T> api, Q header) {
        return target.call(topic, partition, api, header);
    }

    @Override
    public String toString() {
        return "partition " + topic.name() + "-" + partition;
    }
}
