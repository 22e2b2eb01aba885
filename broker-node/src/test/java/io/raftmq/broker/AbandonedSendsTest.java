package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.web.inprocess.InProcessClients;
import io.raftmq.broker.web.inprocess.UserClient;
import io.raftmq.client.Message;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ForwardRequest;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.store.EventLoops;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that wakes from a pause. The test holds its event loops, so that requests wait in the sockets. */
@Tag("cluster")
class AbandonedSendsTest {
    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(1, LeavingNodeTest.GATEWAYS);

    @Test
    void aClassicSendIsStoredIfItIsOneWayOrItsClientStillWaits() throws Exception {
        long uid = topic("classic");
        Command send = new RemotingRequests("classic", "shop", "host@one", uid).of(310);
        String address = cluster.node(1).rocketMq().brokerAddress();
        try (RemotingProbe patient = new RemotingProbe(address, null)) {
            whilePaused(cluster.node(1), () -> {
                try (RemotingProbe inBacklog = new RemotingProbe(address, null)) {
                    inBacklog.write(inBacklog.frame(send.withBody("abandoned".getBytes(UTF_8))));
                    inBacklog.write(CommandCodec.encode(
                            send.withBody("one-way".getBytes(UTF_8)).numbered(9, true)));
                }
                patient.write(patient.frame(send.withBody("awaited".getBytes(UTF_8))));
            });
            Command response = patient.response();
            assertThat(response.code()).as(response.remark()).isZero();
        }
        Nodes.await("the one-way send", () -> stored(uid).contains("one-way"));
        assertThat(stored(uid)).contains("awaited").doesNotContain("abandoned");
    }

    @Test
    void aGrpcSendIsNotStoredAfterItsDeadline() throws Exception {
        long uid = topic("grpc");
        GrpcRequests requests = new GrpcRequests("grpc", "shop");
        byte[] abandoned = requests.send(ByteString.copyFromUtf8("abandoned"), system -> system.setMessageId("old"))
                .toByteArray();
        try (GrpcProbe probe = new GrpcProbe(cluster.node(1), null)) {
            probe.ask("QueryRoute", requests.route().build());
            whilePaused(
                    cluster.node(1),
                    () -> probe.open(Methods.MESSAGING + "SendMessage", abandoned, Duration.ofMillis(200))
                            .end());
            assertThat(probe.code("SendMessage", requests.send(system -> system)))
                    .isEqualTo(Code.OK);
        }
        assertThat(stored(uid)).contains("hello").doesNotContain("abandoned");
    }

    @Test
    void anHttpSendIsNotStoredAfterItsClientHasLeft() throws Exception {
        long uid = topic("http");
        AtomicBoolean connected = new AtomicBoolean(true);
        try (InProcessClients http = new InProcessClients(cluster.node(1).services(), "127.0.0.1", 1)) {
            UserClient client = http.open(null, InetAddress.getLoopbackAddress(), connected::get, false);
            List<CompletableFuture<?>> sent = new ArrayList<>();
            whilePaused(cluster.node(1), () -> {
                sent.add(client.send(Message.builder("http").body("abandoned").build()));
                connected.set(false);
            });
            assertThat(sent.get(0)).failsWithin(Duration.ofMinutes(1));

            connected.set(true);
            client.send(Message.builder("http").body("awaited").build()).get(1, TimeUnit.MINUTES);
        }
        assertThat(stored(uid)).contains("awaited").doesNotContain("abandoned");
    }

    @Test
    void nativeAndForwardedSendsMustBeRepeated() throws Exception {
        long uid = topic("native");
        ProduceRequest produce = ProduceRequest.newBuilder().setTopicUid(uid).build();
        byte[] batch = WireProbe.batch(5, 0, "abandoned".getBytes(UTF_8));
        try (WireProbe probe = new WireProbe(cluster.node(1).clientPort())) {
            whilePaused(
                    cluster.node(1),
                    () -> probe.send(WireProbe.frame(ApiKey.PRODUCE.id(), 0, 1, produce.toByteArray(), batch)));
            assertThat(probe.read().code()).isEqualTo(ErrorCode.NOT_READY);

            ForwardRequest late = ForwardRequest.newBuilder()
                    .setApi(ApiKey.PRODUCE.id())
                    .setHeader(produce.toByteString())
                    .setSentAtMs(1)
                    .setLifetimeMs(1_000)
                    .build();
            assertThat(probe.ask(ApiKey.FORWARD, late, batch).code()).isEqualTo(ErrorCode.NOT_READY);
        }
        cluster.produce(uid, 0);
        assertThat(cluster.fetchAll(uid)).isEqualTo(TestCluster.bodies(1));
    }

    interface Clients {
        void act() throws Exception;
    }

    /** To the node, the pause has lasted a minute. */
    static void whilePaused(BrokerNode node, Clients clients) throws Exception {
        EventLoops loops = node.services().loops();
        CountDownLatch held = new CountDownLatch(loops.all().size());
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        loops.onEach(() -> {
            held.countDown();
            resumed.join();
        });
        try {
            held.await();
            node.view().server().pauses().resumedAfter(Duration.ofMinutes(1));
            clients.act();
        } finally {
            resumed.complete(true);
        }
    }

    private static long topic(String name) throws Exception {
        long uid = cluster.createTopic(name, 1);
        cluster.leaderOf(uid);
        return uid;
    }

    private static String stored(long uid) throws Exception {
        return String.join("", cluster.fetchAll(uid));
    }
}
