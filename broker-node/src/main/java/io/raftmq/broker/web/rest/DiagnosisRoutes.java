package io.raftmq.broker.web.rest;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.doctor.Checks;
import io.raftmq.client.doctor.NodeFacts;
import io.raftmq.client.ops.json.ClusterJson;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.meta.model.RouteAnswers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The checks of {@code raftmq doctor}, on this node's view of the cluster. */
final class DiagnosisRoutes {
    private DiagnosisRoutes() {}

    static void addTo(Operations api, Supplier<CompletableFuture<ClusterStats>> stats) {
        api.observe(
                        "diagnoseCluster",
                        "/cluster/diagnosis",
                        "Checks the cluster and its hosts, and says what to do about each problem")
                .returns(
                        ClusterJson.DIAGNOSIS,
                        in -> diagnose(
                                FigureRoutes.snapshot(stats),
                                in.admin().describeCluster().metaLeader()));
    }

    private static Diagnosis diagnose(ClusterStats stats, int metaLeader) {
        MetadataResponse metadata = RouteAnswers.metadata(
                stats.image(), List.of(), topic -> true, ErrorCode.UNKNOWN_TOPIC, metaLeader, group -> null);
        return Checks.run(
                metadata,
                stats.nodes().stream().collect(Collectors.toMap(NodeStats::id, DiagnosisRoutes::facts)),
                stats.timeMs());
    }

    private static NodeFacts facts(NodeStats node) {
        if (!node.isMissing()) {
            return NodeFacts.of(node.report());
        }
        return new NodeFacts(
                node.runsOlderRelease() ? NodeFacts.Status.OLDER_RELEASE : NodeFacts.Status.UNREACHABLE,
                null,
                node.missingBecause());
    }
}
