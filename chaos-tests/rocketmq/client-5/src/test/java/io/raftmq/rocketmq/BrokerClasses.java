package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;

/** A class data sharing archive of the built jars, which shortens the start of every node and command. All modules share it. */
final class BrokerClasses {
    private static final String C1_ONLY = "-XX:TieredStopAtLevel=1";
    private static final int EXIT_ON_SIGTERM = 143;

    private BrokerClasses() {}

    /** The value for RAFTMQ_JVM_OPTS. A JVM with other jars ignores the archive. */
    static synchronized String jvmOptions(Path deploy) {
        Path archive = deploy.resolve("target/broker-classes.jsa");
        if (archive.toString().contains(" ")) {
            return C1_ONLY; // the scripts split the variable at spaces
        }
        File[] jars = deploy.resolve("target/lib").toFile().listFiles();
        if (Arrays.stream(jars)
                .anyMatch(jar -> jar.lastModified() > archive.toFile().lastModified())) {
            try {
                create(deploy, archive);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return C1_ONLY + " -Xlog:cds*=off -XX:SharedArchiveFile=" + archive;
    }

    /** Starts a node and stops it once it serves. */
    private static void create(Path deploy, Path archive) throws IOException {
        Path dir = Files.createTempDirectory(archive.getParent(), "class-archive");
        Path written = dir.resolve("classes.jsa");
        Path config = Files.write(
                dir.resolve("node.properties"),
                List.of(
                        "node.id=1",
                        "data.dir=" + dir.resolve("data"),
                        "log.segment.bytes=16MiB",
                        "raft.port=" + (Broker.freeBasePort() + 1),
                        "client.port=0",
                        "http.port=0",
                        "grpc.port=0",
                        "rocketmq.namesrv.port=0",
                        "rocketmq.broker.port=0"));
        ProcessBuilder builder = new ProcessBuilder(
                        deploy.resolve("raftmq").toString(), "server", "--config", config.toString())
                .redirectErrorStream(true);
        builder.environment().put("RAFTMQ_NO_BUILD", "yes");
        builder.environment().put("RAFTMQ_LOG_LEVEL", "INFO");
        builder.environment().put("RAFTMQ_JVM_OPTS", C1_ONLY + " -Xmx512m -XX:ArchiveClassesAtExit=" + written);
        Process node = builder.start();
        StringBuilder log = new StringBuilder();
        try (BufferedReader output = node.inputReader(UTF_8)) {
            output.lines().forEach(line -> {
                log.append(line).append('\n');
                if (line.contains("serves clients at")) {
                    node.toHandle().destroy();
                }
            });
        }
        if (node.onExit().join().exitValue() != EXIT_ON_SIGTERM) {
            throw new AssertionError("the node for the class archive failed:\n" + log);
        }
        Files.move(written, archive, StandardCopyOption.ATOMIC_MOVE);
    }
}
