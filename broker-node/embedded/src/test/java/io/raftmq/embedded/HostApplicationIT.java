package io.raftmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The built jar in a JVM with Netty 4.1, Protobuf 3.25, and Log4j's asynchronous loggers on the real Disruptor. */
@Tag("cluster")
class HostApplicationIT {
    private static final Pattern BOOTSTRAP = Pattern.compile("host bootstrap=(\\S+)\\R");

    @TempDir
    Path directory;

    @Test
    void embeddedFirstOnTheClassPath() throws Exception {
        runsUndisturbed(classPath());
    }

    @Test
    void embeddedLastOnTheClassPath() throws Exception {
        List<String> classPath = classPath();
        Collections.reverse(classPath);
        runsUndisturbed(classPath);
    }

    private static List<String> classPath() throws Exception {
        List<String> entries = new ArrayList<>();
        for (Class<?> type : List.of(
                EmbeddedRaftMq.class, org.rocksdb.RocksDB.class, org.slf4j.Logger.class, HostApplication.class)) {
            entries.add(Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        assertThat(entries.get(0)).endsWith(".jar");
        entries.add(System.getProperty("host.libraries") + File.separator + "*");
        return entries;
    }

    private void runsUndisturbed(List<String> classPath) throws Exception {
        Path output = directory.resolve("output");
        Process host = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--add-opens=java.base/java.lang=ALL-UNNAMED", // only to list the shutdown hooks
                        "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("tmp")),
                        "-Dlog4j2.contextSelector=org.apache.logging.log4j.core.async.AsyncLoggerContextSelector",
                        "-Dlog4j2.asyncLoggerRingBufferSize=1024",
                        "-Dlog4j2.level=INFO",
                        "-cp",
                        String.join(File.pathSeparator, classPath),
                        HostApplication.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            String bootstrap = awaitBootstrap(host, output);
            Messages.send(bootstrap, "hello");
            assertThat(Messages.read(bootstrap, 1)).containsExactly("hello");
            host.getOutputStream().close();
            assertThat(host.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            host.destroyForcibly();
        }
        // A busy or full machine causes these warnings, whatever the class path is.
        String printed = Files.readString(output)
                .replaceAll(
                        "(?m)^.*(the metadata loop stalled for|this process was paused for|the disk hangs:|running short of space).*$",
                        "")
                // The JVM's own notices for an application that passes no flags.
                .replaceAll(
                        "(?m)^WARNING: .*(sun\\.misc\\.Unsafe|[Rr]estricted method|has been called by|native-access|to the maintainers).*$",
                        "");
        assertThat(printed)
                .contains(
                        "host netty=4.1.",
                        "host protobuf=works",
                        "node 1: serves clients at",
                        "host added=[]",
                        "host keeps its signal=true",
                        "host disruptor=true",
                        "host sees logback.xml=false")
                .doesNotContain("WARN", "ERROR");
        assertThat(host.exitValue()).isZero();
    }

    private static String awaitBootstrap(Process host, Path output) throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (host.isAlive() && System.nanoTime() - deadline < 0) {
            Matcher line = BOOTSTRAP.matcher(Files.readString(output));
            if (line.find()) {
                return line.group(1);
            }
            Thread.sleep(20);
        }
        throw new AssertionError("the application did not start:\n" + Files.readString(output));
    }
}
