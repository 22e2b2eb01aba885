package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.routing.TopicRoute;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a partition's sender sees of the network: its leader of the moment. Thread-safe. */
final class PartitionLink {
    private final Routes routes;
    private final Connections connections;
    private final @Nullable TransactionTerms terms;
    private final String topic;
    private final int partition;
    private final boolean autoCreate;
    /** Set once the cluster has said that there is no such topic. */
    private volatile @Nullable RequestException gone;

    /** @param terms of half messages; null if what is sent is visible at once */
    PartitionLink(
            Routes routes,
            Connections connections,
            @Nullable TransactionTerms terms,
            String topic,
            int partition,
            boolean autoCreate) {
        this.autoCreate = autoCreate;
        this.routes = routes;
        this.connections = connections;
        this.terms = terms;
        this.topic = topic;
        this.partition = partition;
    }

    boolean sendsHalfMessages() {
        return terms != null;
    }

    String topic() {
        return topic;
    }

    int partition() {
        return partition;
    }

    /** A leader, and the topic's uid that goes with it. */
    record Target(int nodeId, Endpoint leader, long topicUid) {}

    /** Where to send now; null if no leader is known, and then the route is being refreshed. */
    @Nullable
    Target target() {
        TopicRoute route = routes.cached(topic);
        Endpoint leader = route == null ? null : routes.leader(route, partition);
        if (route == null || leader == null) {
            seek(route);
            return null;
        }
        return new Target(route.leader(partition), leader, route.uid());
    }

    /** Whether the topic was recreated with too few partitions to have this one. */
    boolean isBeyondTopic() {
        TopicRoute route = routes.peek(topic);
        return route != null && partition >= route.partitions().size();
    }

    /** Why there was no {@link #target}. A topic that was deleted may be made anew, so that is no reason to give up before the time. */
    RequestException whyNone() {
        if (isBeyondTopic()) {
            return RequestException.local(
                    FailureCode.UNKNOWN_PARTITION,
                    "topic " + topic + " was recreated without partition " + partition + "; send the message again");
        }
        RequestException deleted = gone;
        return deleted != null && routes.cached(topic) == null
                ? deleted
                : RequestException.noLeader(this + " currently has no leader");
    }

    private void seek(@Nullable TopicRoute route) {
        if (route == null) {
            Completion.then(
                    routes.lookUp(topic, autoCreate), // the route is found in the cache
                    found -> gone = null,
                    failure -> gone = failure.code() == FailureCode.UNKNOWN_TOPIC ? failure : null);
        } else {
            routes.refresh();
        }
    }

    CompletableFuture<Reply<ProduceResponse>> send(Target target, Batch batch, Duration timeout) {
        ProduceRequest.Builder request = ProduceRequest.newBuilder()
                .setTopicUid(target.topicUid())
                .setPartition(partition)
                .addAllDelaysMs(batch.delaysMs())
                .setReportUndecided(true);
        if (terms != null) {
            request.setTransaction(terms);
        }
        String timerKey = batch.sends().get(0).timerKey();
        if (timerKey != null) {
            request.setTimerKey(timerKey);
        }
        return connections.send(
                target.nodeId(), target.leader(), ApiKey.PRODUCE, request.build(), batch.share(), timeout);
    }

    /** What a leader's failure means for the send. */
    RequestException weighed(RequestException failure) {
        return routes.weighed(failure);
    }

    /** See {@link Routes#paced}. */
    Duration paced(Duration backoff) {
        return routes.paced(backoff);
    }

    /** Learns from a failure: whether another leader is known by now. */
    boolean heal(Target target, RequestException failure) {
        return routes.heal(topic, partition, target.leader(), failure);
    }

    @Override
    public String toString() {
        return topic + '-' + partition;
    }
}
