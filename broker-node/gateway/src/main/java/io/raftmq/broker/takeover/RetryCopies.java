package io.raftmq.broker.takeover;

import io.raftmq.broker.access.DeniedOrigins;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.CopyProperties;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.ids.OriginIds;
import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.FindMessagesRequest;
import io.raftmq.client.wire.proto.FindMessagesResponse;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends messages of one partition to a classic group again, as copies in its retry topic. Blocks. */
record RetryCopies(NodeCalls calls, String group, String topic, GroupId partition) {
    private static final int FETCH_BYTES = 1 << 20;
    private static final int IN_FLIGHT = 64;
    private static final int MAX_WAITING = 16;

    /** Well below a client's request timeout. */
    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Stores each letter's copy once, however often it is called within the dedupe window.
     *
     * @param wanted letter numbers; afterwards those that there was no time for
     * @return the numbers whose copies are committed
     */
    List<Long> ofLetters(SortedSet<Long> wanted) {
        long start = System.nanoTime();
        List<Long> copied = new ArrayList<>();
        do {
            Response<FetchResponse> read = calls.fetch(partition, group, wanted.first(), FETCH_BYTES);
            List<StoredRecord> records = Copies.decode(read.header().getBatchesList(), read.payload());
            Deque<CompletableFuture<Boolean>> appends = new ArrayDeque<>();
            for (int i = 0; i < records.size(); i++) {
                DeadLetterInfo letter = read.header().getDeadLetters(i);
                if (wanted.contains(letter.getNumber())) {
                    String key = Copies.key(topic, partition, letter.getNumber(), letter.getDeadMs());
                    appends.add(append(letter.getOffset(), records.get(i).message(), key));
                    copied.add(letter.getNumber());
                }
                if (appends.size() == IN_FLIGHT) {
                    NodeCalls.await(appends.remove());
                }
            }
            appends.forEach(NodeCalls::await);
            wanted.headSet(Math.max(wanted.first() + 1, read.header().getNextOffset()))
                    .clear();
        } while (!wanted.isEmpty() && System.nanoTime() - start < REQUEST_NANOS);
        return copied;
    }

    /**
     * Copies a retained message, in place of its waiting retry if it has one.
     *
     * @param passed whether the group's position is past it
     * @return false if the group will get it anyway
     */
    boolean ofMessage(long offset, boolean passed, String requestId) {
        Response<FetchResponse> read = calls.fetch(partition, "", offset, 1);
        MessageRecord message = Copies.decode(read.header().getBatchesList(), read.payload()).stream()
                .filter(stored -> stored.offset() == offset)
                .findFirst()
                .orElseThrow(() -> gone(offset))
                .message();
        List<CancelTimerRequest> waiting = waitingRetries(offset, message);
        if (!passed && waiting.isEmpty()) {
            return false;
        }
        // After a repeated request, what waits may be the retry of the redelivered message.
        if (NodeCalls.await(append(offset, message, requestId))) {
            waiting.forEach(cancel -> calls.call(Request.of(ApiKey.CANCEL_TIMER, cancel)));
        }
        return true;
    }

    static CallFailedException gone(long offset) {
        return new CallFailedException(
                ErrorCode.MESSAGE_GONE, "the message at offset " + offset + " is no longer retained");
    }

    private List<CancelTimerRequest> waitingRetries(long offset, MessageRecord message) {
        Topic retries = calls.image().topic(SystemTopic.RETRY.of(group)).orElse(null);
        if (retries == null) {
            return List.of();
        }
        String uniqueKey = Copies.uniqueKey(partition, offset, message);
        OffsetId id = OffsetId.of(partition.topicUid(), partition.partition(), offset, false);
        List<CancelTimerRequest> waiting = new ArrayList<>();
        for (int number = 0; number < retries.partitions(); number++) {
            FindMessagesRequest request = FindMessagesRequest.newBuilder()
                    .setTopicUid(retries.uid())
                    .setPartition(number)
                    .setUniqueId(uniqueKey)
                    .setHeld(true)
                    .setMaxMessages(MAX_WAITING)
                    .build();
            Response<FindMessagesResponse> found = calls.call(Request.of(ApiKey.FIND_MESSAGES, request));
            for (StoredRecord held : Copies.decode(found.header().getBatchesList(), found.payload())) {
                MessageRecord copy = held.message();
                if (uniqueKey.equals(copy.uniqueId())
                        && DeniedOrigins.claimedBy(copy).equals(topic)
                        && !OriginIds.isOfAnother(copy.properties(), message.properties(), id)
                        && copy.bornMs() == message.bornMs()
                        && Arrays.equals(copy.body(), message.body())) {
                    waiting.add(CancelTimerRequest.newBuilder()
                            .setTopicUid(retries.uid())
                            .setPartition(number)
                            .setHeldId(held.offset())
                            .build());
                }
            }
        }
        return waiting;
    }

    private CompletableFuture<Boolean> append(long offset, MessageRecord message, String key) {
        Map<String, String> properties = new LinkedHashMap<>();
        // These come first, so that they are delivered even if a native message's properties exceed RocketMQ's limit.
        Map<String, String> inherited = Copies.properties(group, topic, message, key);
        properties.put(CopyProperties.RESENT, Long.toString(System.currentTimeMillis()));
        properties.put(CopyProperties.TOPIC, inherited.getOrDefault(CopyProperties.TOPIC, TopicNames.toClient(topic)));
        inherited.forEach(properties::putIfAbsent);
        properties.remove(CopyProperties.MIRRORED);
        MessageFields.setLevel(properties, 0);
        return calls.appendOnce(
                SystemTopic.RETRY.of(group),
                Copies.plain(message, Copies.uniqueKey(partition, offset, message), properties, 0));
    }
}
