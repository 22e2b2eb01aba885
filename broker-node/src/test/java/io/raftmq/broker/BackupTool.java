package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.cli.backup.BackupRun;
import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.cli.backup.RestorePlan;
import io.raftmq.client.cli.backup.RestoreRun;
import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.meta.record.FeatureLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** The command line and a client for one cluster and one backup directory. */
final class BackupTool implements AutoCloseable {
    final RaftMqClient client;
    private final String bootstrap;
    private final Path store;

    interface BeforeChunk {
        void accept(String key) throws Exception;
    }

    BackupTool(BrokerNode node, Path store) throws Exception {
        Nodes.await("the feature level", () -> node.api().image().featureLevel() == FeatureLevel.SUPPORTED);
        this.bootstrap = "127.0.0.1:" + node.clientPort();
        this.store = store;
        this.client = RaftMqClient.connect(bootstrap);
    }

    /** Runs a command in which STORE stands for the directory, and returns all that it printed. */
    String run(int expectedStatus, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = RaftMqCli.run(out, out, (line.replace("STORE", store.toString()) + " -b " + bootstrap).split(" "));
        assertThat(status).as("%s: %s", line, out.toString(UTF_8)).isEqualTo(expectedStatus);
        return out.toString(UTF_8);
    }

    BackupCalls calls() {
        return ((ClusterAdmin) client.admin()).backups();
    }

    /** The directory, with an action before each read or write of a chunk. */
    ObjectStore store(BeforeChunk action) {
        ObjectStore real = new DirectoryStore(store);
        return (ObjectStore) java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, args) -> {
                    if (args != null
                            && ChunkFormat.KEY.matcher((String) args[0]).matches()) {
                        action.accept((String) args[0]);
                    }
                    return method.invoke(real, args);
                });
    }

    void backUp(boolean full, BeforeChunk action) throws IOException {
        new BackupRun(calls(), store(action), new Transfer(-1, line -> {}), line -> {}).run(full, false);
    }

    /** Makes the plan now, and returns what carries it out. */
    RestoreRun plan(String topic, List<Integer> partitions, ObjectStore from) throws IOException {
        Backups backups = new Backups(new DirectoryStore(store));
        RestorePlan plan = RestorePlan.of(
                backups,
                backups.manifest(null),
                calls(),
                new RestorePlan.Options(topic, partitions, null, null, null, false, false, false));
        return new RestoreRun(calls(), new Backups(from), plan, new Transfer(-1, line -> {}));
    }

    void send(String topic, int partition, String body) {
        try (Producer producer = client.producer()) {
            producer.send(Message.builder(topic).partition(partition).body(body).build());
        }
    }

    /** From offset 0 on. */
    List<String> bodies(String topic, int partition) {
        return LongStream.iterate(0, offset -> offset + 1)
                .mapToObj(offset -> client.admin().message(new TopicPartition(topic, partition), offset))
                .takeWhile(Optional::isPresent)
                .map(message -> new String(message.orElseThrow().body(), UTF_8))
                .toList();
    }

    @Override
    public void close() {
        client.close();
    }
}
