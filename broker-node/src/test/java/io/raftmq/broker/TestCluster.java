package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.CreateTopicResponse;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.PartitionInfo;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.client.wire.proto.TopicSettings;
import io.raftmq.simulation.Host;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Whole nodes in this process that make a cluster, and a client of the barest kind. May be used by several threads. */
sealed class TestCluster implements AutoCloseable permits SharedCluster {
    private static final long PRODUCER = 77;

    private Path dir;
    private final Map<Integer, Map<String, String>> settings = new HashMap<>();
    private final Map<Integer, BrokerNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<Integer, Host> hosts = new ConcurrentSkipListMap<>();

    /** Founds a cluster of nodes 1 to {@code founders}; waits until it serves. */
    TestCluster(Path dir, int founders, Map<String, String> more) throws Exception {
        this(dir, founders, id -> more);
    }

    /** The same, with settings by node id. */
    TestCluster(Path dir, int founders, IntFunction<Map<String, String>> more) throws Exception {
        form(dir, founders, more);
    }

    /** Has no nodes until {@link #form} is called. */
    TestCluster() {}

    final void form(Path dir, int founders, IntFunction<Map<String, String>> more) throws Exception {
        this.dir = dir;
        List<String> list = new ArrayList<>();
        for (int id = 1; id <= founders; id++) {
            int raft = Nodes.freePort();
            int client = Nodes.freePort();
            list.add(id + "@127.0.0.1:" + raft + ":" + client);
            settings.put(id, new HashMap<>(more.apply(id)));
            settings.get(id).put("client.port", Integer.toString(client));
            settings.get(id).put("raft.port", Integer.toString(raft));
        }
        settings.values().forEach(each -> each.put("cluster.initial", String.join(",", list)));
        startTogether(IntStream.rangeClosed(1, founders).toArray());
        // The last founder's registration raises the feature level, and the others are ready before they apply it.
        Nodes.awaitMetadataSpread(nodes.values());
    }

    /** Has another node join; waits until it is ready. */
    void join(int id) throws Exception {
        Map<String, String> own = new HashMap<>(Objects.requireNonNull(settings.get(1)));
        own.put("client.port", Integer.toString(Nodes.freePort()));
        own.put("raft.port", Integer.toString(Nodes.freePort()));
        settings.put(id, own);
        start(id);
        Nodes.awaitMetadataSpread(nodes.values());
    }

    /** Starts a node that was stopped; waits until it is ready. */
    void start(int id) throws Exception {
        startWithoutWaiting(id);
        awaitReady(id);
    }

    void startWithoutWaiting(int id) {
        nodes.put(id, open(id));
    }

    /** Starts nodes that need each other to become ready. */
    void startTogether(int... ids) throws Exception {
        IntStream.of(ids)
                .mapToObj(id ->
                        CompletableFuture.runAsync(() -> nodes.put(id, open(id)), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        for (int id : ids) {
            awaitReady(id);
        }
    }

    /** Stops a node and starts it with other settings; waits until it is ready. */
    void restartWith(int id, Map<String, String> changed) throws Exception {
        stop(id);
        Objects.requireNonNull(settings.get(id)).putAll(changed);
        start(id);
    }

    /** Stops a node and keeps its data. */
    void stop(int id) {
        BrokerNode running = nodes.remove(id);
        if (running != null) {
            running.close();
        }
    }

    /** Stops a node without transferring leadership. */
    void abort(int id) {
        BrokerNode running = nodes.remove(id);
        if (running != null) {
            running.abort();
        }
    }

    List<BrokerNode> running() {
        return List.copyOf(nodes.values());
    }

    boolean isRunning(int id) {
        return nodes.containsKey(id);
    }

    void awaitReady(int id) throws Exception {
        Nodes.await(
                "node " + id + " ready", () -> node(id).view().notReadyBecause().isEmpty());
    }

    BrokerNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /** The node's host, for injecting faults. It stays the same across restarts. */
    Host host(int id) {
        return hosts.computeIfAbsent(id, key -> new Host("n" + id));
    }

    /** The client addresses of the running nodes. */
    String bootstrap() {
        return nodes.values().stream()
                .map(node -> "127.0.0.1:" + node.clientPort())
                .collect(Collectors.joining(","));
    }

    /** What a configuration file of the node would hold. */
    Map<String, String> settings(int id) {
        return Map.copyOf(settings.get(id));
    }

    Path directory(int id) {
        return dir.resolve("n" + id);
    }

    /** Asks the running node with the lowest id. */
    WireProbe.Reply ask(ApiKey<?, ?> api, MessageLite request) throws IOException {
        try (WireProbe probe = new WireProbe(nodes.values().iterator().next().clientPort())) {
            return probe.ask(api, request);
        }
    }

    /** Asks again while the answer is that it may be asked again, as when no node leads the metadata group. */
    WireProbe.Reply askUntilDecided(ApiKey<?, ?> api, MessageLite request) throws Exception {
        WireProbe.Reply[] reply = new WireProbe.Reply[1];
        Nodes.await(api + " decided", () -> {
            reply[0] = ask(api, request);
            return !reply[0].failed() || reply[0].code().retry() == ErrorCode.Retry.NEVER;
        });
        return reply[0];
    }

    MetadataResponse metadata() throws IOException {
        return ask(ApiKey.METADATA, MetadataRequest.getDefaultInstance()).as(MetadataResponse.parser());
    }

    /** Creates a topic of three replicas; answers its uid. */
    long createTopic(String name, int partitions) throws Exception {
        return createTopic(name, partitions, TopicSettings.getDefaultInstance());
    }

    long createTopic(String name, int partitions, TopicSettings topicSettings) throws Exception {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setSettings(topicSettings)
                .build();
        WireProbe.Reply reply = askUntilDecided(ApiKey.CREATE_TOPIC, request);
        if (reply.failed() && reply.code() == ErrorCode.TOPIC_EXISTS) {
            return uidOf(name); // created by a request whose answer was lost
        }
        return reply.as(CreateTopicResponse.parser()).getTopic().getUid();
    }

    private long uidOf(String topic) throws Exception {
        MetadataRequest request = MetadataRequest.newBuilder().addTopics(topic).build();
        long[] uid = new long[1];
        Nodes.await(topic + " is known", () -> {
            uid[0] = ask(ApiKey.METADATA, request)
                    .as(MetadataResponse.parser())
                    .getTopics(0)
                    .getUid();
            return uid[0] != 0;
        });
        return uid[0];
    }

    /** What the metadata says of a topic's first partition; waits for a node that has heard of the topic. */
    PartitionInfo partition(long uid) throws Exception {
        PartitionInfo[] found = new PartitionInfo[1];
        Nodes.await("topic " + uid, () -> {
            metadata().getTopicsList().stream()
                    .filter(topic -> topic.getUid() == uid)
                    .forEach(topic -> found[0] = topic.getPartitions(0));
            return found[0] != null;
        });
        return found[0];
    }

    /** Returns once the node leads to which the balance would move the lead of a fresh topic within its first seconds. */
    void awaitPreferredLeader(long uid) throws Exception {
        Nodes.await("led by the preferred node", () -> {
            PartitionInfo partition = partition(uid);
            return partition.getLeader() == partition.getReplicas(0);
        });
        Nodes.awaitMetadataSpread(nodes.values());
    }

    /** A metric without labels, added up over the running nodes. */
    double metric(String name) throws IOException {
        double sum = 0;
        for (BrokerNode node : nodes.values()) {
            URL url = URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics")
                    .toURL();
            try (InputStream in = url.openStream()) {
                String value = new String(in.readAllBytes(), UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(name + " "))
                        .findFirst()
                        .orElseThrow();
                sum += Double.parseDouble(value.substring(name.length() + 1));
            }
        }
        return sum;
    }

    /** The running node that leads the metadata group; waits for one. */
    int metaLeader() throws Exception {
        int[] leader = {-1};
        Nodes.await("a metadata leader", () -> {
            leader[0] = metadata().getMetaLeader();
            return nodes.containsKey(leader[0]);
        });
        return leader[0];
    }

    /** The running node that leads a topic's first partition; waits for one. */
    int leaderOf(long uid) throws Exception {
        int[] leader = {-1};
        Nodes.await("a leader", () -> {
            leader[0] = partition(uid).getLeader();
            return nodes.containsKey(leader[0]);
        });
        return leader[0];
    }

    /** Sends as an idempotent producer, again after every failure: a message is stored once. Answers its offset. */
    long produce(long uid, int number) throws Exception {
        return produce(uid, number, body(number).getBytes(UTF_8));
    }

    long produce(long uid, int sequence, byte[] body) throws Exception {
        ProduceRequest request = ProduceRequest.newBuilder().setTopicUid(uid).build();
        return askLeader(
                        uid,
                        ApiKey.PRODUCE,
                        request,
                        WireProbe.batch(PRODUCER, sequence, body),
                        reply -> !reply.failed())
                .as(ProduceResponse.parser())
                .getBaseOffset();
    }

    /** Repeats a request to the leader of a topic's first partition until the response is the expected one. */
    WireProbe.Reply askLeader(
            long uid, ApiKey<?, ?> api, MessageLite request, byte[] payload, Predicate<WireProbe.Reply> expected)
            throws Exception {
        WireProbe.Reply[] reply = new WireProbe.Reply[1];
        Nodes.await("the response to " + api, () -> {
            try (WireProbe probe = new WireProbe(node(leaderOf(uid)).clientPort())) {
                reply[0] = probe.ask(api, request, payload);
                return expected.test(reply[0]);
            }
        });
        return reply[0];
    }

    /** Everything in a topic's first partition, from its leader. */
    List<String> fetchAll(long uid) throws Exception {
        List<String> bodies = new ArrayList<>();
        Nodes.await("a fetch answered", () -> {
            bodies.clear();
            try (WireProbe probe = new WireProbe(node(leaderOf(uid)).clientPort())) {
                while (true) {
                    WireProbe.Reply reply = probe.ask(
                            ApiKey.FETCH,
                            FetchRequest.newBuilder()
                                    .setTopicUid(uid)
                                    .setOffset(bodies.size())
                                    .build());
                    if (reply.failed()) {
                        return false;
                    }
                    int at = 0;
                    List<Integer> lengths = reply.as(FetchResponse.parser()).getBatchesList().stream()
                            .map(batch -> batch.getLength())
                            .toList();
                    for (int length : lengths) {
                        bodies.add(
                                new String(reply.payload(), at + BatchHeader.SIZE, length - BatchHeader.SIZE, UTF_8));
                        at += length;
                    }
                    if (lengths.isEmpty()) {
                        return true;
                    }
                }
            }
        });
        return bodies;
    }

    /** The bodies of messages 0 to {@code count} - 1 as {@link #produce} sends them. */
    static List<String> bodies(int count) {
        return IntStream.range(0, count).mapToObj(TestCluster::body).toList();
    }

    static String body(int number) {
        return "message-" + number;
    }

    @Override
    public void close() {
        nodes.values().parallelStream().forEach(BrokerNode::close);
        nodes.clear(); // a static field would keep their direct buffers until the last test
        Nodes.assertNoFatalErrors();
    }

    private BrokerNode open(int id) {
        try {
            return Nodes.start(host(id), Nodes.config(id, directory(id), settings.getOrDefault(id, Map.of())));
        } catch (Exception e) {
            throw new AssertionError("node " + id, e);
        }
    }
}
