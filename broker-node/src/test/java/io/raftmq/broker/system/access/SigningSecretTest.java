package io.raftmq.broker.system.access;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.access.SecretSeal;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.User;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class SigningSecretTest {
    private static final String OLD = GuardedGateway.KEY;
    private static final String NEW = "the-next-key-of-this-cluster-9876543210";
    private static final Command ROUTE = Command.request(105, Map.of("topic", "DefaultCluster"));

    @Test
    void aSecretIsStoredSealedAndSurvivesAKeyRotation(@TempDir Path dir) throws Exception {
        Map<String, String> settings =
                Map.of("raft.port", "" + Nodes.freePort(), "access", "accept", "log.segment.bytes", "16MiB");
        Object sealed;
        try (GuardedGateway gateway = new GuardedGateway(dir, List.of(OLD, NEW), settings)) {
            assertThat(gateway.createUser("billing", false, User.Grants.NONE).hasSigningSecret())
                    .isTrue();
            assertThatThrownBy(() -> gateway.admin()
                            .createUser(
                                    new User("short", false, User.Grants.NONE),
                                    GuardedGateway.PASSWORD,
                                    "1234567".toCharArray()))
                    .isInstanceOf(RaftMqException.class)
                    .hasMessageContaining("8 to 256 bytes");
            sealed = gateway.image().users().get("billing").sealedSecret();
        }
        try (GuardedGateway gateway = new GuardedGateway(dir, List.of(NEW, OLD), settings)) {
            Nodes.await(
                    "the secret is resealed",
                    () -> !gateway.image().users().get("billing").sealedSecret().equals(sealed));
        }
        try (GuardedGateway gateway = new GuardedGateway(dir, List.of(NEW), settings);
                RemotingProbe probe = gateway.probe("billing")) {
            assertThat(probe.ask(ROUTE).code()).isZero();
            assertThat(probe.askVerbatim(ROUTE).code())
                    .as("access=accept needs no signature")
                    .isZero();
            assertThat(probe.askVerbatim(RemotingProbe.signed(ROUTE, "billing", "a wrong secret"))
                            .code())
                    .isEqualTo(16);
        }
        StringBuilder stored = new StringBuilder();
        try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (var in = Files.newInputStream(file)) {
                    stored.append(new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1));
                }
            }
        }
        assertThat(stored.indexOf("billing")).isNotNegative();
        assertThat(stored.indexOf(RemotingProbe.secretOf("billing"))).isNegative();
    }

    @Test
    void aSecretSetOnOneNodeWorksOnAllAtOnce(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, GuardedGateway.settings(dir, List.of(OLD)))) {
            Nodes.await(
                    "feature level 3",
                    () -> IntStream.rangeClosed(1, 3)
                            .allMatch(id ->
                                    apiOf(cluster.node(id)).image().featureLevel() >= FeatureLevel.SIGNING_SECRETS));
            ClientOptions options = ClientOptions.builder(
                            "127.0.0.1:" + cluster.node(1).clientPort())
                    .credentials(ClusterKey.USER, OLD.toCharArray())
                    .build();
            try (RaftMqClient root = RaftMqClient.connect(options)) {
                for (int id = 1; id <= 3; id++) {
                    String user = "user" + id;
                    root.admin()
                            .createUser(
                                    new User(user, false, User.Grants.NONE),
                                    GuardedGateway.PASSWORD,
                                    RemotingProbe.secretOf(user).toCharArray());
                    try (RemotingProbe probe =
                            new RemotingProbe(rocketMqOf(cluster.node(id)).brokerAddress(), user)) {
                        assertThat(probe.ask(ROUTE).code()).isZero();
                    }
                }
            }
        }
    }

    @Test
    void aSealedSecretOpensOnlyForItsUserAndKey() {
        SecretSeal seal = new SecretSeal(new ClusterKey(List.of(OLD.toCharArray())));
        byte[] secret = "12345678".getBytes(UTF_8);
        var sealed = seal.seal("a", secret);
        assertThat(seal.seal("a", secret)).isEqualTo(sealed);
        assertThat(seal.open("a", sealed)).isEqualTo(secret);
        assertThat(seal.open("b", sealed)).isNull();
        assertThat(new SecretSeal(new ClusterKey(List.of(NEW.toCharArray()))).open("a", sealed))
                .isNull();
    }
}
