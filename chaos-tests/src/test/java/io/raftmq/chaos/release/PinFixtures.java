package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GatewayContent;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.model.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes fixtures. Run by hand, one method at a time: see {@code src/test/releases/README.md}. */
final class PinFixtures {
    @TempDir
    Path scratch;

    /** Pins the samples that no release has. */
    @Test
    void unreleased() throws Exception {
        for (Format format : Format.values()) {
            Set<String> released = Release.releasedSamples(format);
            if (format.deterministic || released.isEmpty()) {
                Map<String, byte[]> samples = samples(format);
                samples.keySet().removeAll(released);
                Release.UNRELEASED.write(format, samples);
            }
        }
    }

    /** Pins the defaults that are not pinned yet. */
    @Test
    void defaults() throws Exception {
        Map<String, String> all = Defaults.current();
        all.putAll(Defaults.pinned());
        Files.write(
                Defaults.PINNED, all.entrySet().stream().map(Object::toString).toList());
    }

    /** Pins all samples, a cluster and its backup, as the release that {@code -Drelease} names. */
    @Test
    void release() throws Exception {
        Release release =
                new Release(Objects.requireNonNull(System.getProperty("release"), "-Drelease=NAME is missing"));
        assertThat(release.directory()).as("a release is pinned once").doesNotExist();
        assertThat(Instant.now())
                .as("the clock, which libfaketime must set")
                .isBetween(ClusterContent.WRITTEN, ClusterContent.WRITTEN.plus(Duration.ofDays(1)));
        Map<String, String> handles = new TreeMap<>();
        Path archive = cluster(handles);
        for (Format format : Format.values()) {
            release.write(format, samples(format));
            Release.UNRELEASED.write(format, Map.of());
        }
        Files.copy(archive, release.cluster());
        release.writeHandles(handles);
        defaults();
        Files.write(release.names(), OfferedNames.of(scratch.resolve("names")));
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(release.backup()))) {
            Archive.add(scratch.resolve("backup"), zip);
            Archive.add(scratch.resolve("incomplete"), zip);
        }
    }

    private Map<String, byte[]> samples(Format format) throws Exception {
        return new TreeMap<>(format.writer.write(Files.createDirectory(scratch.resolve(format.name()))));
    }

    /** Node 3 is archived while it runs, as a crash would leave it. The others are archived after a clean shutdown. */
    private Path cluster(Map<String, String> handles) throws Exception {
        Path archive = scratch.resolve("cluster.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            try (ReleaseNodes nodes =
                    new ReleaseNodes(scratch, ReleaseNodes.WITH_STANDBY, Map.of("retention.check", "200ms"))) {
                nodes.start();
                try (RaftMqClient client = nodes.connect(ClusterKey.USER, ReleaseNodes.CLUSTER_KEY)) {
                    ClusterContent.write(client);
                    Level4Content.write(client, nodes);
                    handles.putAll(GatewayContent.write(nodes.node(1), client.admin()));
                    Level5Content.write(client, nodes);
                    backUpWithoutTheTier(nodes);
                    nodes.run("backup", "create", scratch.resolve("backup").toString());
                    Level4Content.awaitStandby(client.admin());
                }
                // The others stop first. Otherwise node 3 could acknowledge entries that its copy lacks.
                nodes.stop(ReleaseNodes.STANDBY);
                nodes.stop(1);
                nodes.stop(2);
                Archive.add(scratch.resolve("n3"), zip);
                assertThat(nodes.faults()).isEmpty();
            }
            for (String directory : List.of("n1", "n2", "n4", "tier")) {
                Archive.add(scratch.resolve(directory), zip);
            }
        }
        return archive;
    }

    /** A backup that has a gap and no archived chunk is of format 2. */
    private void backUpWithoutTheTier(ReleaseNodes nodes) throws IOException {
        Topic topic = nodes.node(1)
                .view()
                .meta()
                .image()
                .topic(Level4Content.TIERED.topic())
                .orElseThrow();
        Path objects = scratch.resolve("tier").resolve(TierStore.prefix(topic.group(0)));
        Path hidden = Files.move(objects, scratch.resolve("hidden"));
        nodes.run(1, "backup", "create", scratch.resolve("incomplete").toString(), "--timeout", "10s");
        Files.move(hidden, objects);
    }
}
