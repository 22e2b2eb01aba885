package io.raftmq.broker.gateway.common;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageKeys;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.TimerCancellation;
import io.raftmq.client.wire.proto.FindTimersRequest;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Stores the messages of all gateway clients of this node. A message leaves at once if its partition has no batch
 * in flight; otherwise it joins the next batch. The node is one idempotent producer, so a batch that is resent after a leader change is
 * stored once. Queued sends are bounded by the request memory that their callers hold. Thread-safe.
 */
public final class MessageSender {
    private static final long MAX_DELAY_MS = Duration.ofDays(366).toMillis();

    private final GatewayServices node;
    private final List<SendQueues> shards = new ArrayList<>();
    private final TimerOrder timerOrder = new TimerOrder();

    public MessageSender(GatewayServices node) {
        this.node = node;

        for (EventLoop loop : node.loops().all()) {
            shards.add(new SendQueues(node, loop));
        }
    }

    /** Completed on any event loop; fails with {@link CallFailedException}. */
    public CompletableFuture<Send.Stored> send(Send send) {
        return send(send, () -> false);
    }

    /** The same, but the send fails instead of being stored once its client has {@code givenUp}. That is asked on any thread. */
    public CompletableFuture<Send.Stored> send(Send send, BooleanSupplier givenUp) {
        return send(send, givenUp, LeaderWait.unknownDeadline());
    }

    /** The same with a known deadline. A restore takes too long to wait for. */
    public CompletableFuture<Send.Stored> send(Send send, BooleanSupplier givenUp, LeaderWait wait) {
        int bytes;
        try {
            bytes = check(send);
        } catch (CallFailedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        String timerKey = send.timerKey();
        if (timerKey == null) {
            return enqueue(send, bytes, givenUp, wait);
        }
        // Its turn ends once it is queued, since the queue keeps the order.
        return timerOrder
                .inTurn(
                        send.topic().uid(),
                        timerKey,
                        shard(send.topic().uid(), send.partition()).loop(),
                        () -> CompletableFuture.completedFuture(enqueue(send, bytes, givenUp, wait)))
                .thenCompose(stored -> stored);
    }

    /** Cancels the timers of a {@link TimerSends#cancellation}, and completes with their number. Call it on {@code loop}. */
    public CompletableFuture<Long> cancelTimers(
            Send send, FindTimersRequest query, EventExecutor loop, BooleanSupplier givenUp, LeaderWait wait) {
        Topic topic = send.topic();
        TimerLeaders leaders = new TimerLeaders(
                node,
                loop,
                send,
                givenUp,
                wait,
                partition -> shard(topic.uid(), partition).afterTimers(new GroupId(topic.uid(), partition)));
        return timerOrder.inTurn(
                topic.uid(),
                TimerCancellation.keyOf(query),
                loop,
                () -> TimerCancellation.run(query, topic.partitions(), leaders));
    }

    private CompletableFuture<Send.Stored> enqueue(Send send, int bytes, BooleanSupplier givenUp, LeaderWait wait) {
        return shard(send.topic().uid(), send.partition())
                .add(
                        send,
                        bytes,
                        givenUp,
                        send.topic().isRestoring(send.partition()) ? LeaderWait.unknownDeadline() : wait);
    }

    /** Commits or rolls back a half message, even if its client has left by then. Completes as {@link #send} does. */
    public CompletableFuture<TransactionEnded> resolve(Resolution resolution) {
        return shard(resolution.partition().topicUid(), resolution.partition().partition())
                .resolutions()
                .add(resolution)
                .thenCompose(result -> resolution.isLateCommit(result)
                        ? resolve(resolution.withoutCheck())
                        : CompletableFuture.completedFuture(result));
    }

    /** Refuses what no subscriber would get. Sends to a parent are always checked. */
    public static void checkLiteTopics(Send send) {
        for (MessageRecord message : send.messages()) {
            String problem = LiteTopics.sendProblem(
                    message.messageGroup(), send.partition(), send.topic().firstPartitions());
            if (problem != null) {
                throw new CallFailedException(ErrorCode.INVALID_ARGUMENT, problem);
            }
        }
    }

    private SendQueues shard(long topicUid, int partition) {
        return shards.get(Math.floorMod(topicUid + partition, shards.size()));
    }

    /** Refuses now what would later fail the other sends in the batch. Returns the encoded size. */
    private int check(Send send) {
        Topic topic = send.topic();
        if (send.partition() < 0 || send.partition() >= topic.partitions()) {
            throw new CallFailedException(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic " + topic.name() + " has queues 0 to " + (topic.partitions() - 1) + ", not "
                            + send.partition());
        }
        if (send.messages().isEmpty()) {
            throw new CallFailedException(ErrorCode.INVALID_ARGUMENT, "a send needs at least one message");
        }
        if (topic.config().attributes().isLite()) {
            checkLiteTopics(send);
        }
        BatchKind kind = BatchKind.of(send.messages().get(0));
        int total = 0;
        int indexed = 0;
        for (MessageRecord message : send.messages()) {
            if (BatchKind.of(message) != kind) {
                throw new CallFailedException(
                        ErrorCode.INVALID_ARGUMENT, "plain, delayed and transactional messages cannot share a batch");
            }
            indexed += MessageKeys.of(message).size() + 1;
            if (indexed > BatchIndex.MAX_HASHES) {
                throw new CallFailedException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "a batch has at most " + BatchIndex.MAX_HASHES + " keys and message ids; send smaller batches");
            }
            int size = RecordBatchBuilder.sizeOf(message);
            if (size > topic.config().maxMessageBytes()) {
                throw new CallFailedException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "the message has " + size + " bytes with its properties, and topic " + topic.name() + " allows "
                                + topic.config().maxMessageBytes() + "; raise the limit with raftmq topic alter");
            }
            if (message.deliverAtMs() != MessageRecord.UNSET && message.deliverAtMs() > node.clockMs() + MAX_DELAY_MS) {
                throw new CallFailedException(
                        ErrorCode.DELIVERY_TIME_TOO_FAR, "the message is due more than a year from now");
            }
            total += size;
        }
        return total;
    }
}
