package io.raftmq.broker.web.rest;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.Router;
import io.raftmq.broker.web.http.WebResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Registers the HTTP API. */
public final class RestApi {

    static final String PREFIX = "/api/v1";

    private RestApi() {}

    /** @param stats supplies the cluster's figures */
    public static void addTo(Router router, Supplier<CompletableFuture<ClusterStats>> stats) {
        Operations api = new Operations();
        FigureRoutes.addTo(api, stats);
        ClusterRoutes.addTo(api, stats);
        ConfigRoutes.addTo(api);
        DiagnosisRoutes.addTo(api, stats);
        SiteRoutes.addTo(api, stats);
        TopicRoutes.addTo(api);
        Scans scans = new Scans();
        GroupRoutes.addTo(api, scans);
        SendRoutes.addTo(api);
        ReceiveRoutes.addTo(api);
        MessageRoutes.addTo(api, scans);
        PendingRoutes.addTo(api);
        DeadLetterRoutes.addTo(api, scans);
        UserRoutes.addTo(api);
        QuotaRoutes.addTo(api);
        for (Operation operation : api.all()) {
            router.addAsync(operation.method(), PREFIX + operation.path(), operation.need(), operation::handle);
        }
        router.get(PREFIX + "/openapi.json", Need.OPEN, request -> WebResponse.json(OpenApi.of(api.all())));
    }
}
