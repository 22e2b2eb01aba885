package io.raftmq.client.cli;

import io.raftmq.client.ClientConnection;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Connected clients. */
@Command(
        name = "client",
        description = "Shows the clients that are connected.",
        footer = {"", "Example: raftmq client list --node 2"})
final class ClientCommand {
    private final RootCommand root;

    ClientCommand(RootCommand root) {
        this.root = root;
    }

    @Command(
            description = {
                "Lists the native connections and RocketMQ clients of each live node.",
                "For administrators. If a node cannot be asked, lists the others and exits with an error status."
            })
    int list(@Option(names = "--node", paramLabel = "NODE", description = "Only this node") @Nullable Integer only) {
        List<ClientConnection> found = new ArrayList<>();
        int exit = ExitCodes.OK;
        try (RaftMqClient client = root.connect()) {
            List<Integer> nodes =
                    only != null ? List.of(only) : live(client.admin().describeCluster());
            for (int node : nodes) {
                try {
                    found.addAll(client.admin().listClients(node));
                } catch (RaftMqException e) {
                    if (nodes.size() == 1 || e.code() == FailureCode.FORBIDDEN) {
                        throw e;
                    }
                    root.warn("the clients of node " + node + " are missing: " + e.getMessage());
                    exit = ExitCodes.of(e);
                }
            }
        }
        root.print(shown(found));
        return exit;
    }

    /** Without a metadata leader it is not known which nodes are alive. */
    static List<Integer> live(ClusterDescription cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.alive() || cluster.metaLeader() < 0)
                .map(ClusterDescription.Node::id)
                .toList();
    }

    static Shown shown(List<ClientConnection> clients) {
        Table table = new Table("NODE", "PROTOCOL", "ADDRESS", "CLIENT ID", "USER", "SOFTWARE", "GROUPS");
        List<Object> rows = new ArrayList<>();
        for (ClientConnection client : clients) {
            table.row(
                    client.nodeId(),
                    client.protocol(),
                    client.address(),
                    orDash(client.clientId()),
                    orDash(client.user()),
                    orDash(client.software()),
                    orDash(String.join(",", client.groups())));
            rows.add(Json.map(
                    "node", client.nodeId(),
                    "protocol", client.protocol(),
                    "address", client.address(),
                    "clientId", client.clientId(),
                    "user", client.user(),
                    "software", client.software(),
                    "groups", client.groups()));
        }
        return Shown.of(table.toString(), rows);
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
