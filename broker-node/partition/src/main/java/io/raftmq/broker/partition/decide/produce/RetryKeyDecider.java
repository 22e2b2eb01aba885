package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.GenerationRecord.PutRetryKeys;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.dedupe.RecentSend;
import io.raftmq.broker.partition.model.dedupe.RecentSend.Status;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.model.transaction.Decided;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryRequest.Action;
import io.raftmq.client.wire.proto.GatewayRetryResponse;
import io.raftmq.client.wire.proto.GatewayRetryResult;
import io.raftmq.client.wire.proto.GatewayRetryResult.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells a RocketMQ producer's retry from a new send. A key without an attempt number is unique to one send call, so its repeat is a
 * retry. A key with one also repeats when the application sends a message again unchanged. That repeat counts as a retry only if the
 * earlier attempt is recent and is known to have failed.
 */
public final class RetryKeyDecider {
    public static final int MAX_KEYS = 2_048;
    /** Classic clients retry at once, and by default wait 3 s for a response. */
    private static final long RETRY_WITHIN_MS = 5_000;

    private static final int MAX_KEY_BYTES = 56;
    private static final int MAX_SEARCHES = 256;

    private final Pipeline pipeline;
    /** The attempt that last searched for each absent key, oldest first. An earlier attempt may still be in flight. */
    private final Map<KeyHash, Long> searches = new LinkedHashMap<>();

    public RetryKeyDecider(Pipeline pipeline) {
        this.pipeline = pipeline;
    }

    /**
     * Answers a result for each key, or null if the request's batch has only new sends and is to be stored.
     *
     * @param lost whether a stored message was given up
     */
    public @Nullable Decision<GatewayRetryResponse> decide(
            GatewayRetryRequest request, Predicate<KeyedMessage> lost, long nowMs) {
        Decision.Refused<GatewayRetryResponse> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        GatewayRetryResponse.Builder response = GatewayRetryResponse.newBuilder();
        boolean allNew = true;
        for (GatewayRetryKey key : request.getKeysList()) {
            RecentSend earlier =
                    pipeline.keepsGenerations() ? pipeline.view().generations.send(hash(key), time) : null;
            GatewayRetryResult.Builder result = GatewayRetryResult.newBuilder();
            if (earlier == null || isRolledBack(earlier) || lost.test(earlier.firstMessage())) {
                result.setVerdict(absent(key, request.getAction()));
            } else {
                result.setVerdict(present(key, earlier, request, time))
                        .setPosition(earlier.position())
                        .setHeld(earlier.held());
            }
            allNew &= result.getVerdict() == Verdict.NEW;
            response.addResults(result);
        }
        if (!allNew) {
            return pipeline.afterAll(response.build());
        }
        return request.getAction() == Action.STORE ? null : new Decision.Done<>(response.build());
    }

    private Verdict absent(GatewayRetryKey key, Action action) {
        if (key.getAttempt() == 0 || action == Action.MARK_UNANSWERED) {
            return Verdict.NEW;
        }
        if (action == Action.STORE) {
            return searches.getOrDefault(hash(key), key.getAttempt()) == key.getAttempt()
                    ? Verdict.NEW
                    : Verdict.OVERTAKEN;
        }
        searches.put(hash(key), key.getAttempt());
        if (searches.size() > MAX_SEARCHES) {
            searches.remove(searches.keySet().iterator().next());
        }
        return Verdict.NEW;
    }

    private Verdict present(GatewayRetryKey key, RecentSend earlier, GatewayRetryRequest request, long time) {
        Action action = request.getAction();
        if (earlier.attempt() == key.getAttempt()) {
            if (action == Action.MARK_UNANSWERED && earlier.status() == Status.STORED) {
                put(key, earlier.with(Status.UNANSWERED, time));
            }
            return Verdict.RETRY;
        }
        if (action != Action.FIND && action != Action.DECIDE) {
            return Verdict.UNSURE;
        }
        if (earlier.status() != Status.REUSED
                && time - earlier.timeMs() <= RETRY_WITHIN_MS
                && !wasReceiptUsed(earlier)) {
            if (earlier.status() == Status.UNANSWERED
                    || request.getFailedNodesList().contains(earlier.node())) {
                put(
                        key,
                        new RecentSend(
                                earlier.position(),
                                earlier.held(),
                                key.getAttempt(),
                                request.getNode(),
                                Status.STORED,
                                time));
                return Verdict.RETRY;
            }
            if (action == Action.FIND) {
                return Verdict.UNSURE;
            }
        }
        put(key, earlier.with(Status.REUSED, time));
        return Verdict.REUSED;
    }

    /** A check can roll a half message back before its producer has a receipt. The retry then needs one that it can commit. */
    private boolean isRolledBack(RecentSend send) {
        Decided decided = send.held() ? pipeline.view().transactions.decided(send.position()) : null;
        return decided != null && !decided.committed();
    }

    /** Whether the transaction was ended or the timer recalled. */
    private boolean wasReceiptUsed(RecentSend send) {
        return send.held()
                && (pipeline.view().transactions.decided(send.position()) != null
                        || pipeline.view().held.wasForgotten(send.position()));
    }

    private void put(GatewayRetryKey key, RecentSend send) {
        pipeline.append(new PutRetryKeys(List.of(Map.entry(hash(key), send))), send.timeMs());
    }

    /** The record for a batch that is stored from {@code first} on; none if it fills its entry. */
    static List<PartitionRecord> records(GatewayRetryRequest request, BatchHeader batch, long first, long time) {
        int bytes = batch.totalBytes() + Pipeline.RECORD_BYTES + request.getKeysCount() * MAX_KEY_BYTES;
        if (bytes > CheckedBatch.MAX_BYTES) {
            return List.of();
        }
        List<Map.Entry<KeyHash, RecentSend>> sends = new ArrayList<>(request.getKeysCount());
        long position = first;
        for (GatewayRetryKey key : request.getKeysList()) {
            sends.add(Map.entry(
                    hash(key),
                    new RecentSend(
                            position,
                            batch.kind().isHeld(),
                            key.getAttempt(),
                            request.getNode(),
                            Status.STORED,
                            time)));
            position += key.getMessages();
        }
        return List.of(new PutRetryKeys(sends));
    }

    private static KeyHash hash(GatewayRetryKey key) {
        return new KeyHash(key.getHigh(), key.getLow());
    }
}
