package io.raftmq.client.cli;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Units;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Nodes that leave, and the check of a node's files. */
@Command(
        name = "node",
        description = "Empties nodes and takes them out of the cluster; checks their files.",
        footer = {
            "",
            "Examples:",
            "  raftmq node drain 4",
            "  raftmq node remove 4",
            "  raftmq node scrub --rate 200MiB"
        })
final class NodeCommand {
    private final RootCommand root;

    NodeCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Moves a node's partitions away and gives it no new ones. Ask again until none is left.")
    int drain(
            @Parameters(paramLabel = "NODE") int node,
            @Option(names = "--undo", description = "Takes it back") boolean undo) {
        try (RaftMqClient client = root.connect()) {
            if (undo) {
                client.admin().undrainNode(node);
                root.print(Shown.of("node " + node + " takes partitions again", Json.map("node", node)));
            } else {
                int left = client.admin().drainNode(node);
                root.print(Shown.of(
                        "node " + node + " drains, " + left + " partitions left",
                        Json.map("node", node, "partitionsLeft", left)));
            }
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Verifies the files of the nodes now, repairs what it can from other replicas, and waits for the result.",
                "Ends with 1 if something is corrupt and could not be repaired."
            })
    int scrub(
            @Parameters(paramLabel = "NODE", arity = "0..*", description = "Default: all") @Nullable
                    List<Integer> nodes,
            @Option(
                            names = "--rate",
                            paramLabel = "SIZE",
                            converter = Units.SizeConverter.class,
                            description = "Bytes each node reads a second; default its scrub.rate")
                    long rate)
            throws InterruptedException {
        try (RaftMqClient client = root.connect()) {
            ScrubRun run = new ScrubRun(
                    nodes != null
                            ? nodes
                            : client.admin().describeCluster().nodes().stream()
                                    .map(node -> node.id())
                                    .toList());
            int exit = run.run(client.admin(), rate);
            root.print(run);
            return exit;
        }
    }

    @Command(description = "Takes a drained node out of the cluster.")
    int remove(@Parameters(paramLabel = "NODE") int node) {
        try (RaftMqClient client = root.connect()) {
            client.admin().removeNode(node);
            root.print(Shown.of("removed node " + node, Json.map("removed", node)));
        }
        return ExitCodes.OK;
    }
}
