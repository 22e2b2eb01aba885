package io.raftmq.client.admin;

import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.PingResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks each node for its version, which is not part of the replicated metadata. Thread-safe. */
final class VersionCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final PingRequest REQUEST =
            PingRequest.newBuilder().setWithVersion(true).build();

    private final ClusterCalls cluster;
    private final MetadataCalls metadata;

    VersionCalls(ClusterCalls cluster, MetadataCalls metadata) {
        this.cluster = cluster;
        this.metadata = metadata;
    }

    Map<Integer, String> byNode() {
        MetadataResponse known = metadata.metadata(List.of());
        Map<Integer, CompletableFuture<String>> pending = new TreeMap<>();
        for (NodeInfo node : known.getNodesList()) {
            // Without a metadata leader nobody knows which nodes are alive.
            if (node.getPort() > 0 && (node.getAlive() || known.getMetaLeader() < 0)) {
                pending.put(node.getId(), ask(node));
            }
        }
        Map<Integer, String> versions = new TreeMap<>();
        pending.forEach((id, version) -> versions.put(id, Blocking.await(version)));
        versions.values().removeIf(String::isEmpty);
        return Collections.unmodifiableMap(versions);
    }

    private CompletableFuture<String> ask(NodeInfo node) {
        Endpoint address = new Endpoint(node.getHost(), node.getPort());
        return cluster.callNode(node.getId(), address, ApiKey.PING, REQUEST, TIMEOUT)
                .thenApply(PingResponse::getVersion)
                .exceptionally(unreachable -> "");
    }
}
