package io.raftmq.store.transport.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeNetworkTest {
    private final TestNetworks networks = new TestNetworks();

    @AfterEach
    void closeAll() {
        networks.close();
    }

    @Test
    void answersCalls() throws Exception {
        NodeAddress server = listen(TestNetworks::answer);
        NodeNetwork client = open("c");
        assertThat(call(client, server, 30_000).get(60, TimeUnit.SECONDS)).isInstanceOf(ErrorResponse.class);
    }

    @Test
    void entriesThatGoFirstOvertakeQueuedOnes() throws Exception {
        CompletableFuture<Integer> firstBytes = new CompletableFuture<>();
        NodeAddress server = listen((from, frame) -> {
            firstBytes.complete(frame.body().readableBytes() - frame.header().headLength());
            TestNetworks.answer(from, frame);
        });
        NodeNetwork client = open("c");
        CompletableFuture<Void> queued = new CompletableFuture<>();
        client.onEveryEventLoop(queued::join);
        try {
            client.call(server, TestNetworks.entries(1), false, 60_000, Runnable::run, (response, failure) -> {});
            client.call(server, TestNetworks.entries(2), true, 60_000, Runnable::run, (response, failure) -> {});
        } finally {
            queued.complete(null);
        }

        assertThat(firstBytes.get(60, TimeUnit.SECONDS)).isEqualTo(2);
    }

    @Test
    void aPeersClockIsKnownBeforeItsFirstAnswer() throws Exception {
        NodeAddress server = listen(TestNetworks::answer);
        AtomicInteger pongs = new AtomicInteger();
        NodeNetwork client = networks.open(
                TestNetworks.patient("c", TestNetworks.freshAddress()),
                new TestNetworks.Deaf() {
                    @Override
                    public void onPong(NodeAddress peer, long roundTripNanos, long peerClockMillis) {
                        pongs.incrementAndGet();
                    }
                },
                TestNetworks::answer);
        call(client, server, 30_000).get(60, TimeUnit.SECONDS);
        assertThat(pongs).hasPositiveValue();
    }

    @Test
    void failsWhatIsUnansweredAtOnceWhenThePeerGoes() throws Exception {
        CountDownLatch came = new CountDownLatch(50);
        NodeAddress address = TestNetworks.freshAddress();
        listen(address, (from, frame) -> {
            frame.release();
            came.countDown();
        });
        NodeNetwork client = open("c");
        List<CompletableFuture<Message>> calls = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            calls.add(call(client, address, 60_000));
        }
        assertThat(came.await(30, TimeUnit.SECONDS)).isTrue();
        networks.get(0).close();
        for (CompletableFuture<Message> call : calls) {
            assertThatThrownBy(() -> call.get(30, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(RemotingException.class);
        }
        assertThat(client.unansweredBytes(address)).isZero();
    }

    @Test
    void refusesAtOnceWhileThePeerIsDownAndRecovers() throws Exception {
        NodeAddress address = TestNetworks.freshAddress();
        NodeNetwork client = open("c");
        assertThatThrownBy(() -> call(client, address, 60_000).get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RemotingException.class);
        long began = System.nanoTime();
        for (int i = 0; i < 1_000; i++) {
            assertThatThrownBy(() -> client.call(
                            address,
                            PingRequest.newBuilder().setSendTimestamp(0).build(),
                            60_000,
                            networks.executor,
                            (r, f) -> {}))
                    .isInstanceOf(RemotingException.class)
                    .hasMessageContaining("is down");
        }
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(30));
        listen(address, TestNetworks::answer);
        within(Duration.ofSeconds(30), () -> !client.isDown(address));
        assertThat(call(client, address, 30_000).get(60, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void timesOutACallThatNobodyAnswers() throws Exception {
        NodeAddress server = listen((from, frame) -> frame.release());
        NodeNetwork client = open("c");
        assertThatThrownBy(() -> call(client, server, 300).get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(InvokeTimeoutException.class);
        assertThat(client.unansweredBytes(server)).isZero();
    }

    @Test
    void refusesMoreThanItsBoundOfUnansweredBytes() throws Exception {
        NodeAddress server = listen((from, frame) -> frame.release());
        NodeNetwork client = open("c");
        AtomicInteger completed = new AtomicInteger();
        Message large = TestNetworks.entries(1 << 20);
        RemotingException refusal = null;
        int sent = 0;
        while (refusal == null && sent < 200) {
            try {
                client.call(server, large, 60_000, networks.executor, (r, f) -> completed.incrementAndGet());
                sent++;
            } catch (RemotingException e) {
                refusal = e;
            }
        }
        assertThat(refusal).hasMessageContaining("in flight");
        assertThat(sent).isBetween(50, 64);
        assertThat(completed).hasValue(0);
    }

    @Test
    void refusesAStrangerClearly() throws Exception {
        NodeAddress server = listen(TestNetworks::answer);
        NodeNetwork stranger = open("another cluster");
        assertThatThrownBy(() -> call(stranger, server, 30_000).get(60, TimeUnit.SECONDS))
                .hasMessageContaining("this is cluster c, not another cluster");
    }

    @Test
    void letsUrgentMessagesOvertakeBulk() throws Exception {
        Queue<String> order = new ConcurrentLinkedQueue<>();
        CountDownLatch all = new CountDownLatch(41);
        NodeAddress server = listen((from, frame) -> {
            order.add(frame.header().hasPayload() ? "bulk" : "urgent");
            TestNetworks.answer(from, frame);
            all.countDown();
        });
        NodeNetwork client = open("c");
        CountDownLatch thaw = new CountDownLatch(1);
        client.connect(server);
        within(Duration.ofSeconds(30), () -> client.isUp(server));
        networks.get(0).onEveryEventLoop(() -> awaitQuietly(thaw));
        for (int i = 0; i < 40; i++) {
            client.call(server, TestNetworks.entries(1 << 20), 60_000, networks.executor, (r, f) -> {});
        }
        client.call(
                server, PingRequest.newBuilder().setSendTimestamp(0).build(), 60_000, networks.executor, (r, f) -> {});
        thaw.countDown();
        assertThat(all.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(new ArrayList<>(order).indexOf("urgent")).isLessThan(25);
    }

    @Test
    void closesConnectionsThatSpeakNonsense() throws Exception {
        NodeAddress server = listen(TestNetworks::answer);
        long seed = Long.getLong("chaos.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 30; i++) {
            // Less than a header is no nonsense yet: it is awaited as long as a connection may say nothing.
            byte[] garbage = new byte[64 + random.nextInt(10_000)];
            random.nextBytes(garbage);
            if (i % 3 == 0 && garbage.length > 8) {
                // A good beginning: magic, version, HELLO; then a length of two thousand million.
                byte[] good = {0x52, 0x4D, 1, 1, 0x7F, -1, -1, -1};
                System.arraycopy(good, 0, garbage, 0, good.length);
            }
            try (Socket socket = new Socket(server.host(), server.port())) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write(garbage);
                assertThat(readsEnd(socket)).isTrue();
            }
        }
        NodeNetwork client = open("c");
        assertThat(call(client, server, 30_000).get(60, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void closesAConnectionThatSaysNothing() throws Exception {
        NodeAddress server =
                networks.listen(ConnectionSettings.defaults("c", TestNetworks.freshAddress()), TestNetworks::answer);
        try (Socket socket = new Socket(server.host(), server.port())) {
            socket.setSoTimeout(60_000);
            assertThat(readsEnd(socket)).isTrue();
        }
    }

    @Test
    void saysWhichPortIsInUse() throws Exception {
        NodeAddress address = listen(TestNetworks::answer);
        assertThatThrownBy(() -> listen(address, TestNetworks::answer))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(String.valueOf(address.port()));
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean readsEnd(Socket socket) throws IOException {
        try (InputStream in = socket.getInputStream()) {
            in.readAllBytes();
            return true;
        } catch (java.net.SocketException reset) {
            return true;
        }
    }

    private NodeAddress listen(RequestSink sink) throws IOException {
        return listen(TestNetworks.freshAddress(), sink);
    }

    private NodeAddress listen(NodeAddress address, RequestSink sink) throws IOException {
        return networks.listen(TestNetworks.patient("c", address), sink);
    }

    private NodeNetwork open(String cluster) {
        return networks.open(TestNetworks.patient(cluster, TestNetworks.freshAddress()));
    }

    private CompletableFuture<Message> call(NodeNetwork client, NodeAddress to, long timeoutMillis) {
        return networks.call(
                client, to, PingRequest.newBuilder().setSendTimestamp(0).build(), timeoutMillis);
    }

    private static void within(Duration limit, java.util.function.BooleanSupplier condition) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            java.util.concurrent.locks.LockSupport.parkNanos(1_000_000);
        }
    }
}
