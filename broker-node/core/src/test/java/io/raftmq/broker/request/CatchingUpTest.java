package io.raftmq.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.WireServer;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.PingResponse;
import io.raftmq.client.wire.scram.Verifier;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.NameSet;
import io.raftmq.meta.model.User;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.EventLoops;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that just started, and knows the users as they were when it stopped. */
class CatchingUpTest {
    private static final Verifier ANY = new Verifier(ByteString.EMPTY, 0, ByteString.EMPTY, ByteString.EMPTY);
    private static final MetadataImage WITH_ADMIN = withAdmin();

    private final EventLoops loops = new EventLoops("test", 1);
    private volatile MetadataImage known = WITH_ADMIN;
    private volatile MetadataImage newest = WITH_ADMIN;
    private volatile CompletableFuture<?> leaderHeard = CompletableFuture.completedFuture(null);
    private final CountDownLatch asked = new CountDownLatch(1);
    private volatile boolean done;

    @SuppressWarnings("NullAway.Init") // set before each test
    private WireServer server;

    @BeforeEach
    void start() throws Exception {
        ApiTable table = new ApiTable()
                .put(ApiKey.PING, (call, request) -> { // a login, for short
                    call.caller().session().ended(new Principal("admin", ANY));
                    call.answer(PingResponse.getDefaultInstance());
                })
                .put(ApiKey.ALTER_USER, (call, request) -> {
                    done = true;
                    call.answer(PingResponse.getDefaultInstance());
                });
        Access access = new Access(Access.Mode.REQUIRE, null);
        access.serve(metadata());
        BrokerConfig.Net settings = new BrokerConfig.Net(64 << 10, 10, 10, Duration.ofMinutes(1), 16, 1 << 20, 4 << 20);
        server = new WireServer(
                "127.0.0.1", 0, settings, PortTls.off(), loops, new Dispatcher(table, address -> true, access));
    }

    @AfterEach
    void stop() {
        server.close();
        loops.close();
    }

    private MetadataService metadata() {
        return (MetadataService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MetadataService.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "image" -> known;
                    case "upToDate" -> {
                        asked.countDown();
                        yield leaderHeard.thenApply(heard -> known = newest);
                    }
                    default -> throw new AssertionError(method);
                });
    }

    private static MetadataImage withAdmin() {
        MetadataImage none = MetadataImage.EMPTY;
        User admin = new User("admin", ANY, true, NameSet.NONE, NameSet.NONE, NameSet.NONE);
        return new MetadataImage(
                none.cluster(),
                none.nodes(),
                none.incarnations(),
                none.topics(),
                none.topicUids(),
                none.partitions(),
                none.groups(),
                none.assignments(),
                none.groupSettings(),
                none.quotas(),
                none.users().with(admin.name(), admin));
    }

    private WireProbe.Reply alterUser() throws Exception {
        try (WireProbe probe = new WireProbe(server.port())) {
            probe.ask(ApiKey.PING, PingRequest.getDefaultInstance()).as(PingResponse.parser());
            return probe.ask(ApiKey.ALTER_USER, PingRequest.getDefaultInstance());
        }
    }

    @Test
    void anAdministratorThatWasDeletedMakesNoUsersThere() throws Exception {
        newest = MetadataImage.EMPTY;
        assertThat(alterUser().code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(done).isFalse();
    }

    @Test
    void anAdministratorThatIsOneStillDoes() throws Exception {
        assertThat(alterUser().failed()).isFalse();
        assertThat(done).isTrue();
    }

    @Test
    void nothingIsDoneForWhoHasLeftMeanwhile() throws Exception {
        CompletableFuture<?> later = new CompletableFuture<>();
        leaderHeard = later;
        try (WireProbe probe = new WireProbe(server.port())) {
            probe.ask(ApiKey.PING, PingRequest.getDefaultInstance()).as(PingResponse.parser());
            probe.send(WireProbe.frame(ApiKey.ALTER_USER.id(), 0, 9, new byte[0], new byte[0]));
            assertThat(asked.await(30, TimeUnit.SECONDS)).isTrue();
        }
        await(() -> server.openConnections() == 0);
        later.complete(null);
        await(() -> server.requestBytes() == 0);
        assertThat(done).isFalse();
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + 30_000_000_000L;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("not within 30 s").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
