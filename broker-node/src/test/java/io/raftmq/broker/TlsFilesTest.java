package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.store.transport.net.NodeTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code --check-config} says of certificates. */
class TlsFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    Path dir;

    @SuppressWarnings("NullAway.Init")
    private TestAuthority authority;

    private Map<String, String> settings = new HashMap<>();

    @BeforeEach
    void issue() throws Exception {
        authority = new TestAuthority(dir.resolve("authority"));
        settings = authority.settings("require");
    }

    @Test
    void soundOnesAreNotComplainedOf() throws Exception {
        settings.put("client.tls.client-certificates", "require");
        settings.putAll(Map.of(
                "raft.tls", "require",
                "raft.tls.certificate", authority.issue("node 1").toString(),
                "raft.tls.key", authority.key("node 1").toString(),
                "raft.tls.authority", authority.file().toString()));
        assertThat(problems()).isEmpty();
    }

    @Test
    void theRaftPortTakesACombinedFileWithABom() throws Exception {
        String certificate = Files.readString(authority.issue("node 1"));
        Path both = Files.writeString(
                dir.resolve("both.pem"), "\uFEFF" + Files.readString(authority.key("node 1")) + certificate);
        settings.putAll(Map.of(
                "raft.tls", "require",
                "raft.tls.certificate", both.toString(),
                "raft.tls.key", both.toString(),
                "raft.tls.authority", authority.file().toString()));
        assertThat(problems()).isEmpty();
        assertThat(Startup.tls(Nodes.config(1, dir.resolve("data"), settings).raftTls()))
                .isNotSameAs(NodeTls.OFF);
    }

    @Test
    void whatIsWrongIsNamed() throws Exception {
        settings.put("client.tls.key", dir.resolve("missing.key").toString());
        assertThat(problems()).singleElement().asString().contains("client.tls: ", "missing.key cannot be read");

        authority.issue("other");
        settings.put("client.tls.key", authority.key("other").toString());
        assertThat(problems()).singleElement().asString().contains("other.key is not the key of the");

        Path old = Files.writeString(dir.resolve("old.key"), "-----BEGIN EC PRIVATE KEY-----");
        settings.put("client.tls.key", old.toString());
        assertThat(problems()).singleElement().asString().contains("old.key, line 1,", "has no END line");
    }

    @Test
    void whatOthersWouldNotBelieveIsNamed() throws Exception {
        use(new CertificateBuilder().addSanDnsName("node-1"));
        assertThat(problems()).singleElement().asString().contains("does not match its host name");

        use(new CertificateBuilder()
                .addSanIpAddress("127.0.0.1")
                .notBefore(Instant.EPOCH)
                .notAfter(Instant.EPOCH.plusSeconds(1)));
        assertThat(problems()).singleElement().asString().contains("has expired");

        settings = authority.settings("require");
        settings.put(
                "client.tls.authority",
                new TestAuthority(dir.resolve("elsewhere")).file().toString());
        assertThat(problems()).singleElement().asString().contains("not signed by a trusted CA");
    }

    private void use(CertificateBuilder terms) throws Exception {
        settings.put("client.tls.certificate", authority.issue("special", terms).toString());
        settings.put("client.tls.key", authority.key("special").toString());
    }

    private List<String> problems() throws Exception {
        return TlsFiles.problems(Nodes.config(1, dir.resolve("data"), settings));
    }
}
