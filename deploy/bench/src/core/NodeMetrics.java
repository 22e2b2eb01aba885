package peers;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** RaftMQ's counters at one moment, summed over labels and the nodes in http=HOST:PORT,... Without that option there are none. */
final class NodeMetrics {
    private static final int TIMEOUT_MS = 30_000;
    private static final int FOLLOWERS = 2;

    private final Map<String, Double> sums = new HashMap<>();

    private NodeMetrics() {}

    static NodeMetrics read() throws IOException {
        NodeMetrics metrics = new NodeMetrics();
        if (Bench.opt.containsKey("http")) {
            for (String node : Bench.opt.get("http").split(",")) {
                metrics.add(node);
            }
        }
        return metrics;
    }

    private void add(String node) throws IOException {
        URLConnection connection = URI.create("http://" + node + "/metrics").toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream page = connection.getInputStream()) {
            new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> line.startsWith("raftmq_")).forEach(line -> {
                int labels = line.indexOf('{'), value = line.lastIndexOf(' ');
                String name = line.substring(0, labels < 0 ? value : labels);
                if (name.endsWith("_total") || name.endsWith("_count")) {
                    sums.merge(name, Double.parseDouble(line.substring(value)), Double::sum);
                }
            });
        }
    }

    double growthSince(NodeMetrics earlier, String name) {
        if (!sums.containsKey(name)) {
            throw new IllegalStateException("the nodes have no metric " + name);
        }
        return sums.get(name) - earlier.sums.getOrDefault(name, 0.0);
    }

    /** Adds the replication work since this reading to the result. */
    void recordWorkOf(long messages) throws IOException {
        if (sums.isEmpty()) {
            return;
        }
        NodeMetrics now = read();
        Bench.res.put("entriesPerMsg", now.growthSince(this, "raftmq_raft_entries_received_total") / FOLLOWERS / messages);
        Bench.res.put("heartbeatsPerMsg", now.growthSince(this, "raftmq_raft_heartbeats_received_total") / messages);
        Bench.res.put("fsyncsPerMsg", now.growthSince(this, "raftmq_log_fsyncs_total") / messages);
        Bench.res.put("electionsSoFar", now.sums.getOrDefault("raftmq_election_seconds_count", 0.0).longValue());
    }
}
