package io.raftmq.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class EmbeddedRaftMqIT {
    @TempDir
    Path directory;

    @AfterEach
    void noBrokerThreadIsLeft() {
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getThreadGroup() != null
                        && thread.getThreadGroup().getName().equals("raftmq-embedded")
                        && !thread.getName().matches("ForkJoinPool.commonPool.*"))
                .isEmpty();
    }

    @Test
    void threeNodesServeWhileOneIsStoppedAndKeepMessagesAcrossRestarts() throws Exception {
        Path data;
        try (EmbeddedRaftMq broker = EmbeddedRaftMq.builder()
                .nodes(3)
                .rocketMq()
                .setting("topic.partitions", "1")
                .start()) {
            data = broker.dataDirectory(1).getParent();
            assertThat(broker.nameServerAddress().split(";", -1)).hasSize(3);
            Messages.send(broker.bootstrap(), "a");

            broker.stopNode(1);
            assertThat(broker.isRunning(1)).isFalse();
            assertThatThrownBy(() -> connect(broker.address(1)).close()).isInstanceOf(ConnectException.class);
            Messages.send(broker.bootstrap(), "b");

            broker.startNode(1);
            broker.stopNode(2);
            assertThat(Messages.read(broker.address(1), 2)).containsExactly("a", "b");
        }
        assertThat(data).doesNotExist();
    }

    @Test
    void aChosenDirectoryKeepsDataAndAddresses() throws Exception {
        EmbeddedRaftMq.Builder builder =
                EmbeddedRaftMq.builder().dataDirectory(directory).setting("topic.partitions", "1");
        String bootstrap;
        try (EmbeddedRaftMq broker = builder.start()) {
            bootstrap = broker.bootstrap();
            Messages.send(bootstrap, "kept");
            assertThatThrownBy(builder::start).hasMessageContaining(".port");
            assertThatThrownBy(broker::nameServerAddress).hasMessageContaining("call rocketMq()");
            assertThatThrownBy(broker::grpcEndpoints).hasMessageContaining("call grpc()");
            assertThatThrownBy(() -> broker.stopNode(2)).hasMessageContaining("no node 2");
        }
        try (EmbeddedRaftMq broker = builder.rocketMq().http().start()) {
            assertThat(broker.bootstrap()).isEqualTo(bootstrap);
            assertThat(Messages.read(bootstrap, 1)).containsExactly("kept");
            assertThat(rocketMqRoute(broker.nameServerAddress())).contains("\"code\":0", "queueDatas");
            int vipPort = URI.create("//" + broker.nameServerAddress()).getPort() - 2;
            assertThat(rocketMqRoute("127.0.0.1:" + vipPort)).contains("queueDatas");
            try (InputStream metrics = URI.create("http://" + broker.httpAddress(1) + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(new String(metrics.readAllBytes(), UTF_8)).contains("raftmq_");
            }
        }
        assertThatThrownBy(builder.nodes(3)::start).hasMessageContaining("holds a cluster of 1 node(s), not 3");
    }

    @Test
    void startsOverWhenAPortIsTakenAfterItWasChosen() throws Exception {
        List<ServerSocket> taken = new ArrayList<>();
        EmbeddedRaftMq.Builder builder = EmbeddedRaftMq.builder().nodes(3).beforeStart(cluster -> {
            if (taken.isEmpty()) {
                taken.add(listen(cluster.address(2)));
            }
        });
        try (EmbeddedRaftMq broker = builder.start();
                ServerSocket other = taken.get(0)) {
            assertThat(broker.address(2)).doesNotEndWith(":" + other.getLocalPort());
            assertThat(broker.isRunning(2)).isTrue();
        }
    }

    @Test
    void aFatalErrorStopsOnlyThatNode() throws Exception {
        try (EmbeddedRaftMq healthy = EmbeddedRaftMq.start()) {
            try (EmbeddedRaftMq broker = EmbeddedRaftMq.start();
                    RaftMqClient client = RaftMqClient.connect(broker.bootstrap())) {
                Producer producer = client.producer(ProducerOptions.builder()
                        .deliveryTimeout(Duration.ofSeconds(3))
                        .build());
                Messages.send(broker.bootstrap(), "creates the topic");
                // The node cannot create its next CommitLog segment.
                Files.move(broker.dataDirectory(1), directory.resolve("moved"));
                byte[] body = new byte[1 << 20];
                new Random(1).nextBytes(body);
                await(() -> {
                    var sent = producer.sendAsync(
                            Message.builder("orders").body(body).build());
                    await(() -> sent.isDone() || !broker.isRunning(1));
                    return !broker.isRunning(1);
                });

                assertThat(broker.failure(1).orElseThrow()).hasMessageContaining("node 1 stopped after a fatal error");
                await(() -> refuses(broker.bootstrap()));
            }
            Messages.send(healthy.bootstrap(), "still here");
            assertThat(Messages.read(healthy.bootstrap(), 1)).containsExactly("still here");
        }
    }

    @Test
    void aFailedStartNamesTheCauseAndLeavesNothing() {
        assertThatThrownBy(() -> EmbeddedRaftMq.builder().nodes(2)).hasMessageContaining("1 or 3");
        assertThatThrownBy(() -> EmbeddedRaftMq.builder().setting("data.dir", "x"))
                .hasMessageContaining("dataDirectory()");
        assertThatThrownBy(EmbeddedRaftMq.builder().dataDirectory(directory).setting("topic.partition", "1")::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("did you mean topic.partitions");
        assertThatThrownBy(EmbeddedRaftMq.builder().dataDirectory(directory).startTimeout(Duration.ofNanos(1))::start)
                .hasMessageContaining("startTimeout");
        assertThat(directory).isEmptyDirectory();
    }

    /** GET_ROUTEINFO_BY_TOPIC with a JSON header; returns the response's header and body. */
    private static String rocketMqRoute(String nameServer) throws IOException {
        byte[] header = """
                {"code":105,"flag":0,"opaque":1,"language":"JAVA","version":0,"extFields":{"topic":"orders"}}""".getBytes(UTF_8);
        try (Socket socket = connect(nameServer)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(4 + header.length);
            out.writeInt(header.length);
            out.write(header);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return new String(in.readNBytes(in.readInt()), UTF_8);
        }
    }

    private static InetSocketAddress parse(String address) {
        URI uri = URI.create("tcp://" + address);
        return new InetSocketAddress(uri.getHost(), uri.getPort());
    }

    private static Socket connect(String address) throws IOException {
        return new Socket(parse(address).getAddress(), parse(address).getPort());
    }

    private static boolean refuses(String address) {
        try {
            connect(address).close();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static ServerSocket listen(String address) {
        try {
            return new ServerSocket(parse(address).getPort(), 1, parse(address).getAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline)
                    .as("time past the deadline")
                    .isNegative();
            LockSupport.parkNanos(5_000_000);
        }
    }
}
