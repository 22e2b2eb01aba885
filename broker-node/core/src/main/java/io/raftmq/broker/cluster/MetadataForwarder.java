package io.raftmq.broker.cluster;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.config.NodeEndpoint;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.ForwardRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.RouteAnswers;
import io.raftmq.meta.runtime.MetadataService;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings requests to the metadata group's leader, from whichever node they arrived at: this node itself, or another over
 * its link. Who gets no answer asks again, clients and nodes alike, so everything that is asked here may be done twice: while
 * nobody leads it tries again, and a node that is frozen, answers nothing and says nothing, is left as soon as this one hears
 * of another leader. Thread-safe.
 */
public final class MetadataForwarder {
    private static final int RETRY_MS = 50;

    private final MetadataService meta;
    private final PeerLinks links;
    private final List<NodeEndpoint> initialNodes;
    private final Duration timeout;
    private final ScheduledExecutorService timer;
    private final BooleanSupplier cutOff;
    private volatile Optional<NodeInfo> reportedLeader = Optional.empty();

    /**
     * @param timeout the longest a request waits
     * @param timer runs the next try
     * @param cutOff whether this node is sending its clients to other nodes
     */
    public MetadataForwarder(
            MetadataService meta,
            PeerLinks links,
            List<NodeEndpoint> initialNodes,
            Duration timeout,
            ScheduledExecutorService timer,
            BooleanSupplier cutOff) {
        this.meta = meta;
        this.links = links;
        this.initialNodes = List.copyOf(initialNodes);
        this.timeout = timeout;
        this.timer = timer;
        this.cutOff = cutOff;
    }

    /**
     * Asks the metadata group. The future may complete on an event loop or on the metadata loop: continue elsewhere with
     * anything long.
     */
    public <Q extends Message, T extends Message> CompletableFuture<T> call(ApiKey<Q, T> api, Q request) {
        return call(api, request, timeout);
    }

    /** As {@link #call(ApiKey, Message)}, with another bound of the wait. */
    public <Q extends Message, T extends Message> CompletableFuture<T> call(
            ApiKey<Q, T> api, Q request, Duration atMost) {
        return call(api, request, atMost, () -> false);
    }

    /** As {@link #call(ApiKey, Message)}, but fails while this node is cut off, so that the client asks another without delay. */
    public <Q extends Message, T extends Message> CompletableFuture<T> callForClient(ApiKey<Q, T> api, Q request) {
        return cutOff.getAsBoolean()
                ? CompletableFuture.failedFuture(new MetaException(
                        ErrorCode.NOT_META_LEADER,
                        "the node does not reach a majority of the cluster or its metadata leader"))
                : call(api, request, timeout, cutOff);
    }

    private <Q extends Message, T extends Message> CompletableFuture<T> call(
            ApiKey<Q, T> api, Q request, Duration atMost, BooleanSupplier hopeless) {
        Question<Q, T> question =
                new Question<>(api, request, System.nanoTime() + atMost.toNanos(), hopeless, new CompletableFuture<>());
        attempt(question, null);
        return question.result;
    }

    /** Asks the metadata group's replica on this node alone: what another node forwarded is not forwarded again. */
    @SuppressWarnings("unchecked") // the rule for an API responds with its response type
    public <Q extends Message, T extends Message> CompletableFuture<T> callHere(ApiKey<Q, T> api, Q request) {
        return (CompletableFuture<T>) meta.submit(api, request);
    }

    /** The wire's failure for what a call failed with. */
    public Failure failure(Throwable thrown) {
        return MetaFailures.of(thrown, meta.image());
    }

    /** Names the leader for as long as this node's own replica knows none. See {@link ReturnCheck}. */
    void useWhileLeaderless(Optional<NodeInfo> leader) {
        reportedLeader = leader;
    }

    /** A request on its way to whoever leads. */
    private record Question<Q extends Message, T extends Message>(
            ApiKey<Q, T> api, Q request, long deadline, BooleanSupplier hopeless, CompletableFuture<T> result) {
        Duration timeLeft() {
            return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
        }
    }

    /** @param inDoubt the failure of an earlier attempt that may have taken effect, which a later "no leader" must not hide */
    private <Q extends Message, T extends Message> void attempt(Question<Q, T> question, @Nullable Throwable inDoubt) {
        once(question).whenComplete((answer, thrown) -> {
            if (thrown == null) {
                question.result.complete(answer);
                return;
            }
            if (!MetaFailures.isWorthAnotherTry(thrown, meta.image())) {
                question.result.completeExceptionally(thrown);
                return;
            }
            Throwable doubt = failure(thrown).getOutcomeUnknown() ? thrown : inDoubt;
            if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MS) < question.deadline
                    && !question.hopeless.getAsBoolean()
                    && !timer.isShutdown()) {
                timer.schedule(() -> attempt(question, doubt), RETRY_MS, TimeUnit.MILLISECONDS);
            } else {
                question.result.completeExceptionally(doubt == null ? thrown : doubt);
            }
        });
    }

    private <Q extends Message, T extends Message> CompletableFuture<T> once(Question<Q, T> question) {
        if (meta.isLeader()) {
            return callHere(question.api, question.request);
        }
        int leader = meta.leaderNode();
        Optional<Endpoint> endpoint = endpoint(leader);
        NodeInfo reported = reportedLeader.orElse(null);
        if (endpoint.isEmpty() && reported != null) {
            leader = reported.getId();
            endpoint = Optional.of(new Endpoint(reported.getHost(), reported.getPort()));
        }
        if (endpoint.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new MetaException(ErrorCode.NOT_META_LEADER, "the metadata group has no known leader"));
        }
        return question.api.isAudited()
                ? sendExpiring(leader, endpoint.get(), question)
                : send(leader, endpoint.get(), question);
    }

    private <Q extends Message, T extends Message> CompletableFuture<T> send(
            int leader, Endpoint to, Question<Q, T> question) {
        CompletableFuture<T> answer =
                links.call(to.host(), to.port(), question.api, question.request, question.timeLeft());
        giveUpOnceDeposed(leader, answer);
        return answer;
    }

    /** A change that was held up in transit would undo later ones. A leader of release 0.4.0 or earlier takes only a plain request. */
    private <Q extends Message, T extends Message> CompletableFuture<T> sendExpiring(
            int leader, Endpoint to, Question<Q, T> question) {
        ForwardRequest.Builder header =
                ForwardRequest.newBuilder().setApi(question.api.id()).setHeader(question.request.toByteString());
        CompletableFuture<Response<T>> answer =
                links.forwardExpiring(to, 0, question.api, header, ByteBuffer.allocate(0), question.timeLeft());
        giveUpOnceDeposed(leader, answer);
        return answer.thenApply(Response::header)
                .exceptionallyCompose(thrown -> PeerFailureException.of(thrown).code() == ErrorCode.UNKNOWN_API
                        ? send(leader, to, question)
                        : CompletableFuture.failedFuture(thrown));
    }

    private void giveUpOnceDeposed(int asked, CompletableFuture<?> answer) {
        if (answer.isDone() || timer.isShutdown()) {
            return;
        }
        int leader = meta.leaderNode();
        if (leader != asked && leader != RouteAnswers.NO_NODE) {
            answer.completeExceptionally(MetaException.notLeader(
                    "node " + asked + " had not responded when node " + leader + " became leader",
                    true,
                    Optional.empty()));
        } else {
            timer.schedule(() -> giveUpOnceDeposed(asked, answer), RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private Optional<Endpoint> endpoint(int id) {
        return meta.image()
                .node(id)
                .map(Node::client)
                .filter(known -> known.port() > 0)
                .or(() -> initial(id));
    }

    private Optional<Endpoint> initial(int id) {
        return initialNodes.stream()
                .filter(node -> node.id() == id)
                .map(node -> new Endpoint(node.host(), node.clientPort()))
                .findFirst();
    }
}
