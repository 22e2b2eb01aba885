package io.raftmq.broker.web;

import io.raftmq.broker.admin.CorruptionLines;
import io.raftmq.broker.admin.LeaderlessLines;
import io.raftmq.broker.admin.NodeMetrics;
import io.raftmq.broker.admin.NodeView;
import io.raftmq.broker.admin.StatusJson;
import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.Router;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.broker.web.http.WebResponse;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The routes for monitoring.
 *
 * <ul>
 *   <li>{@code /health/live}: 200 while the process runs
 *   <li>{@code /health/ready}: 200 when the node serves, else 503 and the reasons, one a line; quarantined replicas
 *       and unrepaired corruption too, and partitions without a leader
 *   <li>{@code /health/serving}: 200 while a load balancer should send clients here
 *   <li>{@code /metrics}: for Prometheus
 *   <li>{@code /status}: JSON, see {@link StatusJson}
 * </ul>
 *
 * Health is answered from the start, the rest after {@link #show}: a node may wait long for the others of a new cluster,
 * and its supervisor must not take it for dead.
 */
public final class MonitoringRoutes implements AutoCloseable {
    private final Router router;
    private final Supplier<String> waitsFor;
    private volatile @Nullable NodeView node;
    private volatile @Nullable NodeMetrics metrics;

    /** @param waitsFor why the node is not ready before {@link #show} */
    public MonitoringRoutes(Router router, Supplier<String> waitsFor) {
        this.router = router;
        this.waitsFor = waitsFor;
        router.get("/health/live", Need.HEALTH, request -> WebResponse.text("live\n"));
        router.get("/health/ready", Need.HEALTH, request -> ready());
        router.get("/health/serving", Need.HEALTH, this::serving);
    }

    /** Reports on the node from now on. Close the server before any part of the node. */
    public void show(NodeView shown) {
        NodeMetrics measured = new NodeMetrics(shown);
        metrics = measured;
        router.get(
                "/metrics",
                Need.MONITORING,
                request -> WebResponse.of("text/plain; version=0.0.4; charset=utf-8", measured.scrape()));
        router.get("/status", Need.MONITORING, request -> WebResponse.of("application/json", StatusJson.of(shown)));
        node = shown;
    }

    /** Ends {@link #show}. May be called again. */
    @Override
    public void close() {
        node = null;
        NodeMetrics measured = metrics;
        if (measured != null) {
            measured.close();
        }
    }

    /** With a status of its own for a node that stops, a balancer can let that node's connections finish. */
    private WebResponse serving(WebRequest request) {
        int stopping = request.query().integer("stopping", 400, 599, HttpURLConnection.HTTP_UNAVAILABLE);
        NodeView shown = node;
        Optional<String> reason = shown == null
                ? Optional.of(waitsFor.get())
                : shown.server().serving().notServingBecause();
        int status =
                shown != null && shown.server().serving().isLeaving() ? stopping : HttpURLConnection.HTTP_UNAVAILABLE;
        return reason.map(why -> WebResponse.text(why + "\n").withStatus(status))
                .orElse(WebResponse.text("serving\n"));
    }

    /** Quarantined replicas, and those beyond the limit, are told and make no node unready: it serves its others. */
    private WebResponse ready() {
        NodeView shown = node;
        List<String> reasons = shown == null ? List.of(waitsFor.get()) : shown.readinessFailures();
        if (reasons.isEmpty() && !router.isComplete()) {
            reasons = List.of("the HTTP API is starting");
        }
        int status = reasons.isEmpty() ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE;
        StringBuilder lines = new StringBuilder(reasons.isEmpty() ? "ready" : String.join("\n", reasons));
        if (shown != null) {
            shown.host()
                    .replicaLimit()
                    .problem()
                    .ifPresent(why -> lines.append("\nover capacity: ").append(why));
            shown.host()
                    .quarantined()
                    .forEach((id, why) -> lines.append("\nquarantined ")
                            .append(id)
                            .append(": ")
                            .append(why));
            shown.host()
                    .keptForSafety()
                    .forEach(id -> lines.append("\nnot erased ")
                            .append(id)
                            .append(": this replica has committed entries that the partition's leader lacks"));
            CorruptionLines.of(shown.store().scrubber(), shown.meta().image())
                    .forEach(line -> lines.append('\n').append(line));
            if (reasons.isEmpty()) {
                LeaderlessLines.of(shown).forEach(line -> lines.append('\n').append(line));
            }
        }
        return WebResponse.text(lines.append('\n').toString()).withStatus(status);
    }
}
