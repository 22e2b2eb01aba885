package io.raftmq.broker.web.rest;

import io.raftmq.client.NodeSettings;
import io.raftmq.client.RebalancePlan;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.cli.CliModels;
import io.raftmq.client.cli.support.Json;
import java.util.Set;

/** Node settings and rebalancing. */
final class ConfigRoutes {
    private static final String PLAN = "moves:[RebalanceMove] nodes:[NodeLoad] skippedPartitions:int";
    private static final String PROGRESS = "queued:int moving:int waiting:[text]";

    private ConfigRoutes() {}

    static void addTo(Operations api) {
        api.observe("getConfig", "/nodes/{node}/config", "Shows a node's settings and their origins")
                .returns("settings:[Setting] warnings:[text]", in -> {
                    NodeSettings node = in.admin().nodeSettings(in.node());
                    return Json.map(
                            "settings",
                            node.entries().stream()
                                    .map(entry -> CliModels.setting(node.nodeId(), entry))
                                    .toList(),
                            "warnings",
                            node.warnings());
                });
        api.change("alterConfig", "PATCH", "/config", "Overrides live settings, or removes overrides")
                .with("node:int", "Change this node's own overrides; default: those for all nodes")
                .with("set:map", "Values by key, as in the configuration file")
                .with("unset:[text]", "The keys whose overrides are removed")
                .with("force:bool", "Even if messages are deleted, or sends or connections refused, at once")
                .returns("node:int? set:map unset:[text] unconfirmedNodes:[int]", in -> {
                    SettingsChange change = new SettingsChange(
                            in.integer("node", 1, Integer.MAX_VALUE),
                            in.map("set"),
                            Set.copyOf(in.all("unset")),
                            in.flag("force"));
                    return CliModels.settingsChange(change, in.admin().alterSettings(change));
                });
        api.observe("planRebalance", "/cluster/rebalance", "Shows the moves that a rebalance would make")
                .returns(PLAN, in -> CliModels.rebalancePlan(in.admin().planRebalance()));
        api.change("startRebalance", "POST", "/cluster/rebalance", "Plans a rebalance and queues its moves")
                .with("maxConcurrent:int", "Partitions that move at a time, 1 to 64; default 4")
                .status(202)
                .returns(PLAN, in -> {
                    int maxConcurrent = in.integer("maxConcurrent", 1, 64, 4);
                    RebalancePlan plan = in.admin().planRebalance();
                    in.admin().startRebalance(plan, maxConcurrent);
                    return CliModels.rebalancePlan(plan);
                });
        api.change("cancelRebalance", "DELETE", "/cluster/rebalance", "Drops the moves that have not begun")
                .returns(PROGRESS, in -> {
                    in.admin().cancelRebalance();
                    return CliModels.moveProgress(in.admin().moveProgress());
                });
        api.observe("getMoves", "/cluster/moves", "Shows how many partition moves are queued and in progress")
                .returns(PROGRESS, in -> CliModels.moveProgress(in.admin().moveProgress()));
    }
}
