package io.raftmq.broker.system.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TlsOptions;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients and whole nodes over TLS: what comes through, and what who does not get on is told. */
@Tag("cluster")
class ClientTlsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    static Path dir;

    @SuppressWarnings("NullAway.Init")
    private static TestAuthority authority;

    @BeforeAll
    static void authority() throws Exception {
        authority = new TestAuthority(dir.resolve("authority"));
    }

    /** The nodes must find each other over TLS before there is a cluster. */
    @Test
    void aClusterThatTakesOnlyTlsFormsAndServes() throws Exception {
        try (TestCluster cluster = new TestCluster(dir.resolve("three"), 3, authority.settings("require"));
                RaftMqClient client =
                        client("127.0.0.1:" + cluster.node(1).clientPort(), TlsOptions.trusting(authority.file()))) {
            client.admin().createTopic("t", 3, TopicSettings.defaults());
            try (Producer producer = client.producer()) {
                for (int i = 0; i < 30; i++) {
                    assertThat(producer.send(Message.of("t", new byte[100])).offset())
                            .isNotNegative();
                }
            }
        }
    }

    @Test
    void whatOldMessagesHoldIsTheSameOverTls() throws Exception {
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir.resolve("old"), authority.settings("accept")));
                WireProbe secure = WireProbe.overTls(node.node.clientPort(), authority.file())) {
            long uid = node.createTopic("large");
            Random random = new Random(7);
            for (int i = 0; i < 20; i++) {
                byte[] body = new byte[20_000 + random.nextInt(700_000)];
                random.nextBytes(body);
                node.produce(uid, body);
            }
            for (int i = 0; i < 100; i++) { // so that memory has the first ones no more
                node.produce(uid, new byte[10]);
            }
            System.gc();
            byte[] first = secure.ask(ApiKey.FETCH, SingleNode.fetching(uid, 0, 6 << 20))
                    .payload();
            byte[] plain = node.fetch(uid, 0, 6 << 20).payload();

            assertThat(plain.length).isGreaterThan(3 << 20);
            assertThat(first).as("from memory that the log lent").isEqualTo(plain);
            node.pastThePageCacheAndThroughIt(() -> assertThat(
                            secure.ask(ApiKey.FETCH, SingleNode.fetching(uid, 0, 6 << 20))
                                    .payload())
                    .isEqualTo(plain));
            assumeThat(Files.getFileStore(dir).type()).isIn("ext4", "xfs");
            assertThat(node.bytesReadPastThePageCache()).isPositive();
        }
    }

    @Test
    void whoDoesNotGetOnIsToldWhy() throws Exception {
        Map<String, String> settings = authority.settings("require");
        TlsOptions trusting = TlsOptions.trusting(authority.file());
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir.resolve("strict"), settings))) {
            int port = node.clientPort();
            refused("127.0.0.1:" + port, null, FailureCode.TLS_REQUIRED, "accepts only TLS connections");
            refused(
                    "127.0.0.1:" + port,
                    TlsOptions.trustingTheSystem(),
                    FailureCode.TLS_FAILED,
                    "not signed by a trusted CA");
            refused("localhost:" + port, trusting, FailureCode.TLS_FAILED, "does not match its host name");
            try (RaftMqClient client = client("127.0.0.1:" + port, trusting)) {
                assertThat(client.admin().describeCluster().nodes()).hasSize(1);
            }
        }
        try (BrokerNode plain = Nodes.start(Nodes.config(1, dir.resolve("not-yet"), Map.of()));
                BrokerNode secure = Nodes.start(Nodes.config(1, dir.resolve("already"), settings));
                RaftMqClient client =
                        client("127.0.0.1:" + plain.clientPort() + ",127.0.0.1:" + secure.clientPort(), trusting)) {
            assertThat(client.admin().describeCluster().nodes()).hasSize(1);
        }
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir.resolve("plain"), Map.of()))) {
            refused(
                    "127.0.0.1:" + node.clientPort(),
                    trusting,
                    FailureCode.TLS_FAILED,
                    "does not use TLS on this port");
        }
    }

    @Test
    void aNodeMayDemandACertificateOfItsClients() throws Exception {
        Map<String, String> settings = authority.settings("require");
        settings.put("client.tls.client-certificates", "require");
        TlsOptions trusting = TlsOptions.trusting(authority.file());
        TestAuthority elsewhere = new TestAuthority(dir.resolve("elsewhere"));
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir.resolve("mutual"), settings))) {
            String address = "127.0.0.1:" + node.clientPort();
            refused(address, trusting, FailureCode.TLS_FAILED, "requires a certificate signed by a CA it trusts");
            refused(
                    address,
                    trusting.withCertificate(elsewhere.issue("stranger"), elsewhere.key("stranger")),
                    FailureCode.TLS_FAILED,
                    "requires a certificate signed by a CA it trusts");
            TlsOptions known = trusting.withCertificate(authority.issue("shop"), authority.key("shop"));
            try (RaftMqClient client = client(address, known)) {
                assertThat(client.admin().describeCluster().nodes()).hasSize(1);
            }
        }
    }

    private static void refused(String address, @Nullable TlsOptions tls, FailureCode code, String why) {
        try (RaftMqClient client = client(address, tls)) {
            RaftMqException failure = catchThrowableOfType(
                    RaftMqException.class, () -> client.admin().describeCluster());
            assertThat(failure).hasMessageContaining(why).hasMessageContaining(address);
            assertThat(failure.code()).isEqualTo(code);
        }
    }

    private static RaftMqClient client(String address, @Nullable TlsOptions tls) {
        ClientOptions.Builder options = ClientOptions.builder(address);
        return RaftMqClient.connect((tls == null ? options : options.tls(tls)).build());
    }
}
