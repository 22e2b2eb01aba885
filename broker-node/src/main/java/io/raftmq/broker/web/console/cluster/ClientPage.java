package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.ClientConnection;
import io.raftmq.client.RaftMqException;
import java.util.List;

/** The connected clients, from one call per node. */
public final class ClientPage {
    private ClientPage() {}

    public static void addTo(Site site) {
        site.figures("/clients", ClientPage::page);
    }

    private static Page page(WebRequest request, ClusterStats cluster) {
        Page page = new Page(Section.CLIENTS, "clients.about");
        Table table = new Table(
                "clients",
                "nav.clients",
                "clients.empty",
                "clients.id",
                "clients.protocol",
                "col.address",
                "col.node",
                "col.user",
                "clients.software",
                "nav.groups");
        for (NodeStats node : cluster.nodes()) {
            String problem = node.missingBecause();
            try {
                for (ClientConnection client : node.isMissing()
                        ? List.<ClientConnection>of()
                        : request.admin().listClients(node.id())) {
                    table.row(
                            text(client.clientId()),
                            text(client.protocol()),
                            code(client.address()),
                            text(client.nodeId()).to(Links.node(client.nodeId())),
                            text(client.user()),
                            text(client.software()),
                            text(String.join(", ", client.groups())));
                }
            } catch (RaftMqException e) {
                problem = HttpError.of(e).message();
            }
            if (!problem.isEmpty()) {
                page.add(new Block.Notice(Tone.WARN, label("clients.missing", node.id()), text(problem)));
            }
        }
        return page.add(table);
    }
}
