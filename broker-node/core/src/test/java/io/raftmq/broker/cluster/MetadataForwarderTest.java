package io.raftmq.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.NodeEndpoint;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.WireServer;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.AlterTopicResponse;
import io.raftmq.client.wire.proto.ReportPartitionsRequest;
import io.raftmq.client.wire.proto.ReportPartitionsResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.EventLoops;
import io.raftmq.store.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader that is frozen takes requests and never answers; the others have elected another meanwhile. */
@Timeout(60)
class MetadataForwarderTest {
    private static final int FROZEN = 1;
    private static final int SELF = 2;
    private static final Duration LONG = Duration.ofHours(1);
    private static final ReportPartitionsRequest REPORTS =
            ReportPartitionsRequest.newBuilder().setNodeId(SELF).build();

    private final ServerSocket frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final EventLoops loops = new EventLoops("test", 1);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final PeerLinks links = new PeerLinks(SELF, PortTls.off(), loops);
    private final Elections elections = new Elections();
    private final AtomicInteger cutOffAfterChecks = new AtomicInteger(Integer.MAX_VALUE);

    MetadataForwarderTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        timer.shutdownNow();
        links.close();
        loops.close();
        frozen.close();
    }

    @Test
    void nothingWaitsForALeaderThatWasDeposed() throws IOException {
        var answer = gateway(LONG).call(ApiKey.REPORT_PARTITIONS, REPORTS);
        try (Socket asked = frozen.accept()) {
            assertThat(asked.getInputStream().read()).isNotNegative();
            assertThat(answer).isNotDone();

            elections.leader = SELF;

            assertThat(answer.join()).isEqualTo(ReportPartitionsResponse.getDefaultInstance());
        }
    }

    @Test
    void itIsAskedAgainWhenTheConnectionOfTheOneAskedIsLost() throws IOException {
        var answer = gateway(LONG).call(ApiKey.REPORT_PARTITIONS, REPORTS);
        try (Socket asked = frozen.accept()) {
            assertThat(asked.getInputStream().read()).isNotNegative();
        }
        try (Socket again = frozen.accept()) {
            assertThat(again.getInputStream().read()).isNotNegative();

            elections.leader = SELF;

            assertThat(answer.join()).isEqualTo(ReportPartitionsResponse.getDefaultInstance());
        }
    }

    @Test
    void aClientDoesNotWaitOnANodeThatIsCutOff() throws IOException {
        var inFlight = gateway(LONG).callForClient(ApiKey.REPORT_PARTITIONS, REPORTS);
        try (Socket asked = frozen.accept()) {
            assertThat(asked.getInputStream().read()).isNotNegative();
            cutOffAfterChecks.set(0);
        }

        assertThatThrownBy(inFlight::get).hasCauseInstanceOf(PeerFailureException.class);
        assertThatThrownBy(gateway(LONG).callForClient(ApiKey.REPORT_PARTITIONS, REPORTS)::get)
                .hasMessageContaining("does not reach a majority");
    }

    @Test
    void aRequestThatReachedALeaderStaysInDoubtWhenNoOtherIsFound() throws IOException {
        int unknownNode = 3;
        MetadataForwarder forwarder = gateway(LONG);
        var answer = forwarder.callForClient(ApiKey.REPORT_PARTITIONS, REPORTS);
        try (Socket asked = frozen.accept()) {
            assertThat(asked.getInputStream().read()).isNotNegative();
            // The first attempt is abandoned and asks once whether to go on; the second finds no address.
            cutOffAfterChecks.set(1);
            elections.leader = unknownNode;

            assertThat(answer.handle((response, thrown) -> forwarder.failure(thrown))
                            .join()
                            .getOutcomeUnknown())
                    .isTrue();
        }
    }

    @Test
    void whoDoesNotTakeThisNodeForOneIsNotAskedAgainAndAgain() throws Exception {
        try (WireServer strange = new WireServer(
                "127.0.0.1",
                0,
                new BrokerConfig.Net(64 << 10, 10, 10, Duration.ofMinutes(1), 16, 1 << 20, 4 << 20),
                PortTls.off(),
                loops,
                call -> call.fail(ErrorCode.UNAUTHENTICATED, "who are you?"))) {
            assertThatThrownBy(gateway(strange.port(), LONG).call(ApiKey.REPORT_PARTITIONS, REPORTS)::join)
                    .hasMessageContaining("who are you?");
        }
    }

    @Test
    void aChangeReachesALeaderThatCannotUnwrapIt() throws Exception {
        List<Integer> received = new CopyOnWriteArrayList<>();
        try (WireServer older = new WireServer(
                "127.0.0.1",
                0,
                new BrokerConfig.Net(64 << 10, 10, 10, Duration.ofMinutes(1), 16, 1 << 20, 4 << 20),
                PortTls.off(),
                loops,
                call -> {
                    received.add(call.apiId());
                    if (call.api() == ApiKey.FORWARD) {
                        call.fail(ErrorCode.UNKNOWN_API, "API 41 cannot be forwarded to this node");
                    } else {
                        call.answer(AlterTopicResponse.getDefaultInstance());
                    }
                })) {
            gateway(older.port(), LONG)
                    .callForClient(ApiKey.ALTER_TOPIC, AlterTopicRequest.getDefaultInstance())
                    .join();

            assertThat(received).endsWith(ApiKey.FORWARD.id(), ApiKey.ALTER_TOPIC.id());
        }
    }

    private MetadataForwarder gateway(Duration timeout) {
        return gateway(frozen.getLocalPort(), timeout);
    }

    private MetadataForwarder gateway(int port, Duration timeout) {
        NodeEndpoint node = new NodeEndpoint(FROZEN, "127.0.0.1", port, port);
        return new MetadataForwarder(
                elections, links, List.of(node), timeout, timer, () -> cutOffAfterChecks.getAndDecrement() <= 0);
    }

    /** A metadata group without content, whose leader the test says. */
    private static final class Elections implements MetadataService {
        volatile int leader = FROZEN;

        @Override
        public MetadataImage image() {
            return MetadataImage.EMPTY;
        }

        @Override
        public CompletableFuture<MetadataImage> upToDate() {
            return CompletableFuture.completedFuture(image());
        }

        @Override
        public void onChange(Consumer<MetadataImage> listener) {
            listener.accept(image());
        }

        @Override
        public <Q extends Message> CompletableFuture<Message> submit(ApiKey<Q, ?> api, Q request) {
            return CompletableFuture.completedFuture(ReportPartitionsResponse.getDefaultInstance());
        }

        @Override
        public boolean isLeader() {
            return leader == SELF;
        }

        @Override
        public Optional<PeerAddress> leader() {
            return Optional.empty();
        }

        @Override
        public int leaderNode() {
            return leader;
        }

        @Override
        public void close() {}
    }
}
