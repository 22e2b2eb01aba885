package io.raftmq.broker.replica.disk;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.record.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Trades disk statuses with the other nodes directly, so that it works when full disks have stopped the metadata group. Thread-safe. */
final class StatusExchange {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long WAIT_MS = 100;

    private final PeerLinks links;
    private final ClusterDisks disks;
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();

    StatusExchange(PeerLinks links, ClusterDisks disks) {
        this.links = links;
        this.disks = disks;
    }

    /** Sends this node's status, and waits briefly for the responses. A node that fails, or runs an older release, stays unknown. */
    void announce(MetadataImage image) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (Node node : image.nodes().values()) {
            if (node.id() != disks.nodeId()
                    && node.client().port() > 0
                    && node.maxFeatureLevel() >= FeatureLevel.DISK_FULL_POLICY
                    && inFlight.add(node.id())) {
                CompletableFuture<?> call = links.call(
                                node.client().host(),
                                node.client().port(),
                                ApiKey.DISK_STATUS,
                                disks.own().status(),
                                TIMEOUT)
                        .thenAccept(status -> {
                            if (status.getNodeId() == node.id()) {
                                disks.heard(status);
                            }
                        })
                        .handle((done, failure) -> inFlight.remove(node.id()));
                if (!image.sites().isStandby(node)) {
                    calls.add(call);
                }
            }
        }
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    void handle(Call call, DiskStatus status, MetadataImage image) {
        if (status.getNodeId() == disks.nodeId()
                || image.node(status.getNodeId()).isEmpty()) {
            call.fail(ErrorCode.UNKNOWN_NODE, "node " + status.getNodeId() + " is not another node of this cluster");
            return;
        }
        try {
            disks.heard(status);
            call.answer(disks.own().status());
        } catch (IllegalArgumentException e) {
            call.fail(ErrorCode.INVALID_ARGUMENT, "the status names an invalid partition");
        }
    }
}
