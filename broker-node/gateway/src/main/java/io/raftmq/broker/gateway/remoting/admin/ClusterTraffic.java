package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import io.raftmq.client.wire.proto.TrafficReport;
import io.raftmq.client.wire.proto.TrafficRequest;
import io.raftmq.client.wire.proto.TrafficWindow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects the nodes' traffic reports. Results complete on the exchange's event loop. Checks no permission. */
final class ClusterTraffic {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final GatewayContext context;

    ClusterTraffic(GatewayContext context) {
        this.context = context;
    }

    CompletableFuture<TrafficReport> ofThisNode(Exchange exchange) {
        return exchange.onLoop(context.peers().callHere(request(0, ""))).thenApply(GatewayResponse::getTraffic);
    }

    /**
     * The reports of all nodes that respond.
     *
     * @param topicUid 0 for all topics
     * @param group empty for all groups
     */
    CompletableFuture<List<TrafficReport>> of(Exchange exchange, long topicUid, String group) {
        GatewayRequest request = request(topicUid, group);
        List<CompletableFuture<GatewayResponse>> responses = new ArrayList<>();
        responses.add(context.peers().callHere(request));
        // A node that has just started may lead partitions before it has answered a poll.
        Map<Integer, Boolean> reachable = new TreeMap<>();
        exchange.image().nodes().forEach((id, node) -> reachable.put(id, node.alive()));
        context.nodes().all().forEach(gateway -> reachable.put(gateway.nodeId(), gateway.serving()));
        for (Map.Entry<Integer, Boolean> node : reachable.entrySet()) {
            if (node.getValue() && node.getKey() != context.node().config().nodeId()) {
                responses.add(context.peers()
                        .call(node.getKey(), request, TIMEOUT)
                        .exceptionally(thrown -> GatewayResponse.getDefaultInstance()));
            }
        }
        return exchange.onLoop(Futures.all(responses))
                .thenApply(all -> all.stream().map(GatewayResponse::getTraffic).toList());
    }

    static TrafficWindow sum(List<TrafficReport> reports, Function<TrafficReport, TrafficWindow> window) {
        return TrafficWindow.newBuilder()
                .setMessages(reports.stream()
                        .map(window)
                        .mapToLong(TrafficWindow::getMessages)
                        .sum())
                .setPerSecond(reports.stream()
                        .map(window)
                        .mapToDouble(TrafficWindow::getPerSecond)
                        .sum())
                .build();
    }

    private static GatewayRequest request(long topicUid, String group) {
        return GatewayRequest.newBuilder()
                .setTraffic(TrafficRequest.newBuilder().setTopicUid(topicUid).setGroup(group))
                .build();
    }
}
