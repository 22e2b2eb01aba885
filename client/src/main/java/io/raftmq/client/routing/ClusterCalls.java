package io.raftmq.client.routing;

import com.google.protobuf.Message;
import io.raftmq.client.FailureCode;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode.Retry;
import io.raftmq.client.wire.proto.LeaderHint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Requests that any node takes (it forwards them to the metadata group's leader where need be), retried on other nodes.
 * Only for requests that may be done twice. Thread-safe; never blocks.
 */
public final class ClusterCalls {
    private final Routes routes;
    private final Connections connections;
    private final ClientThreads threads;

    public ClusterCalls(Routes routes, Connections connections, ClientThreads threads) {
        this.routes = routes;
        this.connections = connections;
        this.threads = threads;
    }

    /**
     * Asks until it is answered.
     *
     * @param patience from the first attempt to giving up
     * @return completes on an event loop or the timer, with the answer or a {@link RequestException}
     */
    public <Q extends Message, T extends Message> CompletableFuture<T> call(
            ApiKey<Q, T> api, Q header, Duration patience) {
        return call(api, header, patience, answer -> null);
    }

    /**
     * The same, where an answer may say in its own way that the node cannot tell.
     *
     * @param lacking what is wrong with an answer, which is then treated like a failure; null if nothing is
     */
    public <Q extends Message, T extends Message> CompletableFuture<T> call(
            ApiKey<Q, T> api, Q header, Duration patience, Function<T, @Nullable RequestException> lacking) {
        Attempts<Q, T> attempts = new Attempts<>(api, header, patience, lacking);
        attempts.ask(routes.nodes().any());
        return attempts.result;
    }

    /** Sends a request to one node, without retries. */
    public <Q extends Message, T extends Message> CompletableFuture<T> callNode(
            int nodeId, Endpoint address, ApiKey<Q, T> api, Q header, Duration timeout) {
        return connections.send(nodeId, address, api, header, null, timeout).thenApply(Reply::header);
    }

    /** As {@link #callNode}, with the response's payload. */
    public <Q extends Message, T extends Message> CompletableFuture<Reply<T>> exchange(
            int nodeId, Endpoint address, ApiKey<Q, T> api, Q header, Duration timeout) {
        return connections.send(nodeId, address, api, header, null, timeout);
    }

    private final class Attempts<Q extends Message, T extends Message> {
        private final ApiKey<Q, T> api;
        private final Q header;
        private final Duration patience;
        private final Function<T, @Nullable RequestException> lacking;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final Backoff backoff = new Backoff(ThreadLocalRandom.current());
        private final long startNanos = System.nanoTime();
        /** Some attempt may have had its effect. */
        private boolean perhapsDone;

        Attempts(ApiKey<Q, T> api, Q header, Duration patience, Function<T, @Nullable RequestException> lacking) {
            this.api = api;
            this.header = header;
            this.patience = patience;
            this.lacking = lacking;
        }

        void ask(Endpoint node) {
            Completion.then(
                    connections.send(node, api, header),
                    reply -> {
                        routes.nodes().served(node);
                        answered(node, reply.header());
                    },
                    failure -> failed(node, failure));
        }

        private void answered(Endpoint node, T answer) {
            RequestException lack = lacking.apply(answer);
            if (lack == null) {
                result.complete(answer);
            } else {
                failed(node, lack);
            }
        }

        private void failed(Endpoint asked, RequestException told) {
            RequestException failure = routes.nodes().weighed(asked, told);
            perhapsDone |= failure.outcomeUnknown();
            LeaderHint hint = failure.leader();
            Endpoint hinted = hint == null || hint.getHost().isEmpty() || hint.getPort() <= 0
                    ? null
                    : new Endpoint(hint.getHost(), hint.getPort());
            if (hinted == null && failure.code() != FailureCode.CLOSED) {
                routes.nodes().skip(asked);
            }
            Duration pause = backoff.next(failure, hinted != null);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            if (isFinal(failure) || elapsed.plus(pause).compareTo(patience) > 0) {
                result.completeExceptionally(perhapsDone ? failure.perhapsDone() : failure);
                return;
            }
            Endpoint next = hinted != null ? hinted : routes.nodes().any();
            if (pause.isZero()) {
                ask(next);
            } else if (threads.afterOrAtClose(pause, () -> ask(next)) == null) {
                result.completeExceptionally(RequestException.local(FailureCode.CLOSED, "the client is closed"));
            }
        }
    }

    /** The metadata leader's word on what exists is the last one, where a route may only be out of date. */
    private static boolean isFinal(RequestException failure) {
        return failure.retry() == Retry.NEVER
                || failure.code() == FailureCode.UNKNOWN_TOPIC
                || failure.code() == FailureCode.UNKNOWN_PARTITION;
    }
}
