package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.MoveProgress;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RebalancePlan;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.NodeOps;
import io.raftmq.client.ops.json.NodeJson;
import io.raftmq.client.wire.text.Counts;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and steps of {@code cluster rebalance}. */
final class RebalanceRun {
    private static final long POLL_MILLIS = 500;

    @Option(names = "--dry-run", description = "Only print the plan")
    private boolean dryRun;

    @Option(
            names = "--max-concurrent",
            paramLabel = "N",
            description = "Partitions that move at a time, 1 to 64; default 4")
    private int maxConcurrent = NodeOps.DEFAULT_CONCURRENT_MOVES;

    @Option(names = "--no-wait", description = "Return once the moves are queued")
    private boolean noWait;

    @Option(names = "--status", description = "Only show how many moves are queued and in progress")
    private boolean status;

    @Option(names = "--cancel", description = "Drop the moves that have not begun")
    private boolean cancel;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    int run(RootCommand root) throws IOException, InterruptedException {
        if (Stream.of(dryRun, status, cancel).filter(given -> given).count() > 1) {
            throw new IllegalArgumentException("specify only one of --dry-run, --status and --cancel");
        } else if (maxConcurrent < 1 || maxConcurrent > NodeOps.MAX_CONCURRENT_MOVES) {
            throw new IllegalArgumentException("--max-concurrent must be from 1 to " + NodeOps.MAX_CONCURRENT_MOVES);
        }
        try (RaftMqClient client = root.connect()) {
            Admin admin = client.admin();
            if (cancel) {
                admin.cancelRebalance();
            } else if (!status) {
                RebalancePlan plan = admin.planRebalance();
                root.print(shown(plan));
                if (dryRun || plan.moves().isEmpty()) {
                    return ExitCodes.OK;
                }
                confirmation.ask(root, "Carry out this plan?", "nothing was moved");
                admin.startRebalance(plan, maxConcurrent);
            }
            root.print(shown(cancel || status || noWait ? admin.moveProgress() : await(root, admin)));
        }
        return ExitCodes.OK;
    }

    private static MoveProgress await(RootCommand root, Admin admin) throws InterruptedException {
        MoveProgress told = null;
        while (true) {
            MoveProgress now = admin.moveProgress();
            if (now.done()) {
                return now;
            } else if (!now.equals(told) && !root.json()) {
                root.progress().println(shown(now).text());
                root.progress().flush();
                told = now;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    static Shown shown(MoveProgress progress) {
        return Shown.of(
                progress.done()
                        ? "no moves are left"
                        : Counts.of(progress.moving(), "partition") + " moving, " + progress.queued() + " queued"
                                + progress.waiting().stream()
                                        .map(why -> "\n  " + why)
                                        .collect(Collectors.joining()),
                NodeJson.MOVE_PROGRESS.json(progress));
    }

    private static Shown shown(RebalancePlan plan) {
        Table moves = new Table("TOPIC", "PARTITION", "FROM", "TO", "CHANGE");
        plan.moves()
                .forEach(move -> moves.row(
                        move.topic(),
                        move.partition(),
                        move.from(),
                        move.to(),
                        move.copiesData() ? "replicas" : "leader"));
        Table nodes = new Table("NODE", "RACK", "REPLICAS", "LEADERS");
        plan.nodes()
                .forEach(node -> nodes.row(
                        node.nodeId(),
                        node.rack().isEmpty() ? "-" : node.rack(),
                        node.replicas() + " -> " + node.replicasAfter(),
                        node.leaders() + " -> " + node.leadersAfter()));
        String text = (plan.moves().isEmpty() ? "nothing to move" : moves) + "\n\n" + nodes
                + (plan.skippedPartitions() == 0
                        ? ""
                        : "\n\n" + Counts.of(plan.skippedPartitions(), "partition was", "partitions were")
                                + " left out: moving, being repaired, or on a node that is down or draining");
        return Shown.of(text, NodeJson.REBALANCE_PLAN.json(plan));
    }
}
