package io.raftmq.broker.gateway.common;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Request;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Hash128;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryResponse;
import io.raftmq.client.wire.proto.GatewayRetryResult;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Makes the keys by which partitions recognize a retried send, and searches for them. */
public final class RetryKeys {
    /** Outlasts an election, and leaves some of a client's 3 s for storing the send. */
    private static final Duration SEARCH_TIME = Duration.ofSeconds(2);

    /** Properties that differ between attempts: the trace context, and the due time that a gateway computes from a delay. */
    private static final Set<String> PER_ATTEMPT = Set.of("traceparent", "TIMER_OUT_MS");

    private RetryKeys() {}

    /** A dedupe key has its own rules, and a group's retry topic gets the same message repeatedly. */
    public static boolean suit(Send send, MetadataImage image) {
        return image.featureLevel() >= FeatureLevel.RETRY_KEYS
                && !send.topic().holdsFailedMessages()
                && !send.hasDedupeKey();
    }

    /**
     * Covers the user, and the ids and contents of the messages, but not their born time and host, which differ between attempts.
     *
     * @param scope what else two attempts have in common
     */
    public static GatewayRetryKey.Builder of(Send send, String scope) {
        Principal user = send.user();
        StringBuilder text = new StringBuilder(256);
        add(text, user == null ? null : user.name());
        add(text, scope);
        for (MessageRecord message : send.messages()) {
            add(text, message.uniqueId());
            add(text, message.tag());
            add(text, message.messageGroup());
            message.keys().forEach(key -> add(text, key));
            text.append('/')
                    .append(message.attributes())
                    .append('/')
                    .append(message.flag())
                    .append('/');
            text.append(message.body().length)
                    .append('/')
                    .append(checksum(message.body()))
                    .append('/');
            new TreeMap<>(message.properties()).forEach((name, value) -> {
                if (!PER_ATTEMPT.contains(name)) {
                    add(text, name);
                    add(text, value);
                }
            });
            text.append(';');
        }
        Hash128 hash = Hash128.of(text.toString());
        return GatewayRetryKey.newBuilder()
                .setHigh(hash.high())
                .setLow(hash.low())
                .setMessages(send.messages().size());
    }

    private static void add(StringBuilder text, @Nullable String part) {
        text.append(part == null ? -1 : part.length()).append(':').append(part);
    }

    /** It only tells apart bodies with one message id. A cryptographic hash of a large body would hold up the event loop. */
    private static long checksum(byte[] body) {
        CRC32C high = new CRC32C();
        high.update(body);
        CRC32 low = new CRC32();
        low.update(body);
        return (high.getValue() << 32) | low.getValue();
    }

    /** A request without a batch. */
    public static Request<ProduceResponse> request(GroupId partition, GatewayRetryRequest retries) {
        return Request.of(
                ApiKey.PRODUCE,
                ProduceRequest.newBuilder()
                        .setTopicUid(partition.topicUid())
                        .setPartition(partition.partition())
                        .setRetryRequest(retries.toByteString())
                        .build());
    }

    /**
     * The results of the partitions that know the request's one key. Those that are unavailable or late are left out: a duplicate
     * is better than a failed send. Call it on {@code loop}, where it completes.
     */
    public static CompletableFuture<Map<Integer, GatewayRetryResult>> search(
            GatewayServices node,
            EventExecutor loop,
            Send send,
            List<Integer> partitions,
            GatewayRetryRequest retries) {
        Caller caller = node.admittedCaller(loop, () -> true, send.user());
        Map<Integer, GatewayRetryResult> found = new HashMap<>();
        return CompletableFuture.allOf(partitions.stream()
                        .filter(partition -> Availability.isAvailable(node.api(), send.topic(), partition))
                        .map(partition -> node.api()
                                .call(
                                        caller,
                                        request(send.topic().group(partition), retries)
                                                .withTimeout(SEARCH_TIME))
                                .thenAccept(response -> {
                                    GatewayRetryResult result =
                                            results(response.header()).get(0);
                                    if (result.getVerdict() != GatewayRetryResult.Verdict.NEW) {
                                        found.put(partition, result);
                                    }
                                }))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((done, thrown) -> found);
    }

    static List<GatewayRetryResult> results(ProduceResponse response) {
        try {
            return GatewayRetryResponse.parseFrom(response.getRetryResponse()).getResultsList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a leader sent a malformed retry_response", e);
        }
    }
}
