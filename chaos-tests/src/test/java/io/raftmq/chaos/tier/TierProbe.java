package io.raftmq.chaos.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.client.Admin;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Observes a cluster's tier from outside.
 *
 * @param nodes the HTTP addresses of all nodes
 */
public record TierProbe(Admin admin, List<String> nodes, TestStore store) {
    /** With this, messages leave the local logs as soon as they can. */
    public static final TopicSettings ARCHIVE_AT_ONCE =
            TopicSettings.defaults().withLocalRetention(Duration.ofMillis(1));

    public static final String READ_BYTES = "raftmq_tier_read_bytes_total";
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Waits until every message of the topic is in a committed chunk. */
    public void awaitUploaded(String topic) throws Exception {
        awaitNone("partitions that are not uploaded", () -> {
            PartitionUsage.Report usage = admin.usage(List.of(topic));
            return usage.unavailable().isEmpty()
                    ? usage.partitions().stream()
                            .filter(each -> each.tier() == null || each.tier().unarchivedBytes() > 0)
                            .toList()
                    : usage.unavailable();
        });
    }

    /** Waits until the topic's messages are only in the store. */
    public void awaitArchived(String topic) throws Exception {
        awaitUploaded(topic);
        awaitNone("replicas that still hold archived entries", () -> {
            List<JsonNode> holding = new ArrayList<>();
            for (String node : nodes) {
                for (JsonNode replica : replicas(node, topic)) {
                    long firstIndex = replica.required("first_index").asLong();
                    if (keys(
                                    replica.get("uid").asLong(),
                                    replica.get("partition").asInt())
                            .stream()
                            .flatMap(key -> ChunkKey.parse(key).stream())
                            .anyMatch(chunk -> chunk.lastIndex() >= firstIndex)) {
                        holding.add(replica);
                    }
                }
            }
            return holding;
        });
    }

    /**
     * Waits until each partition of an idle topic has objects, and they form one chain.
     *
     * @param age of the topic. Listings come at doubling intervals, so the next may be that far away
     */
    public void awaitNoOrphans(String topic, Duration age) throws Exception {
        awaitUploaded(topic);
        TopicDescription description = admin.describeTopic(topic).orElseThrow();
        for (TopicDescription.Partition partition : description.partitions()) {
            awaitNone("anomalies in the archive of " + topic, TIMEOUT.plus(age), () -> {
                Set<String> keys = keys(description.uid(), partition.partition());
                return keys.isEmpty() ? List.of("no object for " + partition) : ChunkKey.anomalies(keys);
            });
        }
    }

    private Set<String> keys(long topicUid, int partition) throws IOException {
        return store.keys(topicUid + "-" + partition + "/");
    }

    /** A node's replicas of the topic, as its status lists them. */
    public static List<JsonNode> replicas(String node, String topic) throws IOException {
        return JSON.readTree(get(node, "/status")).required("partitions").findParents("topic").stream()
                .filter(replica -> replica.get("topic").asText().equals(topic))
                .toList();
    }

    /** The sum over all nodes of a metric without labels. */
    public long total(String metric) throws IOException {
        long total = 0;
        for (String node : nodes) {
            total += metric(node, metric);
        }
        return total;
    }

    public static long metric(String node, String name) throws IOException {
        return get(node, "/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError(node + " has no metric " + name));
    }

    public static String get(String node, String path) throws IOException {
        URLConnection connection = URI.create("http://" + node + path).toURL().openConnection();
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    /** Waits until nothing remains, and otherwise fails with what does. */
    public static void awaitNone(String what, Callable<Collection<?>> remaining) throws Exception {
        awaitNone(what, TIMEOUT, remaining);
    }

    private static void awaitNone(String what, Duration timeout, Callable<Collection<?>> remaining) throws Exception {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Collection<?> left; !(left = remaining.call()).isEmpty(); Thread.sleep(250)) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(what + " after " + timeout + ": " + left);
            }
        }
    }
}
