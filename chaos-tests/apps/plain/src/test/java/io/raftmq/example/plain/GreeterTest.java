package io.raftmq.example.plain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TlsOptions;
import io.raftmq.embedded.EmbeddedRaftMq;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the application in JVMs of its own, with Protobuf 3.25 first on the class path and without zstd. */
class GreeterTest {
    private static final String EXIT_WARNING = "the JVM is exiting although push consumers of";
    private static final String ADD_ZSTD = "add the dependency com.github.luben:zstd-jni";

    private static EmbeddedRaftMq broker;
    private static RaftMqClient client;

    @TempDir
    Path dir;

    private Process process;

    @BeforeAll
    static void startBroker(@TempDir Path keys) throws Exception {
        Path store = keys.resolve("node.p12");
        Files.writeString(keys.resolve("node.p12.password"), "secret");
        List<String> keytool = new ArrayList<>(List.of(javaTool("keytool"), "-keystore", store.toString()));
        keytool.addAll(
                List.of("-genkeypair -keyalg EC -storepass secret -dname CN=node -ext san=ip:127.0.0.1".split(" ")));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        broker = EmbeddedRaftMq.builder()
                .setting("client.tls", "accept")
                .setting("client.tls.certificate", store.toString())
                .setting("client.tls.key", store.toString())
                .setting("client.tls.authority", store.toString())
                .start();
        // The test's own client covers the relocated TLS classes.
        client = RaftMqClient.connect(ClientOptions.builder(broker.bootstrap())
                .tls(TlsOptions.trusting(store))
                .build());
    }

    private static String javaTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    @AfterAll
    static void stopBroker() {
        client.close();
        broker.close();
    }

    @AfterEach
    void stopApplication() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void keepAliveConsumesAfterMainHasReturned() throws Exception {
        start("alive", "LZ4", "keep-alive");
        awaitOutput("main returns");
        awaitOutput("received hello hello");
        send("alive", Compression.NONE, "bye");
        assertThat(process.waitFor()).isZero();
        assertThat(output()).contains("received bye").doesNotContain(EXIT_WARNING);
    }

    @Test
    void awaitCloseReturnsWhenTheClientIsClosed() throws Exception {
        start("waiting", "NONE", "await");
        awaitOutput("received hello hello");
        send("waiting", Compression.NONE, "bye");
        assertThat(process.waitFor()).isZero();
        assertThat(output()).containsSubsequence("received bye", "main returns").doesNotContain(EXIT_WARNING);
    }

    @Test
    void returningFromMainEndsTheProcessWithAWarning() throws Exception {
        start("brief", "NONE", "return");
        assertThat(process.waitFor()).isZero();
        assertThat(output()).contains(EXIT_WARNING + " [brief]");
    }

    @Test
    void aProducerWithoutZstdIsRefused() throws Exception {
        start("refused", "ZSTD", "return");
        assertThat(process.waitFor()).isOne();
        assertThat(output()).contains(ADD_ZSTD).doesNotContain("NoClassDefFoundError");
    }

    @Test
    void aConsumerWithoutZstdNamesTheLibraryAndASignalGivesNoWarning() throws Exception {
        start("packed", "NONE", "await");
        awaitOutput("received hello hello");
        send("packed", Compression.ZSTD, "z".repeat(10_000));
        awaitOutput(ADD_ZSTD);
        process.destroy();
        process.waitFor();
        assertThat(output()).doesNotContain(EXIT_WARNING, "NoClassDefFoundError");
    }

    @Test
    void zstdWorksOnceItIsAdded() {
        send("unpacked", Compression.ZSTD, "z".repeat(10_000));
        try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("unpacked")
                .subscribe("unpacked")
                .startFrom(StartFrom.earliest())
                .build())) {
            List<MessageView> received = List.of();
            while (received.isEmpty()) {
                received = consumer.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(5));
            }
            assertThat(received.get(0).bodyAsString()).endsWith("z".repeat(10_000));
        }
    }

    private static void send(String topic, Compression compression, String greeting) {
        try (Producer producer = client.producer(
                ProducerOptions.builder().compression(compression).build())) {
            producer.send(Message.of(topic, StringValue.of(greeting).toByteArray()));
        }
    }

    private void start(String topic, String compression, String ending) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry ->
                        new File(entry).getName().matches("classes|(protobuf-java-3\\.25|raftmq-client|slf4j|lz4).*"))
                .collect(Collectors.joining(File.pathSeparator));
        process = new ProcessBuilder(
                        javaTool("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djava.io.tmpdir=" + dir,
                        "-cp",
                        classPath,
                        Greeter.class.getName(),
                        broker.bootstrap(),
                        topic,
                        compression,
                        ending)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
    }

    private String output() throws IOException {
        return Files.readString(dir.resolve("output"));
    }

    private void awaitOutput(String text) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!output().contains(text) && process.isAlive() && System.nanoTime() < deadline) {
            Thread.sleep(20);
        }
        assertThat(output()).contains(text);
    }
}
