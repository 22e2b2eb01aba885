package io.raftmq.broker;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.admin.NodeView;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.web.MonitoringRoutes;
import io.raftmq.broker.web.console.Console;
import io.raftmq.broker.web.http.Route;
import io.raftmq.broker.web.http.Router;
import io.raftmq.broker.web.http.WebServer;
import io.raftmq.broker.web.inprocess.InProcessClients;
import io.raftmq.broker.web.rest.RestApi;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles what the HTTP port serves: health from the start, the rest as the node's parts come up. */
final class HttpPort implements AutoCloseable {
    private final BrokerConfig config;
    private final Router router = new Router();
    private final MonitoringRoutes monitoring;
    private final WebServer server;
    private final List<Route> whileStarting;
    private volatile @Nullable InProcessClients clients;

    /** @param waitsFor why the node is not ready while it has nothing to show */
    HttpPort(BrokerConfig config, Access access, Supplier<String> waitsFor) throws IOException {
        this.config = config;
        router.setComplete(false);
        monitoring = new MonitoringRoutes(router, waitsFor);
        server = new WebServer(config, access, router);
        whileStarting = router.routes();
    }

    void show(NodeView view) {
        monitoring.show(view);
    }

    /** Called once the node serves requests. Routes that call the cluster are added here. */
    void serve(NodeView view, GatewayServices services) {
        InProcessClients started = new InProcessClients(
                services,
                config.advertisedHost(),
                config.defaultListener().client().advertisedOr(view.server().port()));
        clients = started;
        server.serve(started);
        view.counters().limits().add(server::measure);
        view.counters().limits().add(started::measure);
        RestApi.addTo(router, view.stats()::cluster);
        Console.addTo(router, view.stats(), config.nodeId(), () -> view.meta().leaderNode(), services::defaults);
        router.setComplete(true);
    }

    Router router() {
        return router;
    }

    int port() {
        return server.port();
    }

    /** May be called again. */
    @Override
    public void close() {
        server.close();
        hide();
    }

    /** Undoes {@link #show} and {@link #serve}. The port stays open for health checks. */
    void hide() {
        router.resetTo(whileStarting);
        server.serve(null);
        InProcessClients started = clients;
        if (started != null) {
            started.close();
        }
        monitoring.close();
    }
}
