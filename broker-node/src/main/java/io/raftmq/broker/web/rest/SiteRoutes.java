package io.raftmq.broker.web.rest;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.web.ClusterFacts;
import io.raftmq.client.admin.SiteCalls;
import io.raftmq.client.ops.json.SiteJson;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The active and the standby site. */
final class SiteRoutes {
    private SiteRoutes() {}

    static void addTo(Operations api, Supplier<CompletableFuture<ClusterStats>> stats) {
        api.observe("getSites", "/sites", "Shows the sites, the standby's lag and each partition's copy")
                .returns(SiteJson.STATUS, in -> ClusterFacts.sites(FigureRoutes.snapshot(stats)));
        api.change("switchSite", "POST", "/sites/{site}/switch", "Starts making the standby site active, without loss")
                .status(202)
                .returns(
                        SiteJson.SWITCH,
                        in -> new SiteJson.Switch(
                                in.site(), SiteCalls.of(in.admin()).switchTo(in.site())));
        api.change("removeSite", "DELETE", "/sites/{site}", "Removes the nodes of a standby site that is down")
                .returns(SiteJson.REMOVED, in -> {
                    SiteCalls.of(in.admin()).remove(in.site());
                    return in.site();
                });
    }
}
