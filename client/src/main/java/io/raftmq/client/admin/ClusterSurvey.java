package io.raftmq.client.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.doctor.Checks;
import io.raftmq.client.doctor.NodeFacts;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.NodeStatsRequest;
import io.raftmq.client.wire.proto.NodeStatsResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One round of asking every node directly for its metadata and its report, so that no quorum is needed. Not thread-safe. */
final class ClusterSurvey {
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DOWN_STANDBY_TIMEOUT = Duration.ofSeconds(2);

    private final ClusterCalls cluster;
    private final Duration timeout;
    private final Map<Integer, NodeFacts> facts = new TreeMap<>();
    private final Map<Integer, MetadataResponse> views = new TreeMap<>();
    private final boolean asksDownStandbys;
    private MetadataResponse best;
    private @Nullable Outcome<NodeStatsResponse> refusal;

    /** A node's reply, or why there is none. */
    record Outcome<T>(@Nullable Reply<T> reply, FailureCode code, String failure) {}

    private record Asked(
            CompletableFuture<Outcome<MetadataResponse>> view, CompletableFuture<Outcome<NodeStatsResponse>> stats) {}

    /** @param first any node's metadata, which may be stale */
    ClusterSurvey(ClusterCalls cluster, MetadataResponse first, Duration patience, boolean asksDownStandbys) {
        this.asksDownStandbys = asksDownStandbys;
        this.cluster = cluster;
        this.timeout = patience.compareTo(MAX_TIMEOUT) < 0 ? patience : MAX_TIMEOUT;
        best = first;
        askNewNodes();
        askNewNodes(); // the newest view may list more
    }

    private void askNewNodes() {
        Map<Integer, Asked> pending = new TreeMap<>();
        for (NodeInfo node : best.getNodesList()) {
            if (node.getPort() > 0 && !facts.containsKey(node.getId()) && (asksDownStandbys || !isDownStandby(node))) {
                pending.put(
                        node.getId(),
                        new Asked(
                                ask(node, ApiKey.METADATA, MetadataRequest.getDefaultInstance()),
                                ask(node, ApiKey.NODE_STATS, NodeStatsRequest.getDefaultInstance())));
            }
        }
        pending.forEach((id, asked) -> {
            Reply<MetadataResponse> view = Blocking.await(asked.view()).reply();
            if (view != null) {
                views.put(id, view.header());
            }
            Outcome<NodeStatsResponse> stats = Blocking.await(asked.stats());
            facts.put(id, factsOf(id, stats, view != null));
            if (view != null && stats.reply() == null) {
                refusal = stats;
            }
        });
        best = views.values().stream()
                .max(Comparator.comparingLong(MetadataResponse::getMetadataIndex)
                        .thenComparing(view -> view.getMetaLeader() >= 0))
                .orElse(best);
    }

    private static NodeFacts factsOf(int id, Outcome<NodeStatsResponse> stats, boolean responds) {
        Reply<NodeStatsResponse> reply = stats.reply();
        if (reply == null) {
            NodeFacts.Status status = stats.code() == FailureCode.UNKNOWN_API
                    ? NodeFacts.Status.OLDER_RELEASE
                    : responds ? NodeFacts.Status.REFUSED : NodeFacts.Status.UNREACHABLE;
            return new NodeFacts(status, null, stats.failure());
        }
        try {
            NodeReport report = NodeReport.parseFrom(reply.payload());
            return report.getNodeId() == id
                    ? NodeFacts.of(report)
                    : new NodeFacts(
                            NodeFacts.Status.UNREACHABLE,
                            null,
                            "node " + report.getNodeId() + " responded at its address");
        } catch (InvalidProtocolBufferException e) {
            return new NodeFacts(NodeFacts.Status.REFUSED, null, "its report is malformed");
        }
    }

    /** Never fails. */
    <Q extends Message, T extends Message> CompletableFuture<Outcome<T>> ask(
            NodeInfo node, ApiKey<Q, T> api, Q request) {
        return cluster.exchange(
                        node.getId(),
                        new Endpoint(node.getHost(), node.getPort()),
                        api,
                        request,
                        isDownStandby(node) ? DOWN_STANDBY_TIMEOUT : timeout)
                .thenApply(reply -> new Outcome<>(reply, FailureCode.INTERNAL, ""))
                .exceptionally(thrown -> {
                    RequestException failure = RequestException.of(thrown);
                    return new Outcome<T>(null, failure.code(), String.valueOf(failure.getMessage()));
                });
    }

    private boolean isDownStandby(NodeInfo node) {
        return best.getMetaLeader() >= 0 && !node.getAlive() && node.getStandby();
    }

    /** @throws RaftMqException if every node that responded refused its report */
    void requirePermitted() {
        if (refusal != null && facts.values().stream().allMatch(node -> node.report() == null)) {
            throw new RaftMqException(refusal.code(), false, false, refusal.failure());
        }
    }

    /** The newest view. */
    MetadataResponse metadata() {
        return best;
    }

    Map<Integer, MetadataResponse> views() {
        return views;
    }

    Map<Integer, NodeFacts> facts() {
        return facts;
    }

    Diagnosis diagnose() {
        return Checks.run(best, facts, System.currentTimeMillis());
    }
}
