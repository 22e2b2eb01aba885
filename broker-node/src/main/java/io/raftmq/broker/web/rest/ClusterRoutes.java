package io.raftmq.broker.web.rest;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.client.AuditPage;
import io.raftmq.client.ClientConnection;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.ClusterSettings;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.cli.CliModels;
import io.raftmq.client.cli.support.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The cluster, its nodes and its clients. */
final class ClusterRoutes {

    private ClusterRoutes() {}

    static void addTo(Operations api, Supplier<CompletableFuture<ClusterStats>> stats) {
        api.observe("describeCluster", "/cluster", "Shows the nodes, their state and version, and the metadata leader")
                .returns("Cluster", in -> describe(in, FigureRoutes.snapshot(stats)));
        api.change("alterCluster", "PATCH", "/cluster", "Changes cluster-wide settings, and returns all of them")
                .with("featureLevel:int", "Raises the feature level; it cannot be lowered")
                .with("autoCreateTopics:bool", "Whether topics are created on first use")
                .with("defaultPartitions:int", "The partition count of auto-created topics")
                .returns(
                        "featureLevel:int autoCreateTopics:bool defaultPartitions:int",
                        in -> CliModels.clusterSettings(in.admin()
                                .alterCluster(new ClusterSettings(
                                        in.integer("featureLevel", 1, Integer.MAX_VALUE),
                                        in.flagIfGiven("autoCreateTopics"),
                                        in.integer("defaultPartitions", 1, 10_000)))));
        api.observe("listAuditLog", "/cluster/audit-log", "Lists administrative changes, newest first")
                .returnsPage("AuditEntry", ClusterRoutes::auditLog);
        api.observe("listClients", "/clients", "Lists the connected clients")
                .with("node:int", "Only this node")
                .returnsPage("Client", in -> clients(in, FigureRoutes.snapshot(stats)));
        addNodes(api);
    }

    private static void addNodes(Operations api) {
        api.change("drainNode", "POST", "/nodes/{node}/drain", "Starts moving all partitions off a node")
                .returns(
                        "node:int partitionsLeft:int",
                        in -> Json.map(
                                "node", in.node(), "partitionsLeft", in.admin().drainNode(in.node())));
        api.change("undrainNode", "DELETE", "/nodes/{node}/drain", "Cancels a drain")
                .returns("node:int", in -> {
                    in.admin().undrainNode(in.node());
                    return Json.map("node", in.node());
                });
        api.change("removeNode", "DELETE", "/nodes/{node}", "Removes a drained node")
                .returns("removed:int", in -> {
                    in.admin().removeNode(in.node());
                    return Json.map("removed", in.node());
                });
        api.change("startScrub", "POST", "/nodes/{node}/scrub", "Starts verifying and repairing a node's files")
                .with("rate:size", "Bytes read per second; default: the node's scrub.rate")
                .with("acceptLoss:bool", "Give up corrupt entries that no replica has; their messages are lost")
                .status(202)
                .returns(
                        "Scrub",
                        in -> scrub(
                                in.flag("acceptLoss")
                                        ? in.admin().startScrubAcceptingLoss(in.node(), in.byteRate("rate"))
                                        : in.admin().startScrub(in.node(), in.byteRate("rate"))));
        api.observe("getScrub", "/nodes/{node}/scrub", "Shows the last scrub that was requested of a node")
                .returns(
                        "Scrub",
                        in -> scrub(in.admin()
                                .scrubStatus(in.node())
                                .orElseThrow(() -> HttpError.notFound(
                                        "no scrub was requested of node " + in.node() + " since it started"))));
    }

    /** Versions come from the nodes' reports: this node would answer every PING of the in-process client itself. */
    private static Object describe(Input in, ClusterStats stats) {
        ClusterDescription cluster = in.admin().describeCluster();
        Map<Integer, String> versions = stats.nodes().stream()
                .filter(node -> !node.isMissing())
                .collect(Collectors.toMap(NodeStats::id, node -> node.report().getVersion()));
        List<Integer> missing = cluster.nodes().stream()
                .map(ClusterDescription.Node::id)
                .filter(id -> !versions.containsKey(id))
                .toList();
        return Output.plus(CliModels.cluster(cluster, versions), "missingNodes", missing);
    }

    private static Object auditLog(Input in) {
        Instant before = Page.after(in, parts -> Instant.parse(parts.get(0))).orElse(null);
        AuditPage page = in.admin().auditLog(Page.limit(in), before);
        String last = page.more() && !page.entries().isEmpty()
                ? Page.key(page.entries().get(page.entries().size() - 1).time())
                : null;
        return Page.json(CliModels.auditLog(page), last, page.missingNodes());
    }

    private static Object clients(Input in, ClusterStats stats) {
        Integer only = in.integer("node", 0, Integer.MAX_VALUE);
        List<ClientConnection> found = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        if (only != null) {
            found.addAll(in.admin().listClients(only));
        } else {
            for (NodeStats node : stats.nodes()) {
                // Calling a node that is down would take the whole timeout.
                if (node.isMissing() || !addClients(in, node.id(), found)) {
                    missing.add(node.id());
                }
            }
        }
        return Page.of(
                in,
                found,
                each -> Page.key(each.nodeId(), each.protocol(), each.address(), each.clientId()),
                CliModels::client,
                missing);
    }

    /** Returns whether the node responded. */
    private static boolean addClients(Input in, int node, List<ClientConnection> found) {
        try {
            found.addAll(in.admin().listClients(node));
            return true;
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.FORBIDDEN || e.code() == FailureCode.UNAUTHENTICATED) {
                throw e;
            }
            return false;
        }
    }

    private static Object scrub(ScrubStatus status) {
        return Output.plus(CliModels.scrub(status), "finished", status.finished());
    }
}
