package io.raftmq.broker.monitor.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.client.wire.tls.PemFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
    @Test
    void theRaftPortsExpiryFollowsOnlyAUsableRenewal(@TempDir Path dir) throws Exception {
        TestAuthority authority = new TestAuthority(dir);
        Certificates certificates = new Certificates(BrokerConfig.of(
                Map.of(
                        "node.id", "1",
                        "data.dir", dir.resolve("data").toString(),
                        "raft.tls", "require",
                        "raft.tls.certificate", authority.issue("node").toString(),
                        "raft.tls.key", authority.key("node").toString(),
                        "raft.tls.authority", authority.file().toString()),
                Map.of()));
        Instant renewed = Instant.now().plusSeconds(1_000_000).truncatedTo(ChronoUnit.SECONDS);
        authority.issue("node", new CertificateBuilder().notAfter(renewed));
        assertThat(certificates.firstExpiryMs()).hasValue(renewed.toEpochMilli());

        authority.issue("node", new CertificateBuilder().notAfter(renewed.plusSeconds(60)));
        Files.delete(authority.key("node"));
        assertThat(certificates.raftExpiryMs()).hasValue(renewed.toEpochMilli());
    }

    @Test
    void anUnreadableFileKeepsTheLastKnownExpiry(@TempDir Path dir) throws Exception {
        TestAuthority authority = new TestAuthority(dir);
        Path file = authority.issue("node");
        Certificates certificates = new Certificates(BrokerConfig.of(
                Map.of(
                        "node.id",
                        "1",
                        "data.dir",
                        dir.resolve("data").toString(),
                        "cluster.initial",
                        "1@127.0.0.1:9712:9711",
                        "client.tls",
                        "accept",
                        "client.tls.certificate",
                        file.toString(),
                        "client.tls.key",
                        authority.key("node").toString()),
                Map.of()));
        long expiryMs = PemFile.chain(file)[0].getNotAfter().toInstant().toEpochMilli();
        assertThat(certificates.firstExpiryMs()).hasValue(expiryMs);
        assertThat(certificates.raftExpiryMs()).isEmpty();

        Files.writeString(file, "half written");
        assertThat(certificates.clientExpiryMs()).hasValue(expiryMs);
    }
}
