package io.raftmq.broker.web.rest;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.web.ClusterFacts;
import io.raftmq.client.ops.json.ClusterJson;
import io.raftmq.client.ops.json.NodeJson;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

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
                        in -> ClusterFacts.diagnose(
                                FigureRoutes.snapshot(stats),
                                in.admin().describeCluster().metaLeader()));
        api.observe("checkStop", "/nodes/{node}/stop-check", "Checks whether every quorum survives if a node stops now")
                .returns(
                        NodeJson.STOP_CHECK,
                        in -> ClusterFacts.checkStop(
                                FigureRoutes.snapshot(stats),
                                in.admin().describeCluster().metaLeader(),
                                in.node()));
    }
}
