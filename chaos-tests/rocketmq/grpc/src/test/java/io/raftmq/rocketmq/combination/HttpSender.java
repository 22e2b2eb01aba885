package io.raftmq.rocketmq.combination;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends to each serving node in turn, and never retries. */
record HttpSender(Cluster cluster) implements Sender {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    public void send(TrackedMessage message) throws Exception {
        Map<String, Object> fields = new TreeMap<>(Map.of("body", message.body(), "tag", message.tag));
        switch (message.kind) {
            case FIFO -> fields.put("messageGroup", message.messageGroup());
            case TIMER ->
                fields.put(
                        "deliverAt", cluster.timeline.instant(message.dueAt()).toString());
            case EXPIRING -> fields.put("ttl", TrackedMessage.TIME_TO_LIVE.toSeconds() + "s");
            default -> {}
        }
        List<Integer> nodes = List.copyOf(cluster.serving);
        if (nodes.isEmpty()) {
            throw new IOException("no node serves");
        }
        post(cluster.http(nodes.get(message.number % nodes.size())), "topics/" + message.topic + "/messages", fields);
    }

    static String post(String node, String path, Map<String, Object> fields) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + node + "/api/v1/" + path))
                        .header("Content-Type", "application/json")
                        .timeout(Duration.ofSeconds(40))
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(fields)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.body());
        }
        return response.body();
    }

    @Override
    public void close() {}
}
