package io.raftmq.broker;

import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Nodes with tiered storage in a directory, tiny chunks and a store that can fail. */
public final class TierCluster implements AutoCloseable {
    private final Path store;
    private final TestCluster cluster;
    private final RaftMqClient client;
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicInteger blockedWrites = new AtomicInteger();
    private volatile boolean failing;
    private volatile CountDownLatch gate = new CountDownLatch(0);

    private TierCluster(Path dir, int nodes, Map<String, String> more) throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of(
                "tier.store",
                dir.resolve("tier").toString(),
                "tier.chunk.bytes",
                "64KiB",
                "tier.chunk.age",
                "100ms",
                "retention.check",
                "100ms"));
        settings.putAll(more);
        store = Path.of(settings.get("tier.store"));
        cluster = new TestCluster(dir, nodes, settings);
        Nodes.await(
                "the store is writable",
                () -> nodes().stream().allMatch(node -> node.view().tier().isWritable()));
        Nodes.awaitMetadataSpread(nodes());
        intercept();
        client = RaftMqClient.connect(cluster.bootstrap());
    }

    public static TierCluster start(Path dir, int nodes) throws Exception {
        return start(dir, nodes, Map.of());
    }

    public static TierCluster start(Path dir, int nodes, Map<String, String> more) throws Exception {
        return new TierCluster(dir, nodes, more);
    }

    TestCluster cluster() {
        return cluster;
    }

    /** The running nodes. */
    public List<BrokerNode> nodes() {
        return cluster.running();
    }

    public RaftMqClient client() {
        return client;
    }

    public Path storeDirectory() {
        return store;
    }

    /** Creates a topic with a local retention of 1 ms, and returns its uid. */
    public long createTopic(String name, int partitions) throws Exception {
        return createTopic(name, partitions, TopicSettings.defaults().withLocalRetention(Duration.ofMillis(1)));
    }

    public long createTopic(String name, int partitions, TopicSettings settings) throws Exception {
        client.admin().createTopic(name, partitions, settings);
        Nodes.awaitMetadataSpread(nodes());
        return topic(name).uid();
    }

    /** Waits until no running node has a queued message of the topic in its log. */
    public void awaitArchived(String topic) throws Exception {
        for (int i = 0; i < topic(topic).partitions(); i++) {
            GroupId id = topic(topic).group(i);
            Nodes.await(topic + "-" + i + " has left the local logs", () -> {
                long cut = onLeader(
                        id,
                        machine -> machine.archive().localBytes() > 0
                                        || machine.archive().hasUnarchived()
                                ? Long.MAX_VALUE
                                : machine.archive().localFrom());
                return nodes().stream()
                        .flatMap(node -> node.view().store().group(id).stream())
                        .allMatch(group -> group.firstIndex() >= cut);
            });
        }
    }

    /** Reads the state of a partition's leader; waits for one. */
    public <T> T onLeader(GroupId id, Function<PartitionMachine, T> query) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        Nodes.await("a leader of " + id, () -> {
            for (BrokerNode node : nodes()) {
                PartitionRuntime partition = node.view().partitions().get(id);
                if (partition != null && !result.isDone()) {
                    partition.whileLeading(leader -> result.complete(query.apply(leader.machine())));
                }
            }
            return result.isDone();
        });
        return result.join();
    }

    /** The topic's chunks in the store, by partition and then oldest first. */
    public List<Path> objects(String topic) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int i = 0; i < topic(topic).partitions(); i++) {
            new DirectoryStore(store)
                    .list(TierStore.prefix(topic(topic).group(i))).keySet().stream()
                            .filter(key -> !key.endsWith(".tmp"))
                            .sorted(Comparator.comparingLong(TierStore::firstIndexOf))
                            .forEach(key -> files.add(store.resolve(key)));
        }
        return files;
    }

    /** Fails every request of the running nodes. */
    public void failStore() {
        failing = true;
        intercept();
    }

    /** Holds every request of the running nodes until {@link #restoreStore}. */
    public void blockStore() {
        if (gate.getCount() == 0) {
            gate = new CountDownLatch(1);
        }
        intercept();
    }

    public void restoreStore() {
        failing = false;
        gate.countDown();
    }

    /** Requests for parts of chunks so far, including failed and blocked ones. */
    public int storeReads() {
        return reads.get();
    }

    public void evictCaches() {
        nodes().forEach(node -> node.view().tier().cache().clear());
    }

    public int blockedWrites() {
        return blockedWrites.get();
    }

    @Override
    public void close() {
        restoreStore();
        client.close();
        cluster.close();
    }

    private Topic topic(String name) {
        return nodes().stream()
                .flatMap(node -> node.api().image().topic(name).stream())
                .findFirst()
                .orElseThrow();
    }

    private void intercept() {
        nodes().forEach(node -> node.view().tier().intercept(FaultyStore::new));
    }

    private final class FaultyStore implements ObjectStore {
        private final ObjectStore real;

        FaultyStore(ObjectStore real) {
            this.real = real;
        }

        @Override
        public void put(String key, byte[] content) throws IOException {
            reach().put(key, content);
        }

        @Override
        public void put(String key, byte[] buffer, int length) throws IOException {
            reach().put(key, buffer, length);
        }

        @Override
        public void replace(String key, byte[] content) throws IOException {
            reach().replace(key, content);
        }

        @Override
        public byte @Nullable [] get(String key, long offset, int limit) throws IOException {
            if (TierStore.firstIndexOf(key) >= 0 && !isUploader()) {
                reads.incrementAndGet();
            }
            return reach().get(key, offset, limit);
        }

        @Override
        public NavigableMap<String, Long> list(String prefix) throws IOException {
            return reach().list(prefix);
        }

        @Override
        public void delete(String key) throws IOException {
            reach().delete(key);
        }

        @Override
        public String toString() {
            return real.toString();
        }

        private static boolean isUploader() {
            return Thread.currentThread().getName().startsWith("tier-upload");
        }

        private ObjectStore reach() throws IOException {
            // An upload blocks at the marker, before its write.
            int write = isUploader() ? 1 : 0;
            blockedWrites.addAndGet(write);
            try {
                gate.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            } finally {
                blockedWrites.addAndGet(-write);
            }
            if (failing) {
                throw new IOException("the store is down");
            }
            return real;
        }
    }
}
