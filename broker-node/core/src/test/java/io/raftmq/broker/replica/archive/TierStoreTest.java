package io.raftmq.broker.replica.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.KeySettings;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.StoreSettings;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.meta.model.Cluster;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TierStoreTest {
    @TempDir
    Path dir;

    private final Map<String, String> recorded = new HashMap<>();

    @Test
    void aDirectoryOfOneNodeIsCaughtByTheOthers() throws IOException {
        node("a", "shared").verify();
        node("a", "shared").verify();
        TierStore stray = node("a", "local");
        assertThatThrownBy(stray::verify).hasMessageContaining(recorded.get("a"));
        assertThatThrownBy(() -> stray.objects().put("k", new byte[1])).hasMessageContaining("mounted");
        assertThat(stray.isVerified()).isFalse();
        assertThat(dir.resolve("local")).doesNotExist();
        assertThat(markers("shared")).containsExactly(recorded.get("a"));
    }

    @Test
    void theErrorSaysHowToAdoptAnotherStore() throws IOException {
        node("a", "mistyped").verify();
        TierStore node = node("a", "shared");
        assertThatThrownBy(node::verify).isInstanceOf(IOException.class);
        Matcher advice = Pattern.compile("cluster's (\\S+): .* create that object .* content (\\S+)")
                .matcher(node.lastFailure());
        assertThat(advice.find()).isTrue();
        new DirectoryStore(dir.resolve("shared"))
                .put(advice.group(1), advice.group(2).getBytes(UTF_8));
        node.verify();
        assertThat(node.isVerified()).isTrue();
    }

    @Test
    void ofTwoNodesThatRaceOnlyOneKeepsItsMarker() throws IOException {
        TierStore loser = node("a", "local", key -> {
            if (!key.isEmpty()) {
                node("a", "shared").verify();
            }
            return record("a", key);
        });
        assertThatThrownBy(loser::verify).hasMessageContaining("lacks this cluster's marker");
        assertThat(markers("local")).isEmpty();
    }

    @Test
    void aRecoveredClusterKeepsTheStoreAndAnotherIsRefused() throws IOException {
        node("a", "shared").verify();
        node("recovered", "shared").verify();
        node("a", "shared", null).verify();
        assertThatThrownBy(node("b", "shared")::verify).hasMessageContaining("belongs to another cluster");
        assertThatThrownBy(node("a", "empty", null)::verify).hasMessageContaining("lacks");
        assertThat(markers("shared")).containsExactly(recorded.get("recovered"));
    }

    @Test
    void anUnmountedStoreIsAnOutageAndNotAnEmptyStore() throws IOException {
        TierStore node = node("a", "shared");
        ObjectStore objects = node.objects();
        for (ThrowingCallable request : List.<ThrowingCallable>of(
                () -> objects.get("p/k", 1),
                () -> objects.list("p/"),
                () -> objects.put("p/k", new byte[1]),
                () -> objects.delete("p/k"))) {
            assertThat(objects.get("p/k", 1)).isNull();
            assertThat(node.isVerified()).isTrue();
            Files.move(dir.resolve("shared"), dir.resolve("away"));
            assertThatThrownBy(request).isInstanceOf(IOException.class).hasMessage(node.lastFailure());
            assertThat(node.isVerified()).isFalse();
            assertThat(dir.resolve("shared")).doesNotExist();
            Files.move(dir.resolve("away"), dir.resolve("shared"));
            node.verify();
            assertThat(node.lastFailure()).isEmpty();
        }
    }

    @Test
    void aReadableMarkerDoesNotHideFailingWrites() throws IOException {
        TierStore node = node("a", "shared");
        node.objects().put("file", new byte[1]);
        assertThatThrownBy(() -> node.objects().put("file/k", new byte[1])).isInstanceOf(IOException.class);
        node.verify();
        assertThat(node.lastFailure()).contains("cannot write");
        node.objects().put("k", new byte[1]);
        assertThat(node.lastFailure()).isEmpty();
    }

    @Test
    void aKeyNamesThePartitionTheOriginAndTheEntries() throws IOException {
        TierStore node = node("a", "shared");
        GroupId id = new GroupId(7, 2);
        ChunkWriter writer = new ChunkWriter(1_024);
        writer.add(new BackupEntry(40, 1, BackupEntry.DATA, UTF_8.encode("x")));
        String key = TierStore.key(id, node.put(id, writer));
        assertThat(key).matches("7-2/ca978112ca1bbdcafac231b39a23dc4d-7/log-40-40-[0-9a-f]{32}");
        assertThat(node.objects().list(node.ownPrefix(id))).isEqualTo(Map.of(key, 86L));
        assertThat(Stream.of(key, key + "-123.tmp", key + ".copy", recorded.get("a"))
                        .map(TierStore::firstIndexOf))
                .containsExactly(40L, 40L, -1L, -1L);
    }

    private Set<String> markers(String store) throws IOException {
        return new DirectoryStore(dir.resolve(store)).list("marker/").keySet();
    }

    private String record(String cluster, String key) {
        return recorded.merge(cluster, key, (old, proposed) -> old.isEmpty() ? proposed : old);
    }

    private TierStore node(String cluster, String store) {
        return node(cluster, store, key -> record(cluster, key));
    }

    private TierStore node(String cluster, String store, TierStore.@Nullable Registry registry) {
        Cluster empty = MetadataImage.EMPTY.cluster();
        MetadataImage image =
                imageOf((cluster.equals("recovered") ? empty.withId("a").retiringId() : empty).withId(cluster));
        StoreSettings settings = new StoreSettings(
                dir.resolve(store).toString(), "", "", "auto", new KeySettings(null, null, null, null), Duration.ZERO);
        return new TierStore(settings, new TierCounters(), () -> image, registry, null);
    }

    static MetadataImage imageOf(Cluster cluster) {
        MetadataImage none = MetadataImage.EMPTY;
        return new MetadataImage(
                cluster,
                none.nodes(),
                none.incarnations(),
                none.topics(),
                none.topicUids(),
                none.partitions(),
                none.groups(),
                none.assignments(),
                none.groupSettings(),
                none.quotas(),
                none.users());
    }
}
