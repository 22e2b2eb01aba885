package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.ClientConnection;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.json.ClusterJson;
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
        try (RaftMqClient client = root.connect()) {
            Admin admin = client.admin();
            int exit = LiveNodes.ask(root, admin, only, "clients", node -> found.addAll(admin.listClients(node)));
            root.print(shown(found));
            return exit;
        }
    }

    private static Shown shown(List<ClientConnection> clients) {
        Table table = new Table("NODE", "PROTOCOL", "ADDRESS", "CLIENT ID", "USER", "SOFTWARE", "GROUPS");
        for (ClientConnection client : clients) {
            table.row(
                    client.nodeId(),
                    client.protocol(),
                    client.address(),
                    orDash(client.clientId()),
                    orDash(client.user()),
                    orDash(client.software()),
                    orDash(String.join(",", client.groups())));
        }
        return Shown.of(table.toString(), ClusterJson.CLIENT.jsonArray(clients));
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
