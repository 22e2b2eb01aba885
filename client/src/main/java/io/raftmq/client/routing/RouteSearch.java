package io.raftmq.client.routing;

import io.netty.util.Timeout;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ErrorCode.Retry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Looks for the first route of a topic, asking node after node. Thread-safe. */
public final class RouteSearch {
    private final Routes routes;
    private final ClientThreads threads;

    public RouteSearch(Routes routes, ClientThreads threads) {
        this.routes = routes;
        this.threads = threads;
    }

    /**
     * Waits for the route.
     *
     * @throws RaftMqException UNKNOWN_TOPIC; what kept it from being found until patience was at its end
     */
    public TopicRoute await(String topic, boolean create, Duration patience) {
        return Blocking.await(find(topic, create, patience));
    }

    /**
     * The route, from the cache if it is there.
     *
     * @param create whether the cluster may create the topic
     * @param patience after it, the search is over, whatever a node may still answer
     * @return completes on one of the client's threads, with the route or a {@link RequestException}
     */
    public CompletableFuture<TopicRoute> find(String topic, boolean create, Duration patience) {
        TopicRoute known = routes.cached(topic);
        return known != null ? CompletableFuture.completedFuture(known) : fetch(topic, create, patience);
    }

    /** The same, never from the cache. */
    public CompletableFuture<TopicRoute> fetch(String topic, boolean create, Duration patience) {
        CompletableFuture<TopicRoute> result = new CompletableFuture<>();
        Timeout end = threads.after(patience, () -> result.completeExceptionally(slow(topic, patience)));
        if (end == null) {
            return CompletableFuture.failedFuture(closed());
        }
        attempt(
                topic,
                create,
                System.nanoTime() + patience.toNanos(),
                new Backoff(ThreadLocalRandom.current()),
                result);
        return result.whenComplete((route, failure) -> end.cancel());
    }

    private static RequestException slow(String topic, Duration patience) {
        return RequestException.timedOut(
                "no node returned the route of topic " + topic + " within " + patience
                        + "; retry, or raise the timeout",
                false);
    }

    private static RequestException closed() {
        return RequestException.local(FailureCode.CLOSED, "the client is closed");
    }

    private void attempt(
            String topic, boolean create, long deadlineNanos, Backoff backoff, CompletableFuture<TopicRoute> result) {
        Completion.then(routes.lookUp(topic, create), result::complete, failure -> {
            Duration pause = backoff.next(failure, false);
            boolean never = failure.retry() == Retry.NEVER || failure.code() == FailureCode.UNKNOWN_TOPIC;
            if (never || System.nanoTime() + pause.toNanos() > deadlineNanos) {
                result.completeExceptionally(failure);
            } else if (threads.afterOrAtClose(pause, () -> attempt(topic, create, deadlineNanos, backoff, result))
                    == null) {
                result.completeExceptionally(closed());
            }
        });
    }
}
