package io.raftmq.broker.request.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.LoginPolicy;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.WireServer;
import io.raftmq.broker.request.Dispatcher;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AuthenticateRequest;
import io.raftmq.client.wire.proto.AuthenticateResponse;
import io.raftmq.client.wire.scram.ClientSide;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.client.wire.scram.Scram;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.EventLoops;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Somebody who guesses passwords. */
class AuthenticateHandlerTest {
    private final EventLoops loops = new EventLoops("test", 1);
    private final ClientSide login = new ClientSide("admin");

    private final Access access =
            new Access(Access.Mode.REQUIRE, new ClusterKey(List.of("a-secret-of-this-cluster's-nodes".toCharArray())));

    @SuppressWarnings("NullAway.Init") // set before each test
    private WireServer server;

    @BeforeEach
    void start() throws Exception {
        access.serve(metadata());
        ApiTable table = new ApiTable().put(ApiKey.AUTHENTICATE, new AuthenticateHandler(access));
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
                    case "image" -> MetadataImage.EMPTY;
                    case "upToDate" -> CompletableFuture.completedFuture(MetadataImage.EMPTY);
                    default -> throw new AssertionError(method);
                });
    }

    private static AuthenticateRequest request(String message) {
        return AuthenticateRequest.newBuilder().setMessage(message).build();
    }

    private AuthenticateRequest guess(WireProbe probe) throws Exception {
        AuthenticateResponse first =
                probe.ask(ApiKey.AUTHENTICATE, request(login.first())).as(AuthenticateResponse.parser());
        return request(login.answer(login.challenge(first.getMessage()), new byte[Scram.KEY_BYTES]));
    }

    @Test
    void theNextFromWhereAWrongPasswordCameWaitForTheirChallenge() throws Exception {
        try (WireProbe probe = new WireProbe(server.port())) {
            assertThat(probe.ask(ApiKey.AUTHENTICATE, guess(probe)).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
        try (WireProbe probe = new WireProbe(server.port())) {
            long before = System.nanoTime();
            guess(probe);
            assertThat(System.nanoTime() - before)
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(LoginPolicy.DELAY_MS));
        }
    }
}
