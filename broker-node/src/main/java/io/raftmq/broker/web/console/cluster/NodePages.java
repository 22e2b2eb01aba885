package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.badge;
import static io.raftmq.broker.web.console.view.Cell.bytes;
import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.meter;
import static io.raftmq.broker.web.console.view.Cell.rate;
import static io.raftmq.broker.web.console.view.Cell.seconds;
import static io.raftmq.broker.web.console.view.Cell.text;
import static io.raftmq.broker.web.console.view.Cell.time;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Permission;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.doctor.SpaceChecks;
import io.raftmq.client.wire.DiskRoom;
import io.raftmq.client.wire.proto.EarlyDeletion;
import io.raftmq.client.wire.proto.ElectionReport;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.QuarantinedReplica;
import io.raftmq.client.wire.proto.ScrubState;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** The list of nodes, and one node. */
public final class NodePages {
    private NodePages() {}

    public static void addTo(Site site, IntSupplier metaLeader) {
        site.figures("/nodes", (request, cluster) -> list(cluster));
        site.figures("/nodes/{id}", (request, cluster) -> detail(request, cluster, metaLeader.getAsInt()));
        site.page("/nodes/{id}/settings", Need.OBSERVE, NodeSettingsPage::page);
        StandbyPage.addTo(site, metaLeader);
    }

    private static Page list(ClusterStats cluster) {
        Table nodes = new Table(
                "nodes",
                "nav.nodes",
                "nodes.empty",
                "col.node",
                "col.status",
                "col.address",
                "col.version",
                "col.uptime",
                "col.leaders",
                "col.replicas",
                "col.disk",
                "nav.clients",
                "col.in",
                "col.out");
        for (NodeStats node : cluster.nodes()) {
            NodeReport report = node.report();
            nodes.row(Stream.concat(
                            Stream.of(
                                    node.node().site().isEmpty()
                                            ? name(node.id())
                                            : label(
                                                            "sites.node",
                                                            node.id(),
                                                            node.node().site())
                                                    .to(Links.node(node.id())),
                                    status(node),
                                    code(node.node().client())),
                            Stream.of(
                                            text(report.getVersion()),
                                            seconds(report.getUptimeMs() / 1_000.0),
                                            count(node.led().size()),
                                            count(report.getReplicas()),
                                            meter(report.getDiskUsedPercent()),
                                            count(node.connections()),
                                            rate(node.rates().messagesIn()),
                                            rate(node.rates().messagesOut()))
                                    .map(cell -> node.isMissing() ? Cell.NONE : cell))
                    .toArray(Cell[]::new));
        }
        Page page = new Page(Section.NODES, "nodes.about")
                .offer(NodeActions.DISK_POLICY.button("policy", "refuse"))
                .add(nodes);
        StandbyPage.statusOf(cluster).map(StandbyPage::tiles).ifPresent(page::add);
        List<EarlyDeletion> deletions =
                SpaceChecks.deletions(cluster.nodes().stream().map(NodeStats::report));
        if (!deletions.isEmpty()) {
            page.add(earlyDeletions(deletions));
        }
        return page.add(laggingReplicas(cluster, -1)).add(elections(cluster.elections().stream()));
    }

    private static Page detail(WebRequest request, ClusterStats cluster, int metaLeader) {
        int id = (int) request.pathNumber("id", Integer.MAX_VALUE);
        NodeStats node = cluster.node(id).orElseThrow(() -> HttpError.notFound("there is no node " + id));
        NodeReport report = node.report();
        Page page = new Page(Section.NODES, label("node.title", id))
                .offer(
                        Button.link("settings", "col.settings", Links.node(id) + "/settings", Permission.ADMINISTER),
                        NodeActions.SCRUB.button("node", id));
        if (node.node().draining()) {
            page.offer(NodeActions.UNDRAIN.button("node", id), NodeActions.REMOVE.button("node", id));
        } else {
            page.offer(NodeActions.DRAIN.button("node", id));
        }
        Problems.ofNode(cluster, metaLeader, node).forEach(page::add);
        for (QuarantinedReplica replica : report.getQuarantinedList()) {
            String topic = cluster.image()
                    .topic(replica.getTopicUid())
                    .map(found -> found.name())
                    .orElse("?");
            page.add(new Block.Notice(
                    Tone.BAD, PartitionTable.name(topic, replica.getPartition()), text(replica.getReason())));
        }
        Block.Facts facts = Block.Facts.titled("details", "col.details")
                .and("col.status", status(node))
                .and("col.address", code(node.node().client()))
                .and("node.http", code(node.node().http()))
                .and("node.rack", text(node.node().rack()));
        if (node.isMissing()) {
            page.add(facts);
        } else {
            page.add(Block.Facts.tiles()
                            .and("col.leaders", count(node.led().size()))
                            .and("col.replicas", count(report.getReplicas()))
                            .and("nav.clients", count(node.connections()))
                            .and("col.messagesIn", rate(node.rates().messagesIn()))
                            .and("col.messagesOut", rate(node.rates().messagesOut()))
                            .and("col.disk", meter(report.getDiskUsedPercent())))
                    .add(facts.and("col.version", text(report.getVersion()))
                            .and("col.uptime", seconds(report.getUptimeMs() / 1_000.0))
                            .and("node.heap", share(report.getHeapUsedBytes(), report.getHeapMaxBytes()))
                            .and("node.free", share(report.getDiskFreeBytes(), report.getDiskTotalBytes()))
                            .and("node.room", bytes((double) DiskRoom.of(report)))
                            .and(
                                    "node.timeLeft",
                                    report.getDisk().getSecondsLeft() > 0
                                            ? seconds((double) report.getDisk().getSecondsLeft())
                                            : Cell.NONE)
                            .and("node.log", bytes((double) report.getLogBytes()))
                            .and("node.state", bytes((double) report.getStateBytes())))
                    .add(scrub(report.getScrub()));
        }
        return page.add(laggingReplicas(cluster, id))
                .add(PartitionTable.of(cluster.partitions()
                        .filter(partition -> partition.placement().touches(id))))
                .add(elections(cluster.elections().stream()
                        .filter(each -> each.winner() == id || each.report().getPreviousLeader() == id)));
    }

    private static Table earlyDeletions(List<EarlyDeletion> deletions) {
        Table table = new Table(
                "deletions",
                "deletions.title",
                "deletions.empty",
                "col.topic",
                "col.group",
                "deletions.messages",
                "deletions.unconsumed",
                "deletions.last");
        for (EarlyDeletion row : deletions) {
            boolean total = row.getGroup().isEmpty();
            table.row(
                    text(row.getTopic()).to(Links.topic(row.getTopic())),
                    total ? label("deletions.total") : text(row.getGroup()).to(Links.group(row.getGroup())),
                    total ? count(row.getMessages()) : Cell.NONE,
                    count(row.getUnconsumed()).alarming(),
                    time(row.getLastMs()));
        }
        return table;
    }

    private static Block scrub(ScrubState scrub) {
        return Block.Facts.titled("scrub", "scrub.title")
                .and(
                        "scrub.age",
                        scrub.getRunning() ? badge(Tone.INFO, "status.running") : seconds(scrub.getAgeMs() / 1_000.0))
                .and("scrub.read", bytes((double) scrub.getBytesRead()))
                .and("scrub.repaired", count(scrub.getEntriesRepaired()))
                .and(
                        "scrub.unrepaired",
                        count((long) scrub.getEntriesUnrepairable() + scrub.getCorruptFiles())
                                .alarming());
    }

    /** @param only a node's id, or -1 for all */
    private static Table laggingReplicas(ClusterStats cluster, int only) {
        Table table = new Table(
                "replicas",
                "replicas.title",
                "replicas.empty",
                "col.partition",
                "col.node",
                "col.status",
                "col.leader",
                "replicas.entries");
        cluster.partitions()
                .forEach(partition -> partition.report().getFollowersList().stream()
                        .filter(follower -> !follower.getInSync() && (only < 0 || follower.getNodeId() == only))
                        .forEach(follower -> table.row(
                                PartitionTable.name(partition.topic(), partition.partition()),
                                name(follower.getNodeId()),
                                follower.getEntries() < 0
                                        ? badge(Tone.BAD, "status.offline")
                                        : badge(Tone.WARN, "status.catchingUp"),
                                name(partition.leader()),
                                follower.getEntries() < 0 ? Cell.NONE : count(follower.getEntries()))));
        return table;
    }

    private static Table elections(Stream<ClusterStats.Election> elections) {
        Table table = new Table(
                "elections",
                "elections.title",
                "elections.empty",
                "col.time",
                "col.partition",
                "elections.cause",
                "elections.previous",
                "col.leader",
                "elections.term",
                "elections.duration");
        elections.forEach(election -> {
            ElectionReport report = election.report();
            Cell cause = switch (report.getCause()) {
                case ELECTION_LEADER_LOST -> badge(Tone.WARN, "elections.lost");
                case ELECTION_TRANSFER -> badge(Tone.INFO, "elections.transfer");
                default -> badge(Tone.PLAIN, "elections.startup");
            };
            table.row(
                    time(report.getTimeMs()),
                    PartitionTable.name(election.topic(), report.getPartition()),
                    cause,
                    report.getPreviousLeader() < 0 ? Cell.NONE : name(report.getPreviousLeader()),
                    name(election.winner()),
                    count(report.getTerm()),
                    seconds(report.getDurationMs() / 1_000.0));
        });
        return table;
    }

    private static Cell share(long part, long whole) {
        return label("unit.share", bytes((double) part), bytes((double) whole));
    }

    private static Cell name(int id) {
        return label("node.title", id).to(Links.node(id));
    }

    private static Cell status(NodeStats node) {
        if (node.isMissing()) {
            return badge(Tone.BAD, node.node().alive() ? "status.silent" : "status.down");
        }
        return node.node().draining() ? badge(Tone.WARN, "status.draining") : badge(Tone.GOOD, "status.up");
    }
}
