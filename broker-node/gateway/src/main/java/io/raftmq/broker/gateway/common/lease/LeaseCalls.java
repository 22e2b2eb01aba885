package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A consumer's acks and other changes of leases. Each partition has one request of a kind in flight, and what arrives meanwhile
 * joins the next one, so a Raft entry carries many acks. Owned by the client's event loop.
 */
public final class LeaseCalls {
    private static final int MAX_RUNS = 1_000;

    private final LeaseClient client;
    private final String group;
    /** A key is present while its request is in flight or about to leave. */
    private final Map<Key, ArrayDeque<Pending>> waiting = new HashMap<>();

    public enum Kind {
        ACK,
        /** For a receipt that might be of another group or source: it settles only a lease that the partition has recorded. */
        ACK_EXACT,
        /** A new invisible time; 0 hands the messages back without counting an attempt. */
        RENEW,
        /** As RENEW, but it fails only if no message of the run is leased any more. */
        RENEW_REST,
        /** As RENEW, for one suspect that has reached the listener: if its prefetch lease expires now, the attempt has failed. */
        BEGIN,
        /** Hides a message, and so holds up its message group, for the given time. It counts no attempt. */
        SUSPEND,
        RETRY_AFTER,
        RETRY_BY_POLICY,
        DEAD_LETTER
    }

    private record Key(Source source, Kind kind, int invisibleMs, String note) {}

    private record Pending(AckRun run, CompletableFuture<Boolean> done) {}

    public LeaseCalls(LeaseClient client, String group) {
        this.client = client;
        this.group = group;
    }

    /** Completes once the change is committed; with false if the lease is no longer valid. */
    public CompletableFuture<Boolean> submit(Source source, Kind kind, int invisibleMs, String note, AckRun run) {
        Key key = new Key(source, kind, invisibleMs, note);
        ArrayDeque<Pending> queue = waiting.get(key);
        if (queue == null) {
            ArrayDeque<Pending> created = new ArrayDeque<>();
            waiting.put(key, created);
            // After the calls that were read from the socket in the same turn.
            client.loop().execute(() -> sendNext(key, created));
            queue = created;
        }
        Pending pending = new Pending(run, new CompletableFuture<>());
        queue.add(pending);
        return pending.done;
    }

    /** Makes messages that the consumer did not get visible again. If that fails, their leases run out. */
    void handBack(Source source, List<Lease> leases) {
        for (Lease lease : leases) {
            var unused = submit(source, Kind.RENEW, 0, "", runOf(lease));
        }
    }

    /** For messages that could not be encoded. Their prefetch leases would otherwise expire for ever without costing an attempt. */
    public void failSuspects(Leased leased) {
        for (AckRun suspect : leased.suspects()) {
            var unused = submit(leased.source(), Kind.RETRY_BY_POLICY, 0, "the message could not be encoded", suspect);
        }
    }

    public static AckRun runOf(long position, long leaseId) {
        return AckRun.newBuilder()
                .setFirstOffset(position)
                .setCount(1)
                .setLeaseId(leaseId)
                .build();
    }

    static AckRun runOf(Lease lease) {
        return AckRun.newBuilder()
                .setFirstOffset(lease.getFirstOffset())
                .setCount(lease.getCount())
                .setLeaseId(lease.getLeaseId())
                .build();
    }

    private void sendNext(Key key, ArrayDeque<Pending> queue) {
        if (queue.isEmpty()) {
            waiting.remove(key);
            return;
        }
        List<Pending> batch = new ArrayList<>();
        List<AckRun> runs = new ArrayList<>();
        while (!queue.isEmpty() && batch.size() < (key.kind == Kind.BEGIN ? 1 : MAX_RUNS)) {
            runs.add(queue.element().run);
            batch.add(queue.remove());
        }
        var unused = send(key, runs).whenComplete((results, thrown) -> {
            client.loop().execute(() -> sendNext(key, queue));
            for (int i = 0; i < batch.size(); i++) {
                if (thrown == null) {
                    batch.get(i).done.complete(results.get(i) == 0);
                } else {
                    batch.get(i).done.completeExceptionally(thrown);
                }
            }
        });
    }

    /** Whether a change failed because its group or topic has been deleted. */
    public static boolean isGone(Throwable thrown) {
        ErrorCode code = Futures.code(thrown);
        return code == ErrorCode.UNKNOWN_GROUP
                || code == ErrorCode.UNKNOWN_TOPIC
                || code == ErrorCode.UNKNOWN_PARTITION;
    }

    private CompletableFuture<List<Integer>> send(Key key, List<AckRun> runs) {
        Source source = key.source;
        if (key.kind == Kind.ACK || key.kind == Kind.ACK_EXACT) {
            AckRequest ack = AckRequest.newBuilder()
                    .setGroup(group)
                    .setTopicUid(source.topicUid())
                    .setPartition(source.partition())
                    .setDeadLettersOf(source.deadLettersOf())
                    .addAllRuns(runs)
                    .setExact(key.kind == Kind.ACK_EXACT)
                    .build();
            return client.call(Request.of(ApiKey.ACK, ack))
                    .thenApply(response -> response.header().getResultsList());
        }
        ChangeInvisibleRequest change = ChangeInvisibleRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(source.topicUid())
                .setPartition(source.partition())
                .setDeadLettersOf(source.deadLettersOf())
                .addAllRuns(runs)
                .setNote(key.note)
                .setInvisibleMs(key.invisibleMs)
                .setRenewRest(key.kind == Kind.RENEW_REST)
                .setFailed(key.kind == Kind.RETRY_AFTER
                        || key.kind == Kind.RETRY_BY_POLICY
                        || key.kind == Kind.DEAD_LETTER)
                .setSuspend(key.kind == Kind.SUSPEND)
                .setAlone(key.kind == Kind.BEGIN)
                .setByPolicy(key.kind == Kind.RETRY_BY_POLICY || key.kind == Kind.DEAD_LETTER)
                .setReject(key.kind == Kind.DEAD_LETTER)
                .build();
        return client.call(Request.of(ApiKey.CHANGE_INVISIBLE, change))
                .thenApply(response -> response.header().getResultsList());
    }
}
