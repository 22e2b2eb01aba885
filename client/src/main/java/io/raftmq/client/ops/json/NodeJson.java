package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.MAP;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.MoveProgress;
import io.raftmq.client.NodeSettings;
import io.raftmq.client.RebalancePlan;
import io.raftmq.client.RebalancePlan.NodeLoad;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.StopCheck;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Node settings, drains, scrubs and rebalancing. */
public final class NodeJson {
    public record Setting(int node, NodeSettings.Entry entry) {}

    public record Overridden(SettingsChange change, List<Integer> unconfirmedNodes) {}

    public record Drain(int node, int partitionsLeft) {}

    public static final Shape<Setting> SETTING = new Shape<Setting>("Setting")
            .with("node", INT, Setting::node)
            .with("key", TEXT, setting -> setting.entry().key())
            .with("value", TEXT, setting -> setting.entry().value())
            .with("origin", TEXT, setting -> setting.entry().origin())
            .with("source", TEXT, setting -> setting.entry().source())
            .with("live", BOOL, setting -> setting.entry().live());

    public static final Shape<Overridden> OVERRIDDEN = new Shape<Overridden>()
            .with("node", INT.orNull(), done -> done.change().nodeId())
            .with("set", MAP, done -> new TreeMap<>(done.change().set()))
            .with("unset", TEXT.list(), done -> new TreeSet<>(done.change().unset()))
            .with("unconfirmedNodes", INT.list(), Overridden::unconfirmedNodes);

    public static final Shape<Drain> DRAIN =
            new Shape<Drain>().with("node", INT, Drain::node).with("partitionsLeft", INT, Drain::partitionsLeft);

    public static final Shape<StopCheck> STOP_CHECK = new Shape<StopCheck>()
            .with("node", INT, StopCheck::nodeId)
            .with("safe", BOOL, StopCheck::safe)
            .with("obstacles", TEXT.list(), StopCheck::obstacles)
            .with("warnings", TEXT.list(), StopCheck::warnings);

    private static final Shape<ScrubStatus.Finding> FINDING = new Shape<ScrubStatus.Finding>("ScrubFinding")
            .with("description", TEXT, ScrubStatus.Finding::description)
            .with("repaired", BOOL, ScrubStatus.Finding::repaired)
            .with("givenUp", BOOL, ScrubStatus.Finding::givenUp);

    public static final Shape<ScrubStatus> SCRUB = new Shape<ScrubStatus>()
            .with("node", INT, ScrubStatus::nodeId)
            .with("bytesRead", INT, ScrubStatus::bytesRead)
            .with("entriesRepaired", INT, ScrubStatus::entriesRepaired)
            .with("unrepaired", INT, ScrubStatus::unrepaired)
            .with("findings", FINDING.list(), ScrubStatus::findings);

    private static final Shape<RebalancePlan.Move> MOVE = new Shape<RebalancePlan.Move>("RebalanceMove")
            .with("topic", TEXT, RebalancePlan.Move::topic)
            .with("partition", INT, RebalancePlan.Move::partition)
            .with("from", INT.list(), RebalancePlan.Move::from)
            .with("to", INT.list(), RebalancePlan.Move::to);

    private static final Shape<NodeLoad> LOAD = new Shape<NodeLoad>("NodeLoad")
            .with("node", INT, NodeLoad::nodeId)
            .with("rack", TEXT, NodeLoad::rack)
            .with("replicas", INT, NodeLoad::replicas)
            .with("replicasAfter", INT, NodeLoad::replicasAfter)
            .with("leaders", INT, NodeLoad::leaders)
            .with("leadersAfter", INT, NodeLoad::leadersAfter);

    public static final Shape<RebalancePlan> REBALANCE_PLAN = new Shape<RebalancePlan>()
            .with("moves", MOVE.list(), RebalancePlan::moves)
            .with("nodes", LOAD.list(), RebalancePlan::nodes)
            .with("skippedPartitions", INT, RebalancePlan::skippedPartitions);

    public static final Shape<MoveProgress> MOVE_PROGRESS = new Shape<MoveProgress>()
            .with("queued", INT, MoveProgress::queued)
            .with("moving", INT, MoveProgress::moving)
            .with("waiting", TEXT.list(), MoveProgress::waiting);

    private NodeJson() {}
}
