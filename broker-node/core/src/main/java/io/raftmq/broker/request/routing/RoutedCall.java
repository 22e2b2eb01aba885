package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.net.ForwardExpiry;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.ProcessPauses;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The attempts of one request to reach the node that can serve it. Owned by the caller's event loop. */
final class RoutedCall<T extends Message> {
    private static final int RETRY_MS = 20;
    private static final int MAX_RETRY_MS = 200;
    /** A former leader gets this long to respond, which it does after a planned transfer. */
    private static final long RESPONSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RoutedApi api;
    private final Caller caller;
    private final Request<T> request;
    private final Target target;
    private final ResponseRoom room;
    private final long deadline;
    private final CompletableFuture<Response<T>> result = new CompletableFuture<>();
    private int failures;
    private long firstFailureNanos;

    RoutedCall(RoutedApi api, Caller caller, Request<T> request, ResponseRoom room) {
        this.api = api;
        this.caller = caller;
        this.request = request;
        this.target = Target.of(request);
        this.room = room;
        this.deadline =
                System.nanoTime() + request.timeout().toNanos() + TimeUnit.MILLISECONDS.toNanos(target.waitMs());
    }

    CompletableFuture<Response<T>> start() {
        attempt(Replica.UNKNOWN_NODE, false);
        return result;
    }

    /**
     * @param hinted the leader that the last attempt was told of, if any
     * @param unknown whether an earlier attempt may have taken effect
     */
    private void attempt(int hinted, boolean unknown) {
        if (request.api() == ApiKey.PRODUCE && (api.pauses().isResuming() || !caller.isOpen())) {
            postponeSend(ProcessPauses.refusal(), unknown);
            return;
        }
        if (isUnavailable()) {
            Failure failure = Failures.unavailable(target.group()).toBuilder()
                    .setOutcomeUnknown(unknown)
                    .build();
            caller.later(0, () -> result.completeExceptionally(new CallFailedException(failure)));
            return;
        }
        int leader = leader();
        int node = hinted != Replica.UNKNOWN_NODE ? hinted : nextNode(leader);
        new Attempt(node, leader, unknown, api.send(node, caller, request, target, room)).watch();
    }

    /** Tries again if the client still waits. This does not use up the time for an election. */
    private void postponeSend(Failure why, boolean unknown) {
        if (caller.isOpen() && !request.retryFor().isZero() && deadline - System.nanoTime() > 0) {
            caller.later(RETRY_MS, () -> attempt(Replica.UNKNOWN_NODE, unknown));
        } else {
            fail(why, unknown);
        }
    }

    private final class Attempt extends Sweep.Member {
        private final int node;
        private final int leaderAtStart;
        private final boolean unknownBefore;
        private final CompletableFuture<Response<T>> sent;
        private final Sweep sweep = api.sweep(caller, target);
        private final long startNanos = System.nanoTime();

        Attempt(int node, int leaderAtStart, boolean unknownBefore, CompletableFuture<Response<T>> sent) {
            this.node = node;
            this.leaderAtStart = leaderAtStart;
            this.unknownBefore = unknownBefore;
            this.sent = sent;
        }

        void watch() {
            if (!sent.isDone()) {
                sweep.add(this);
            }
            var unused = sent.thenApply(room::arrived)
                    .whenComplete((response, thrown) -> caller.later(0, () -> {
                        sweep.remove(this);
                        if (thrown == null) {
                            result.complete(response);
                        } else {
                            failed(node, failureOf(thrown), unknownBefore);
                        }
                    }));
        }

        @Override
        void check() {
            long now = System.nanoTime();
            if (now - startNanos < RESPONSE_NANOS) {
                return;
            }
            if (now - deadline > 0) {
                giveUp(
                        ErrorCode.TIMED_OUT,
                        request.api() + " did not complete within "
                                + request.timeout().toMillis() + " ms");
            } else if (node != api.nodeId()) {
                checkLeader();
            }
        }

        /**
         * A frozen or cut-off node neither responds nor closes its connections. An attempt therefore ends when another node takes over,
         * or when a follower that a retry has asked turns out to be unreachable.
         */
        private void checkLeader() {
            int leader = leader();
            if (leader != node && leader != leaderAtStart && leader != Replica.UNKNOWN_NODE) {
                giveUp(
                        ErrorCode.NOT_LEADER,
                        "node " + node + " had not responded when node " + leader + " became leader");
            } else if (leader != node && leader != Replica.UNKNOWN_NODE && api.isOutOfReach(node)) {
                giveUp(
                        ErrorCode.NOT_LEADER,
                        "node " + node + " cannot be reached, and node " + leader + " is the leader");
            } else if (isUnavailable()) {
                giveUp(
                        ErrorCode.NOT_LEADER,
                        Failures.unavailable(target.group()).getMessage());
            }
        }

        private void giveUp(ErrorCode code, String why) {
            sent.completeExceptionally(new CallFailedException(Failures.notLeader(code, why, null, true)));
        }
    }

    /** Waiting requests would fill the request memory and their connection's window. A long poll takes its place there anyway. */
    private boolean isUnavailable() {
        return target.isPartition() && target.waitMs() == 0 && api.isUnavailable(target.group());
    }

    private void failed(int node, Failure failure, boolean unknownBefore) {
        boolean unknown = unknownBefore || failure.getOutcomeUnknown();
        if (ForwardExpiry.isRefusal(failure)) {
            postponeSend(failure, unknown);
            return;
        }
        int hinted = failure.hasLeader() && failure.getLeader().getNodeId() != node && target.isPartition()
                ? failure.getLeader().getNodeId()
                : Replica.UNKNOWN_NODE;
        int delayMs =
                hinted != Replica.UNKNOWN_NODE && failures == 0 ? 0 : Math.min(MAX_RETRY_MS, RETRY_MS * (failures + 1));
        long now = System.nanoTime();
        if (failures++ == 0) {
            firstFailureNanos = now;
        }
        boolean timeLeft = deadline - now > TimeUnit.MILLISECONDS.toNanos(delayMs)
                && now - firstFailureNanos < request.retryFor().toNanos();
        if (timeLeft
                && caller.isOpen()
                && isTransient(failure)
                && (request.api().isRepeatable(request.header()) || !unknown)
                && request.retryIf()
                        .test(failure.toBuilder().setOutcomeUnknown(unknown).build())) {
            caller.later(delayMs, () -> attempt(hinted, unknown));
            return;
        }

        fail(failure, unknown);
    }

    private void fail(Failure failure, boolean unknown) {
        result.completeExceptionally(new CallFailedException(
                failure.toBuilder().setOutcomeUnknown(unknown).build()));
    }

    private boolean isTransient(Failure failure) {
        return switch (ErrorCode.of(failure.getCode())) {
            case NOT_LEADER, NOT_META_LEADER, NOT_READY, TIMED_OUT -> true;
            // The node that was asked may not have heard of a new topic or partition yet.
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> partition() != null;
            default -> false;
        };
    }

    private int leader() {
        return target.isPartition() ? api.leaderOf(target.topicUid(), target.partition()) : api.nodeId();
    }

    /** The known leader; on every other retry one of the replicas, which learn of a new leader before the metadata does. */
    private int nextNode(int leader) {
        if (leader != Replica.UNKNOWN_NODE && failures % 2 == 0) {
            return leader;
        }
        Partition partition = partition();
        if (partition == null || partition.replicas().isEmpty() || partition.isOffline()) {
            return api.nodeId();
        }
        List<Replica> replicas = partition.replicas();
        // This node's replica does not hear of a leader behind a broken link.
        if (replicas.stream().anyMatch(replica -> replica.node() == api.nodeId())
                && replicas.stream().noneMatch(replica -> api.isBehindBrokenLink(replica.node()))) {
            return api.nodeId();
        }
        int next = replicas.get(failures / 2 % replicas.size()).node();
        return leader != Replica.UNKNOWN_NODE && api.isOutOfReach(next) ? leader : next;
    }

    private @Nullable Partition partition() {
        return target.isPartition() ? api.image().partition(target.group()).orElse(null) : null;
    }

    private static Failure failureOf(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof CallFailedException failed) {
            return failed.failure();
        }
        return cause instanceof PeerFailureException failed
                ? failed.failure()
                : Failures.notLeader(ErrorCode.INTERNAL, String.valueOf(cause), null, true);
    }
}
