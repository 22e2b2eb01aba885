package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.INT;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.client.AuditPage;
import io.raftmq.client.ClientConnection;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.ClusterSettings;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.ops.NodeOps;
import io.raftmq.client.ops.json.ClusterJson;
import io.raftmq.client.ops.json.NodeJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.ops.json.Shape;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The cluster, its nodes and its clients. */
final class ClusterRoutes {

    private static final Shape<ClusterJson.Cluster> CLUSTER =
            ClusterJson.CLUSTER.named("Cluster").with("missingNodes", INT.list(), ClusterRoutes::missingNodes);

    private static final Shape<ScrubStatus> SCRUB =
            NodeJson.SCRUB.named("Scrub").with("finished", BOOL, ScrubStatus::finished);

    private ClusterRoutes() {}

    static void addTo(Operations api, Supplier<CompletableFuture<ClusterStats>> stats) {
        api.observe("describeCluster", "/cluster", "Shows the nodes, their state and version, and the metadata leader")
                .returns(CLUSTER, in -> describe(in, FigureRoutes.snapshot(stats)));
        api.change("alterCluster", "PATCH", "/cluster", "Changes cluster-wide settings, and returns all of them")
                .with("featureLevel:int", "Raises the feature level; it cannot be lowered")
                .with("autoCreateTopics:bool", "Whether topics are created on first use")
                .with("defaultPartitions:int", "The partition count of auto-created topics")
                .returns(
                        ClusterJson.SETTINGS,
                        in -> in.admin()
                                .alterCluster(new ClusterSettings(
                                        in.integer("featureLevel", 1, Integer.MAX_VALUE),
                                        in.flagIfGiven("autoCreateTopics"),
                                        in.integer("defaultPartitions", 1, 10_000))));
        api.change("claimStore", "POST", "/cluster/claim-store", "Makes this cluster the owner of its object store")
                .with("!store", "The nodes' tier.store")
                .returns(ClusterJson.CLAIMED_STORE, in -> {
                    String store = in.required("store");
                    in.admin().claimStore(store);
                    return store;
                });
        api.observe("listAuditLog", "/cluster/audit-log", "Lists administrative changes, newest first")
                .returnsPage(ClusterJson.AUDIT_ENTRY, ClusterRoutes::auditLog);
        api.observe("listClients", "/clients", "Lists the connected clients")
                .with("node:int", "Only this node")
                .returnsPage(ClusterJson.CLIENT, in -> clients(in, FigureRoutes.snapshot(stats)));
        addNodes(api);
    }

    private static void addNodes(Operations api) {
        api.change("drainNode", "POST", "/nodes/{node}/drain", "Starts moving all partitions off a node")
                .returns(
                        NodeJson.DRAIN,
                        in -> new NodeJson.Drain(in.node(), in.admin().drainNode(in.node())));
        api.change("undrainNode", "DELETE", "/nodes/{node}/drain", "Cancels a drain")
                .returns(ResultJson.UNDRAINED, in -> {
                    in.admin().undrainNode(in.node());
                    return in.node();
                });
        api.change("removeNode", "DELETE", "/nodes/{node}", "Removes a drained node")
                .returns(ResultJson.REMOVED, in -> {
                    in.admin().removeNode(in.node());
                    return in.node();
                });
        api.change("startScrub", "POST", "/nodes/{node}/scrub", "Starts verifying and repairing a node's files")
                .with("rate:size", "Bytes read per second; default: the node's scrub.rate")
                .with(
                        "acceptLoss:bool",
                        "Give up corrupt entries that no replica has, and missing or corrupt archived ones; their messages are lost")
                .status(202)
                .returns(
                        SCRUB,
                        in -> NodeOps.startScrub(
                                in.admin(), in.node(), in.values().byteRate("rate"), in.flag("acceptLoss")));
        api.observe("getScrub", "/nodes/{node}/scrub", "Shows the last scrub that was requested of a node")
                .returns(
                        SCRUB,
                        in -> in.admin()
                                .scrubStatus(in.node())
                                .orElseThrow(() -> HttpError.notFound(
                                        "no scrub was requested of node " + in.node() + " since it started")));
    }

    /** Versions come from the nodes' reports: this node would answer every PING of the in-process client itself. */
    private static ClusterJson.Cluster describe(Input in, ClusterStats stats) {
        ClusterDescription cluster = in.admin().describeCluster();
        Map<Integer, String> versions = stats.nodes().stream()
                .filter(node -> !node.isMissing())
                .collect(Collectors.toMap(NodeStats::id, node -> node.report().getVersion()));
        return new ClusterJson.Cluster(cluster, versions);
    }

    private static List<Integer> missingNodes(ClusterJson.Cluster cluster) {
        return cluster.description().nodes().stream()
                .map(ClusterDescription.Node::id)
                .filter(id -> !cluster.versions().containsKey(id))
                .toList();
    }

    private static Page<AuditPage.Entry> auditLog(Input in) {
        Instant before = Page.after(in, parts -> Instant.parse(parts.get(0))).orElse(null);
        AuditPage page = in.admin().auditLog(Page.limit(in), before);
        String last = page.more() && !page.entries().isEmpty()
                ? Page.key(page.entries().get(page.entries().size() - 1).time())
                : null;
        return new Page<>(page.entries(), last, page.missingNodes());
    }

    private static Page<ClientConnection> clients(Input in, ClusterStats stats) {
        Integer only = in.integer("node", 0, Integer.MAX_VALUE);
        List<ClientConnection> found = new ArrayList<>();
        SortedSet<Integer> missing = new TreeSet<>();
        if (only != null) {
            found.addAll(in.admin().listClients(only));
        } else {
            // Calling a node that is down would take the whole timeout.
            List<Integer> live = new ArrayList<>();
            stats.nodes().forEach(node -> (node.isMissing() ? missing : live).add(node.id()));
            missing.addAll(
                    NodeOps.callEach(live, node -> found.addAll(in.admin().listClients(node)))
                            .keySet());
        }
        return Page.of(
                in, found, each -> Page.key(each.nodeId(), each.protocol(), each.address(), each.clientId()), missing);
    }
}
