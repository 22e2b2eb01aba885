package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** One node that serves RocketMQ clients and requires authentication, with a native client that holds the cluster key. */
final class GuardedGateway implements AutoCloseable {
    static final String KEY = "the-key-of-this-test-cluster-0123456789";
    static final char[] PASSWORD = "correct horse".toCharArray();

    /** Null once closed: a static field of a test class would keep its direct buffers until the last test. */
    BrokerNode node;

    private final RaftMqClient root;

    /** @param keys the lines of the key file */
    GuardedGateway(Path dir, List<String> keys, Map<String, String> more) throws Exception {
        Map<String, String> settings = settings(dir, keys);
        settings.putAll(more);
        node = Nodes.start(Nodes.config(1, dir.resolve("data"), settings));
        Nodes.await(
                "ready",
                () -> node.view().notReadyBecause().isEmpty()
                        && image().featureLevel() >= FeatureLevel.SIGNING_SECRETS);
        root = connect(ClusterKey.USER, keys.get(0).toCharArray());
    }

    static Map<String, String> settings(Path dir, List<String> keys) throws IOException {
        Path file = Files.write(dir.resolve("key"), keys);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return new HashMap<>(Map.of(
                "access", "require",
                "access.key-file", file.toString(),
                "rocketmq.namesrv.port", "0",
                "rocketmq.broker.port", "0",
                "rocketmq.drain-time", "0s"));
    }

    RaftMqClient connect(String user, char[] password) {
        return RaftMqClient.connect(ClientOptions.builder("127.0.0.1:" + node.clientPort())
                .credentials(user, password)
                .build());
    }

    Admin admin() {
        return root.admin();
    }

    MetadataImage image() {
        return node.api().image();
    }

    /** With the secret that a {@link RemotingProbe} signs with. */
    User createUser(String name, boolean administrator, User.Grants grants) {
        return admin().createUser(
                        new User(name, administrator, grants),
                        PASSWORD,
                        RemotingProbe.secretOf(name).toCharArray());
    }

    /** Creates a topic with one message, and a group with one member on that connection. */
    RemotingRequests populate(RemotingProbe probe, String topic, String group, String client) throws Exception {
        admin().createTopic(topic, 1, TopicSettings.defaults());
        RemotingRequests requests = new RemotingRequests(
                topic, group, client, image().topic(topic).orElseThrow().uid());
        Nodes.await("the topic has a leader", () -> probe.ask(requests.of(30)).code() == 0);
        for (int code : new int[] {310, 34, 15}) {
            var response = probe.ask(requests.of(code));
            assertThat(response.code()).as(response.remark()).isZero();
        }
        // The commit may register the group first. The report of its member follows, and changes the group again.
        Nodes.await(
                "the member is reported",
                () -> admin().describeGroup(group)
                        .filter(known -> !known.members().isEmpty())
                        .isPresent());
        Nodes.await(
                "the group is registered",
                () -> image().group(group)
                        .filter(known -> known.subscriptions().containsKey(topic))
                        .isPresent());
        return requests;
    }

    RemotingProbe probe(String user) throws IOException {
        return new RemotingProbe(node.rocketMq().brokerAddress(), user);
    }

    /** The node would close a connection that waits ten seconds with its first request. */
    RemotingProbe loggedIn(String user) throws IOException {
        RemotingProbe probe = probe(user);
        assertThat(probe.ask(Command.request(105, Map.of("topic", "DefaultCluster")))
                        .code())
                .isZero();
        return probe;
    }

    SortedSet<Integer> codes() {
        return new TreeSet<>(node.rocketMq().codes());
    }

    long requestBytes() {
        return node.view().server().requestBytes();
    }

    @Override
    public void close() {
        root.close();
        node.close();
        node = null;
        Nodes.assertNoFatalErrors();
    }
}
