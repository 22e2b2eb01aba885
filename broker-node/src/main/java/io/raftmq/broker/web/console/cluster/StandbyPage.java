package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.badge;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.web.ClusterFacts;
import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.client.admin.SiteCalls;
import io.raftmq.client.doctor.SiteStatus;
import io.raftmq.client.doctor.SiteStatus.Copy;
import io.raftmq.client.doctor.SiteStatus.State;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The two sites, and what the standby has of each partition. */
final class StandbyPage {
    static final String PATH = "/sites";
    private static final Field SITE = Field.subject("site", "sites.site");

    private static final Action SWITCH = new Action(
                    "site-switch", "sites.switch", "sites.switchHelp", "site switch", (request, form) -> {
                        SiteCalls.of(request.admin()).switchTo(form.text("site"));
                        return new Outcome(label("done.started"), PATH);
                    })
            .with(SITE)
            .confirming("site");

    private static final Action REMOVE = new Action(
                    "site-remove", "sites.remove", "sites.removeHelp", "site remove", (request, form) -> {
                        SiteCalls.of(request.admin()).remove(form.text("site"));
                        return new Outcome(label("done.saved"), "/nodes");
                    })
            .with(SITE)
            .confirming("site");

    private StandbyPage() {}

    static void addTo(Site site, IntSupplier metaLeader) {
        site.figures(PATH, (request, cluster) -> page(cluster, metaLeader.getAsInt()));
        site.actions(SWITCH, REMOVE);
    }

    /** Empty without a standby site. */
    static Optional<SiteStatus> statusOf(ClusterStats cluster) {
        return !cluster.image().sites().hasStandby() ? Optional.empty() : Optional.of(ClusterFacts.sites(cluster));
    }

    static Block tiles(SiteStatus status) {
        return Block.Facts.tiles()
                .and("sites.active", text(status.active()).to(PATH))
                .and("sites.standby", text(status.standby()).to(PATH))
                .and("sites.lag", seconds(status.lagMs()))
                .and("sites.lagBytes", bytes(status.lagBytes()))
                .and("sites.copied", count(status.count(State.COMPLETE)))
                .and("sites.lacking", count(lacking(status)).alarming().to(PATH));
    }

    private static Page page(ClusterStats cluster, int metaLeader) {
        SiteStatus status = ClusterFacts.sites(cluster);
        Page page = new Page(Section.NODES, label("sites.title"));
        if (status.standby().isEmpty()) {
            return page.add(new Block.Notice(Tone.INFO, label("sites.none"), Cell.NONE));
        }
        page.offer(SWITCH.button("site", status.standby()), REMOVE.button("site", status.standby()));
        Problems.linkedTo(PATH, cluster, metaLeader).forEach(page::add);
        Table copies = new Table(
                "copies",
                "sites.copies",
                "partitions.empty",
                "col.partition",
                "col.status",
                "col.node",
                "sites.lag",
                "sites.lagBytes",
                "sites.asOf");
        status.worstFirst().forEach(copy -> addRow(copies, copy));
        status.partitions().stream().filter(copy -> copy.state() == State.OFF).forEach(copy -> addRow(copies, copy));
        return page.add(tiles(status)).add(copies);
    }

    private static void addRow(Table table, Copy copy) {
        Integer node = copy.node();
        table.row(
                copy.topic().isEmpty() ? label("sites.metadata") : PartitionTable.name(copy.topic(), copy.partition()),
                switch (copy.state()) {
                    case COMPLETE -> badge(Tone.GOOD, "sites.complete");
                    case INCOMPLETE -> badge(Tone.WARN, "sites.incomplete");
                    case UNKNOWN -> badge(Tone.WARN, "sites.unknown");
                    case OFF -> badge(Tone.PLAIN, "sites.off");
                },
                node == null ? Cell.NONE : text(node).to(Links.node(node)),
                copy.state() == State.OFF ? Cell.NONE : seconds(copy.lagMs()),
                copy.state() == State.OFF ? Cell.NONE : bytes(copy.lagBytes()),
                Cell.time(Objects.requireNonNullElse(copy.currentAsOfMs(), 0L)));
    }

    private static long lacking(SiteStatus status) {
        return status.count(State.INCOMPLETE) + status.count(State.UNKNOWN);
    }

    private static Cell seconds(@Nullable Long millis) {
        return millis == null ? label("sites.unknown") : Cell.seconds(millis / 1_000.0);
    }

    private static Cell bytes(@Nullable Long bytes) {
        return bytes == null ? label("sites.unknown") : Cell.bytes((double) bytes);
    }
}
