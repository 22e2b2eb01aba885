package io.raftmq.broker.system.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signatures, permissions and TLS on a node that requires them. */
@Tag("cluster")
class GrpcAccessTest {
    private static final GrpcRequests PAYROLL = new GrpcRequests("payroll", "clerks");
    private static final Set<String> NOT_IMPLEMENTED =
            Set.of("PullMessage", "UpdateOffset", "GetOffset", "QueryOffset");
    private static final byte[] NOTHING = {};

    private static GuardedGateway gateway;
    private static SslContext tls;
    private static Map<String, MessageLite> requests;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        TestAuthority authority = new TestAuthority(dir);
        Map<String, String> settings = authority.settings("accept");
        settings.putAll(Map.of("grpc.port", "0", "rocketmq.namesrv.port", "-1"));
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), settings);
        tls = GrpcSslContexts.forClient()
                .trustManager(authority.file().toFile())
                .build();
        gateway.admin().createTopic("payroll", 1, TopicSettings.defaults());
        gateway.createUser("owner", false, new User.Grants(List.of("payroll"), List.of("payroll"), List.of("clerks")));
        gateway.createUser("nobody", false, User.Grants.NONE);
        gateway.createUser("clerk", false, new User.Grants(List.of(), List.of(), List.of("clerks")));
        requests =
                PAYROLL.byMethod(gateway.image().topic("payroll").orElseThrow().uid());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static List<String> methods() {
        return gateway.node.view().frontEnds().grpc().running().orElseThrow().methods().stream()
                .map(name -> name.substring(Methods.MESSAGING.length()))
                .toList();
    }

    @Test
    void everyMethodOfTheOfficialServiceHasAHandler() {
        assertThat(methods())
                .containsExactlyInAnyOrderElementsOf(
                        apache.rocketmq.v2.MQService.getDescriptor()
                                .findServiceByName("MessagingService")
                                .getMethods()
                                .stream()
                                .map(method -> method.getName())
                                .toList());
    }

    @Test
    void everyMethodNeedsASignature() throws Exception {
        try (GrpcProbe unsigned = new GrpcProbe(gateway.node, null);
                GrpcProbe wrong = new GrpcProbe(gateway.node, null)
                        .sign("owner", "a guess", GrpcProbe.compact(Instant.now()), UnaryOperator.identity())) {
            List<GrpcProbe.Call> calls = new ArrayList<>();
            for (String method : methods()) {
                MessageLite request = requests.getOrDefault(method, StatusOnly.getDefaultInstance());
                calls.addAll(List.of(unsigned.open(method, request), wrong.open(method, request)));
            }
            for (GrpcProbe.Call call : calls) {
                assertThat(StatusOnly.parseFrom(call.next()).getStatus().getCode())
                        .isEqualTo(Code.UNAUTHORIZED);
            }
        }
    }

    @Test
    void everyMethodNeedsItsGrants() throws Exception {
        try (GrpcProbe nobody = new GrpcProbe(gateway.node, null).as("nobody");
                GrpcProbe clerk = new GrpcProbe(gateway.node, null).as("clerk");
                GrpcProbe owner = new GrpcProbe(gateway.node, tls).as("owner")) {
            for (String method : methods()) {
                if (NOT_IMPLEMENTED.contains(method)) {
                    assertThat(owner.code(method, NOTHING)).as(method).isEqualTo(Code.NOT_IMPLEMENTED);
                } else if (method.equals("NotifyClientTermination")) {
                    assertThat(nobody.code(method, NOTHING))
                            .as("it ends only the caller")
                            .isEqualTo(Code.OK);
                } else {
                    MessageLite request = requests.get(method);
                    boolean groupOnly = method.equals("Telemetry") || method.equals("Heartbeat");
                    assertThat(nobody.code(method, request)).as(method).isEqualTo(Code.FORBIDDEN);
                    assertThat(clerk.code(method, request)).as(method).isEqualTo(groupOnly ? Code.OK : Code.FORBIDDEN);
                    assertThat(owner.code(method, request))
                            .as(method)
                            .isNotIn(Code.FORBIDDEN, Code.UNAUTHORIZED, Code.INTERNAL_SERVER_ERROR);
                }
            }
            assertThat(nobody.code(
                            "QueryRoute",
                            new GrpcRequests("missing", "g").route().build()))
                    .isEqualTo(Code.FORBIDDEN);
            assertThat(nobody.code(
                            "QueryRoute",
                            new GrpcRequests("%DLQ%clerks", "g").route().build()))
                    .isEqualTo(Code.FORBIDDEN);
        }
    }

    @Test
    void acceptsTheSignatureOfEveryClientLanguage() throws Exception {
        String secret = RemotingProbe.secretOf("owner");
        Instant now = Instant.now();
        UnaryOperator<String> lower = UnaryOperator.identity();
        try (GrpcProbe probe = new GrpcProbe(gateway.node, null)) {
            assertThat(route(probe.sign("owner", secret, GrpcProbe.compact(now.plus(Duration.ofHours(14))), lower)))
                    .as("Java, Go and Python label local time as UTC")
                    .isEqualTo(Code.OK);
            assertThat(route(probe.sign(
                            "owner//Rocketmq", secret, GrpcProbe.compact(now), hex -> hex.toUpperCase(Locale.ROOT))))
                    .as("Go and C++ add a region and a service; C++ and C# use upper case")
                    .isEqualTo(Code.OK);
            assertThat(route(probe.sign(
                            "owner", secret, now.atOffset(ZoneOffset.ofHours(8)).toString(), lower)))
                    .as("Rust writes RFC 3339")
                    .isEqualTo(Code.OK);
            assertThat(route(probe.sign("owner", secret, GrpcProbe.compact(now.minus(Duration.ofHours(16))), lower)))
                    .isEqualTo(Code.UNAUTHORIZED);
            assertThat(route(probe.sign("owner", "another", GrpcProbe.compact(now), lower)))
                    .as("a login does not excuse a wrong signature")
                    .isEqualTo(Code.UNAUTHORIZED);
        }
    }

    @Test
    void theStreamOfADeletedUserIsClosed() throws Exception {
        gateway.createUser("leaver", true, User.Grants.NONE);
        try (GrpcProbe probe = new GrpcProbe(gateway.node, null).as("leaver")) {
            GrpcProbe.Call stream = probe.open("Telemetry", PAYROLL.settings(ClientType.PRODUCER));
            assertThat(TelemetryCommand.parseFrom(stream.next()).hasSettings()).isTrue();

            gateway.admin().deleteUser("leaver");

            assertThat(stream.end().getCode()).isEqualTo(io.grpc.Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void aNodeThatRequiresTlsRefusesPlaintextWithAStatus(@TempDir Path dir) throws Exception {
        TestAuthority authority = new TestAuthority(dir);
        Map<String, String> settings = authority.settings("require");
        settings.putAll(Map.of("grpc.port", "0", "feature.level", "2"));
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir.resolve("data"), settings));
                GrpcProbe plain = new GrpcProbe(node, null);
                GrpcProbe secure = new GrpcProbe(
                        node,
                        GrpcSslContexts.forClient()
                                .trustManager(authority.file().toFile())
                                .build())) {
            assertThat(route(plain)).isEqualTo(Code.FORBIDDEN);
            assertThat(route(secure))
                    .as("admitted, but the feature level is too low")
                    .isEqualTo(Code.PRECONDITION_FAILED);
        }
    }

    private static Code route(GrpcProbe probe) throws Exception {
        return probe.code("QueryRoute", PAYROLL.route().build());
    }
}
