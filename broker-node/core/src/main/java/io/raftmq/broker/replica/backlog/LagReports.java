package io.raftmq.broker.replica.backlog;

import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.PartitionLags;
import io.raftmq.client.wire.proto.ReportLagsRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this node's readings to the others, one request at a time for each. A lost one is not repeated, since the next follows. */
final class LagReports {
    private static final Logger LOG = LoggerFactory.getLogger(LagReports.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int REQUEST_BYTES = 256 << 10;

    private final int nodeId;
    private final PeerLinks links;
    private final Map<GroupId, PartitionLags> fresh = new ConcurrentHashMap<>();
    private final Map<Integer, Map<GroupId, PartitionLags>> unsent = new HashMap<>();
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();

    LagReports(int nodeId, PeerLinks links) {
        this.nodeId = nodeId;
        this.links = links;
    }

    /** From any thread. */
    void add(GroupId partition, PartitionLags lags) {
        fresh.put(partition, lags);
    }

    /** From one thread. */
    void send(MetadataImage image) {
        Map<GroupId, PartitionLags> taken = new HashMap<>(fresh);
        taken.forEach(fresh::remove);
        unsent.keySet().retainAll(image.nodes().keySet());
        for (Node node : image.nodes().values()) {
            if (node.id() != nodeId && node.alive() && node.client().port() > 0) {
                Map<GroupId, PartitionLags> queue = unsent.computeIfAbsent(node.id(), id -> new LinkedHashMap<>());
                queue.putAll(taken);
                if (!queue.isEmpty() && inFlight.add(node.id())) {
                    send(node, queue.values().iterator());
                }
            } else {
                unsent.remove(node.id());
            }
        }
    }

    private void send(Node node, Iterator<PartitionLags> queue) {
        ReportLagsRequest.Builder request = ReportLagsRequest.newBuilder();
        int bytes = 0;
        while (queue.hasNext() && bytes < REQUEST_BYTES) {
            PartitionLags lags = queue.next();
            queue.remove();
            request.addPartitions(lags);
            bytes += lags.getSerializedSize();
        }
        var unused = links.call(
                        node.client().host(), node.client().port(), ApiKey.REPORT_LAGS, request.build(), TIMEOUT)
                .whenComplete((response, thrown) -> {
                    inFlight.remove(node.id());
                    if (thrown != null) {
                        LOG.debug("cannot report lags to node {}: {}", node.id(), thrown.toString());
                    }
                });
    }
}
