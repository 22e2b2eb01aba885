package io.raftmq.broker.system.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Popped;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageResponse;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Frame;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Readers of all protocols, spread over the nodes. Each has a connection and a group of its own, retries refusals, and must get every
 * message of a partition as its first attempt.
 */
record ReaderCrowd(List<Ports> nodes, String topic, long topicUid, int messages, int bodyBytes) {
    private static final ObjectMapper JSON = new ObjectMapper();

    record Ports(int client, int classic, int grpc, int http) {}

    /** One request, which adds the offsets that it got. */
    private interface Read {
        void into(Set<Long> offsets) throws Exception;
    }

    void read(int readers) throws Exception {
        List<Callable<Boolean>> all = new ArrayList<>();
        for (int i = 0; i < readers; i++) {
            int number = i;
            all.add(() -> readAs(number));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> reader : threads.invokeAll(all, 4, TimeUnit.MINUTES)) {
                reader.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean readAs(int number) throws Exception {
        Ports node = nodes.get(number % nodes.size());
        String group = topic + "-" + number;
        switch (number % 5) {
            case 0 -> untilAll(this::fetch);
            case 1 ->
                untilAll(
                        number % 2 == 1 ? offsets -> pull(node, group, offsets) : offsets -> pop(node, group, offsets));
            case 2 -> {
                try (GrpcProbe probe = new GrpcProbe("127.0.0.1", node.grpc, null)) {
                    untilAll(offsets -> receive(probe, group, offsets));
                }
            }
            case 3 ->
                untilAll(offsets -> {
                    String request = "{\"topic\":\"" + topic + "\",\"max\":10,\"wait\":\"20s\",\"lease\":\"10m\"}";
                    for (JsonNode message :
                            http(node, "/groups/" + group + "/receive", request).path("messages")) {
                        assertThat(message.get("attempt").asInt()).isOne();
                        add(message, offsets);
                    }
                });
            default ->
                untilAll(offsets -> add(
                        http(node, "/topics/" + topic + "/partitions/0/messages/" + offsets.size(), null), offsets));
        }
        return true;
    }

    private void untilAll(Read read) throws Exception {
        Set<Long> offsets = new TreeSet<>();
        for (read.into(offsets); offsets.size() < messages; read.into(offsets)) {
            Thread.sleep(20);
        }
    }

    private void fetch(Set<Long> offsets) throws Exception {
        for (Ports node : nodes) {
            try (WireProbe probe = new WireProbe(node.client)) {
                WireProbe.Reply reply = probe.ask(
                        ApiKey.FETCH,
                        FetchRequest.newBuilder()
                                .setTopicUid(topicUid)
                                .setOffset(offsets.size())
                                .build());
                if ((reply.flags() & Frame.ERROR) == 0) {
                    StoredRecord.decode(
                            reply.as(FetchResponse.parser()).getBatchesList(),
                            ByteBuffer.wrap(reply.payload()),
                            stored -> offsets.add(stored.offset()));
                }
            }
        }
    }

    private void pull(Ports node, String group, Set<Long> offsets) throws Exception {
        try (RemotingProbe probe = new RemotingProbe(":" + node.classic, null)) {
            Command response = probe.ask(
                    new RemotingRequests(topic, group, group, topicUid).of(11, "queueOffset", "" + offsets.size()));
            ByteBuffer body = ByteBuffer.wrap(response.body());
            for (int at = 0; at < body.limit(); at += body.getInt(at)) {
                assertThat(body.getInt(at)).isGreaterThan(bodyBytes);
                offsets.add(body.getLong(at + 20));
            }
        }
    }

    private void pop(Ports node, String group, Set<Long> offsets) throws Exception {
        try (RemotingProbe probe = new RemotingProbe(":" + node.classic, null)) {
            Command request = new RemotingRequests(topic, group, group, topicUid).of(200_050, "pollTime", "20000");
            for (Popped message : Popped.in(probe.ask(request))) {
                assertThat(message.reconsumeTimes()).isZero();
                offsets.add(message.offset());
            }
        }
    }

    private void receive(GrpcProbe probe, String group, Set<Long> offsets) throws Exception {
        GrpcProbe.Call call = probe.open(
                "ReceiveMessage",
                new GrpcRequests(topic, group)
                        .receive()
                        .setLongPollingTimeout(ProtoTimes.duration(20_000))
                        .build());
        assertThat(call.end().isOk()).as("%s", call.end()).isTrue();
        for (byte[] bytes : call.responses) {
            ReceiveMessageResponse response = ReceiveMessageResponse.parseFrom(bytes);
            if (response.hasMessage()) {
                assertThat(response.getMessage().getBody().size()).isEqualTo(bodyBytes);
                assertThat(response.getMessage().getSystemProperties().getDeliveryAttempt())
                        .isOne();
                offsets.add(response.getMessage().getSystemProperties().getQueueOffset());
            }
        }
    }

    private void add(JsonNode message, Set<Long> offsets) {
        if (!message.isMissingNode()) {
            assertThat(Base64.getDecoder().decode(message.get("bodyBase64").asText()).length)
                    .isEqualTo(bodyBytes);
            offsets.add(message.get("offset").asLong());
        }
    }

    /** A missing node if the request is to be retried. */
    static JsonNode http(Ports node, String path, String post) throws Exception {
        HttpURLConnection http = (HttpURLConnection) URI.create("http://127.0.0.1:" + node.http + "/api/v1" + path)
                .toURL()
                .openConnection();
        if (post != null) {
            http.setRequestProperty("Content-Type", "application/json");
            http.setDoOutput(true);
            http.getOutputStream().write(post.getBytes(UTF_8));
        }
        int status = http.getResponseCode();
        try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
            JsonNode body = JSON.readTree(in);
            assertThat(status).as(body::toString).isIn(200, 201, 503, 504);
            return status < 400 ? body : JSON.missingNode();
        }
    }
}
