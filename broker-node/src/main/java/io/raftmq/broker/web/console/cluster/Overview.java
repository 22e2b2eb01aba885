package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.bytes;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.rate;
import static io.raftmq.broker.web.console.view.Cell.seconds;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.History;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.GroupNotices;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import java.util.Comparator;
import java.util.function.IntSupplier;

/** The first page: what is wrong now, and the cluster's rates and lag. */
public final class Overview {
    private static final int TOP = 5;

    private Overview() {}

    public static void addTo(Site site, IntSupplier metaLeader) {
        site.figures("/", (request, cluster) -> page(cluster, site.history(), metaLeader.getAsInt()));
    }

    private static Page page(ClusterStats cluster, History history, int metaLeader) {
        Page page = new Page(Section.OVERVIEW, "overview.about");
        Problems.of(cluster, metaLeader).forEach(page::add);
        int nodes = cluster.nodes().size();
        page.add(Block.Facts.tiles()
                .and(
                        "overview.nodesUp",
                        text((nodes - cluster.missingNodes().size()) + " / " + nodes)
                                .to("/nodes"))
                .and("nav.topics", count(cluster.topics().size()).to("/topics"))
                .and("col.messagesIn", rate(cluster.rates().messagesIn()))
                .and("col.messagesOut", rate(cluster.rates().messagesOut()))
                .and("col.lag", count(cluster.backlog().lag()).to("/groups"))
                .and(
                        "nav.deadLetters",
                        count(cluster.backlog().deadLetters()).alarming().to("/dead-letters")));
        StandbyPage.statusOf(cluster).map(StandbyPage::tiles).ifPresent(page::add);
        if (cluster.topics().isEmpty()) {
            return page.add(new Block.Notice(
                            Tone.INFO, label("overview.start").to("/topics"), label("overview.startAdvice")))
                    .add(new Block.Shell("raftmq topic create orders\nraftmq produce --topic orders hello"));
        }
        Table groups = new Table(
                "lagging",
                "overview.lagging",
                "overview.noLag",
                "col.group",
                "col.status",
                "col.lag",
                "col.lagTime",
                "col.inFlight",
                "col.retrying",
                "col.out");
        cluster.groups().stream()
                .filter(group -> group.backlog().lag() > 0)
                .sorted(Comparator.comparingLong(group -> -group.backlog().lag()))
                .limit(TOP)
                .forEach(group -> groups.row(
                        text(group.name()).to(Links.group(group.name())),
                        GroupNotices.status(group),
                        count(group.backlog().lag()),
                        seconds(group.backlog().lagSeconds()),
                        count(group.backlog().inFlight()),
                        count(group.backlog().retrying()),
                        rate(group.rates().messagesOut())));
        Table topics = new Table(
                "busiest",
                "overview.busiest",
                "topics.empty",
                "col.topic",
                "col.in",
                "col.out",
                "nav.messages",
                "col.size");
        cluster.topics().stream()
                .sorted(Comparator.comparingDouble(topic -> -topic.rates().messagesIn()))
                .limit(TOP)
                .forEach(topic -> topics.row(
                        text(topic.name()).to(Links.topic(topic.name())),
                        rate(topic.rates().messagesIn()),
                        rate(topic.rates().messagesOut()),
                        count(topic.messages()),
                        bytes((double) topic.bytes())));
        return page.add(Block.Charts.over(history.cluster(), true)).add(groups).add(topics);
    }
}
