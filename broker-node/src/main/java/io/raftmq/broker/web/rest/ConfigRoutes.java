package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.NodeSettings;
import io.raftmq.client.RebalancePlan;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.ops.NodeOps;
import io.raftmq.client.ops.json.NodeJson;
import io.raftmq.client.ops.json.Shape;
import java.util.Set;

/** Node settings and rebalancing. */
final class ConfigRoutes {

    private static final Shape<NodeSettings> CONFIG = new Shape<NodeSettings>()
            .with(
                    "settings",
                    NodeJson.SETTING.list(),
                    node -> node.entries().stream()
                            .map(entry -> new NodeJson.Setting(node.nodeId(), entry))
                            .toList())
            .with("warnings", TEXT.list(), NodeSettings::warnings);

    private ConfigRoutes() {}

    static void addTo(Operations api) {
        api.observe("getConfig", "/nodes/{node}/config", "Shows a node's settings and their origins")
                .returns(CONFIG, in -> in.admin().nodeSettings(in.node()));
        api.change("alterConfig", "PATCH", "/config", "Overrides live settings, or removes overrides")
                .with("node:int", "Change this node's own overrides; default: those for all nodes")
                .with("set:map", "Values by key, as in the configuration file")
                .with("unset:[text]", "The keys whose overrides are removed")
                .with("force:bool", "Even if messages are deleted, or sends or connections refused, at once")
                .returns(NodeJson.OVERRIDDEN, in -> {
                    SettingsChange change = new SettingsChange(
                            in.integer("node", 1, Integer.MAX_VALUE),
                            in.map("set"),
                            Set.copyOf(in.all("unset")),
                            in.flag("force"));
                    return new NodeJson.Overridden(change, in.admin().alterSettings(change));
                });
        api.observe("planRebalance", "/cluster/rebalance", "Shows the moves that a rebalance would make")
                .returns(NodeJson.REBALANCE_PLAN, in -> in.admin().planRebalance());
        api.change("startRebalance", "POST", "/cluster/rebalance", "Plans a rebalance and queues its moves")
                .with("maxConcurrent:int", "Partitions that move at a time, 1 to 64; default 4")
                .status(202)
                .returns(NodeJson.REBALANCE_PLAN, in -> {
                    int maxConcurrent = in.integer(
                            "maxConcurrent", 1, NodeOps.MAX_CONCURRENT_MOVES, NodeOps.DEFAULT_CONCURRENT_MOVES);
                    RebalancePlan plan = in.admin().planRebalance();
                    in.admin().startRebalance(plan, maxConcurrent);
                    return plan;
                });
        api.change("cancelRebalance", "DELETE", "/cluster/rebalance", "Drops the moves that have not begun")
                .returns(NodeJson.MOVE_PROGRESS, in -> {
                    in.admin().cancelRebalance();
                    return in.admin().moveProgress();
                });
        api.observe("getMoves", "/cluster/moves", "Shows how many partition moves are queued and in progress")
                .returns(NodeJson.MOVE_PROGRESS, in -> in.admin().moveProgress());
    }
}
