package io.raftmq.broker.admin;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.FrontEnd;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.wire.Build;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.RaftGroup;
import java.util.Comparator;

/**
 * The answer of {@code /status}:
 *
 * <pre>
 * {"id":1, "pid":123, "cluster":"...", "ready":true, "client":"127.0.0.1:9711", "raft":"127.0.0.1:9712",
 *  "namesrv":"127.0.0.1:9876", "rocketmq_broker":"127.0.0.1:10911", "grpc":"127.0.0.1:8081",
 *  "feature_level":3, "version":"0.1.0+3fcdf6271a2b",
 *  "metadata":{"index":17,"leader":2}, "disk_used_percent":41,
 *  "partitions":[{"topic":"t","uid":1,"partition":0,"leading":true,"term":3,"applied":12,"first_index":1}],
 *  "quarantined":[{"group":"g1-2","why":"..."}]}
 * </pre>
 */
public final class StatusJson {
    private static final ObjectMapper JSON = new ObjectMapper();

    private StatusJson() {}

    public static String of(NodeView node) {
        MetadataImage image = node.meta().image();
        ObjectNode status = JSON.createObjectNode();
        status.put("id", node.config().nodeId());
        status.put("pid", ProcessHandle.current().pid());
        status.put("cluster", image.clusterId());
        status.put("ready", node.readinessFailures().isEmpty());
        status.put(
                "client",
                node.config().advertisedHost() + ":"
                        + node.config()
                                .defaultListener()
                                .client()
                                .advertisedOr(node.server().port()));
        status.put("raft", node.config().advertisedHost() + ":" + node.config().raftPort());
        for (FrontEnd<?> front : node.frontEnds().all()) {
            front.forEachAddress((key, address) -> status.put(key, address.orElse(null)));
        }
        status.put("feature_level", image.featureLevel());
        status.put("version", Build.CURRENT.fullVersion());
        status.putObject("metadata")
                .put("index", image.index())
                .put("leader", node.meta().leaderNode());
        status.put("disk_used_percent", node.disk().usedPercent());
        ArrayNode partitions = status.putArray("partitions");
        node.partitions().all().stream()
                .sorted(Comparator.comparing(PartitionRuntime::id))
                .forEach(partition -> add(partitions.addObject(), partition, image));
        ArrayNode quarantined = status.putArray("quarantined");
        node.host()
                .quarantined()
                .forEach((id, why) ->
                        quarantined.addObject().put("group", id.toString()).put("why", why));
        return status.toString();
    }

    private static void add(ObjectNode json, PartitionRuntime partition, MetadataImage image) {
        RaftGroup group = partition.group();
        json.put(
                "topic", image.topic(partition.id().topicUid()).map(Topic::name).orElse(""));
        json.put("uid", partition.id().topicUid());
        json.put("partition", partition.id().partition());
        json.put("leading", partition.status().leads());
        json.put("term", partition.status().servingTerm());
        json.put("applied", partition.status().appliedIndex());
        json.put("first_index", group == null ? 0 : group.firstIndex());
        json.put(
                "leader",
                group == null ? "" : group.leader().map(Object::toString).orElse(""));
    }
}
