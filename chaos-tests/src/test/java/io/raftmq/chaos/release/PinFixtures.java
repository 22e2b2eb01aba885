package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.GatewayContent;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.wire.scram.ClusterKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
        Files.write(release.names(), OfferedNames.of(scratch.resolve("names")));
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(release.backup()))) {
            Archive.add(scratch.resolve("backup"), zip);
        }
    }

    private Map<String, byte[]> samples(Format format) throws Exception {
        return new TreeMap<>(format.writer.write(Files.createDirectory(scratch.resolve(format.name()))));
    }

    /** Nodes 1 and 2 are archived after a clean shutdown. Node 3 is archived while it runs, as a crash would leave it. */
    private Path cluster(Map<String, String> handles) throws Exception {
        Path archive = scratch.resolve("cluster.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            try (ReleaseNodes nodes = new ReleaseNodes(scratch, Map.of("retention.check", "200ms"))) {
                nodes.start();
                try (RaftMqClient client = nodes.connect(ClusterKey.USER, ReleaseNodes.CLUSTER_KEY)) {
                    ClusterContent.write(client);
                    handles.putAll(GatewayContent.write(nodes.node(1), client.admin()));
                }
                nodes.run("backup", "create", scratch.resolve("backup").toString());
                // The others stop first. Otherwise node 3 could acknowledge entries that its copy lacks.
                nodes.stop(1);
                nodes.stop(2);
                Archive.add(scratch.resolve("n3"), zip);
                assertThat(nodes.faults()).isEmpty();
            }
            Archive.add(scratch.resolve("n1"), zip);
            Archive.add(scratch.resolve("n2"), zip);
        }
        return archive;
    }
}
