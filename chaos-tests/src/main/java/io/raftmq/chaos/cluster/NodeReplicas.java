package io.raftmq.chaos.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The replicas of a node, as its {@code /status} lists them.
 *
 * @param quarantined the reasons, by group
 */
public record NodeReplicas(List<Replica> running, Map<String, String> quarantined) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A replica that runs; {@code term} is that in which it leads. */
    public record Replica(String group, boolean leading, long term, long applied) {}

    /** The name that nodes give a partition's Raft group. */
    public static String group(long topicUid, int partition) {
        return "g" + topicUid + "-" + partition;
    }

    /** Empty if the node does not answer within a second. */
    public static Optional<NodeReplicas> of(NodeLayout node) {
        try {
            return Optional.of(parse(Health.get(node, "/status")));
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    static NodeReplicas parse(String json) throws IOException {
        List<Replica> running = new ArrayList<>();
        for (JsonNode replica : JSON.readTree(json).path("partitions")) {
            running.add(new Replica(
                    group(
                            replica.path("uid").asLong(),
                            replica.path("partition").asInt()),
                    replica.path("leading").asBoolean(),
                    replica.path("term").asLong(),
                    replica.path("applied").asLong()));
        }
        return new NodeReplicas(running, NodeStatus.parse(json).quarantined());
    }

    /** The node's replica of a group, if it runs. */
    public Optional<Replica> replica(String group) {
        return running.stream().filter(replica -> replica.group().equals(group)).findFirst();
    }

    /** Whether the node has started a replica of the group, whatever became of it. */
    public boolean hasStarted(String group) {
        return replica(group).isPresent() || quarantined.containsKey(group);
    }
}
