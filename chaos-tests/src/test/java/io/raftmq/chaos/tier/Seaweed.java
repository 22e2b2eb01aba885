package io.raftmq.chaos.tier;

import io.raftmq.client.objectstore.AccessKeys;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.S3Address;
import io.raftmq.client.objectstore.S3Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A real S3 server, SeaweedFS, on loopback. The first write to a bucket creates it. */
public final class Seaweed implements AutoCloseable {
    public static final Path PROGRAM =
            Path.of(System.getenv().getOrDefault("RAFTMQ_SEAWEEDFS", "/tmp/raftmq-seaweedfs"), "bin/weed");
    public static final List<String> KEYS = List.of("test-key", "test-secret");

    private final int port;
    private final Process process;

    /** Starts it on the 14 ports after {@code basePort}, without waiting for it. */
    public Seaweed(Path dir, int basePort) throws IOException {
        port = basePort + 1;
        process = start(dir, basePort);
    }

    public static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    int port() {
        return port;
    }

    /** Its requests are retried until the server is up. */
    public ObjectStore open(String location) {
        return new S3Store(
                S3Address.of(location, "http://127.0.0.1:" + port, "auto"),
                "us-east-1",
                () -> new AccessKeys(KEYS.get(0), KEYS.get(1), "", Instant.MAX),
                Duration.ofSeconds(120));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private static Process start(Path dir, int base) throws IOException {
        Path data = Files.createDirectory(dir.resolve("weed"));
        Path users = Files.writeString(dir.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin"],
                  "credentials": [{"accessKey": "test-key", "secretKey": "test-secret"}]}]}
                """);
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.toString(),
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.electionTimeout=200ms",
                "-master.heartbeatInterval=50ms",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=32",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0",
                "-filer.localSocket=" + data.resolve("f.sock"),
                "-s3.localSocket=" + data.resolve("s.sock")));
        int port = base;
        for (String service : List.of("s3", "master", "volume", "filer")) {
            port++;
            command.add("-" + service + ".port=" + port);
            command.add("-" + service + ".port.grpc=" + (port + 10));
        }
        ProcessBuilder weed = new ProcessBuilder(command);
        weed.environment().put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1"); // a second volume would take ten seconds
        return weed.directory(data.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("weed.log").toFile())
                .start();
    }
}
