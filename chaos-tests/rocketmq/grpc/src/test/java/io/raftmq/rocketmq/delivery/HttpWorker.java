package io.raftmq.rocketmq.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.rocketmq.Loops;
import io.raftmq.rocketmq.grpc.Fixture;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A consumer on the HTTP API. Each request goes to the next node, as behind a load balancer. */
final class HttpWorker {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final List<String> nodes;
    private final Member member;
    private int requests;

    private static final class WrongModeException extends IOException {
        WrongModeException(String message) {
            super(message);
        }
    }

    HttpWorker(List<String> nodes, Member member) {
        this.nodes = nodes;
        this.member = member;
    }

    /** The first receive subscribes. Later failures are repeated, as an application would. */
    AutoCloseable start() throws Exception {
        JsonNode[] first = new JsonNode[1];
        Fixture.await("the end of the former members", () -> {
            try {
                first[0] = receive("0s");
                return true;
            } catch (WrongModeException notYet) {
                return false;
            }
        });
        Loops loop = new Loops();
        loop.add(20, count -> {
            try {
                process(count == 0 ? first[0] : receive("1s"));
            } catch (IOException e) {
                System.err.println(member.group().name() + ": " + e);
                Thread.sleep(200);
            }
        });
        return loop;
    }

    private JsonNode receive(String wait) throws IOException, InterruptedException {
        return post("receive", Map.of("subscriptions", member.subscriptions(), "max", 8, "wait", wait, "lease", "20s"))
                .path("messages");
    }

    private void process(JsonNode messages) throws IOException, InterruptedException {
        for (JsonNode message : messages) {
            String receipt = message.get("receipt").asText();
            if (member.listener().test(message.get("body").asText())) {
                post("ack", Map.of("receipts", List.of(receipt)));
            } else {
                post("retry", Map.of("receipt", receipt));
            }
        }
    }

    private JsonNode post(String action, Map<String, Object> body) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return postToNextNode(action, body);
            } catch (ConnectException nodeDown) {
                if (attempt >= nodes.size()) {
                    throw nodeDown;
                }
            }
        }
    }

    private JsonNode postToNextNode(String action, Map<String, Object> body) throws IOException, InterruptedException {
        String node = nodes.get(requests++ % nodes.size());
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + node + "/api/v1/groups/"
                                + member.group().name() + "/" + action))
                        .header("Content-Type", "application/json")
                        .timeout(Duration.ofMillis(Site.TIMEOUT_MS))
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        // A new metadata leader waits one session timeout before it lets a group change its mode.
        if (response.body().contains("WRONG_GROUP_MODE") || response.body().contains("has live members; retry")) {
            throw new WrongModeException(response.body());
        }
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.body());
        }
        return JSON.readTree(response.body());
    }
}
