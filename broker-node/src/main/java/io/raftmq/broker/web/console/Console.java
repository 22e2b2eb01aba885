package io.raftmq.broker.web.console;

import io.raftmq.broker.config.ReleaseDefaults;
import io.raftmq.broker.monitor.stats.Stats;
import io.raftmq.broker.web.console.access.AuditLogPage;
import io.raftmq.broker.web.console.access.QuotaPage;
import io.raftmq.broker.web.console.access.UserPage;
import io.raftmq.broker.web.console.cluster.ClientPage;
import io.raftmq.broker.web.console.cluster.NodeActions;
import io.raftmq.broker.web.console.cluster.NodePages;
import io.raftmq.broker.web.console.cluster.Overview;
import io.raftmq.broker.web.console.groups.DeadLetterActions;
import io.raftmq.broker.web.console.groups.DeadLetterPages;
import io.raftmq.broker.web.console.groups.GroupActions;
import io.raftmq.broker.web.console.groups.GroupPages;
import io.raftmq.broker.web.console.messages.MessageActions;
import io.raftmq.broker.web.console.messages.MessageSearch;
import io.raftmq.broker.web.console.messages.TracePage;
import io.raftmq.broker.web.console.messages.WaitingPage;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.topics.TopicActions;
import io.raftmq.broker.web.console.topics.TopicPages;
import io.raftmq.broker.web.http.Router;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Adds the console to a node's HTTP port. */
public final class Console {
    private Console() {}

    /** @param metaLeader the id of the metadata leader, or -1 if this node knows none */
    public static void addTo(
            Router router, Stats stats, int nodeId, IntSupplier metaLeader, Supplier<ReleaseDefaults> defaults) {
        Site site = new Site(router, stats, nodeId);
        site.addBasics();
        Overview.addTo(site, metaLeader);
        NodePages.addTo(site, metaLeader);
        NodeActions.addTo(site);
        ClientPage.addTo(site);
        TopicPages.addTo(site);
        TopicActions.addTo(site);
        MessageSearch.addTo(site);
        TracePage.addTo(site);
        MessageActions.addTo(site);
        WaitingPage.addTo(site);
        GroupPages.addTo(site);
        GroupActions.addTo(site);
        DeadLetterPages.addTo(site, defaults);
        DeadLetterActions.addTo(site);
        UserPage.addTo(site);
        QuotaPage.addTo(site);
        AuditLogPage.addTo(site);
    }
}
