package io.raftmq.client.wire.scram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScramTest {
    private static final char[] PENCIL = "pencil".toCharArray();

    /** The example of RFC 7677, section 3. */
    @Test
    void bothSidesSayWhatTheRfcSays() throws Exception {
        byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
        byte[] salted = Scram.saltedPassword(PENCIL, salt, 4_096);
        ClientSide client = new ClientSide("user", "rOprNGfwEbeRWgbNEkqO");
        assertThat(client.first()).isEqualTo("n,,n=user,r=rOprNGfwEbeRWgbNEkqO");

        ServerSide server = ServerSide.begin(
                client.first(), user -> Verifier.of(salted, salt, 4_096), "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0");
        assertThat(server.user()).isEqualTo("user");
        assertThat(server.challenge())
                .isEqualTo("r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");

        String answer = client.answer(client.challenge(server.challenge()), salted);
        assertThat(answer)
                .isEqualTo("c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
                        + "p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        String proof = server.check(answer);
        assertThat(proof).isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        client.check(proof);
    }

    @Test
    void neitherSideBelievesWhoDoesNotKnowThePassword() throws Exception {
        Verifier verifier = Scram.newVerifier(PENCIL);
        ClientSide client = new ClientSide("user");
        ServerSide server = ServerSide.begin(client.first(), user -> verifier);
        ClientSide.Challenge challenge = client.challenge(server.challenge());
        byte[] wrong = Scram.saltedPassword("pencils".toCharArray(), challenge.salt(), challenge.iterations());
        assertThatThrownBy(() -> server.check(client.answer(challenge, wrong))).hasMessage("wrong password");

        byte[] right = Scram.saltedPassword(PENCIL, challenge.salt(), challenge.iterations());
        String proof = server.check(client.answer(challenge, right));
        ByteString made = ByteString.copyFrom(new byte[32]);
        ServerSide thief = ServerSide.begin(
                client.first(), user -> new Verifier(verifier.salt(), 4_096, verifier.storedKey(), made));
        assertThat(thief.challenge()).isNotEqualTo(server.challenge());
        assertThatThrownBy(() -> client.check("v=" + Base64.getEncoder().encodeToString(new byte[32])))
                .hasMessageContaining("server authentication failed");
        client.check(proof);
    }

    @Test
    void whatIsNoMessageOfTheExchangeIsRefused() throws Exception {
        for (String first : new String[] {
            "", "n", "n,,", "y,,n=user,r=x", "n,a=other,n=user,r=x", "n,,n=,r=x", "n,,n=user", "n,,r=x,n=user"
        }) {
            assertThatThrownBy(() -> ServerSide.begin(first, user -> Scram.newVerifier(PENCIL)))
                    .as(first)
                    .isInstanceOf(ScramException.class);
        }
        ClientSide client = new ClientSide("user", "abc");
        for (String challenge : new String[] {
            "r=abc,s=AAAA,i=4096", // nothing of the server's own
            "r=xyzabc,s=AAAA,i=4096",
            "r=abcd,s=AAAA,i=4095",
            "r=abcd,s=AAAA,i=200001", // would keep a client busy
            "r=abcd,s=AAAA,i=-1",
            "r=abcd,s=,i=4096",
            "r=abcd,s=%,i=4096"
        }) {
            assertThatThrownBy(() -> client.challenge(challenge)).as(challenge).isInstanceOf(ScramException.class);
        }
    }

    @Test
    void noTextDoesMoreThanBeRefused() {
        Random random = new Random(7);
        String letters = "nrscipv=,AA==4096%\u00e4 ";
        ClientSide client = new ClientSide("user", "a");
        Verifier verifier = Scram.newVerifier(PENCIL);
        for (int round = 0; round < 20_000; round++) {
            StringBuilder text = new StringBuilder(new String[] {"", "n,,n=", "r=a", "c=biws,r=", "v="}[round % 5]);
            for (int i = random.nextInt(30); i > 0; i--) {
                text.append(letters.charAt(random.nextInt(letters.length())));
            }
            try {
                client.challenge(text.toString());
                client.check(text.toString());
            } catch (ScramException refused) {
                assertThat(refused).hasMessageNotContaining("null");
            }
            try {
                ServerSide.begin(text.toString(), user -> verifier).check(text.toString());
            } catch (ScramException refused) {
                assertThat(refused).hasMessageNotContaining("null");
            }
        }
    }

    @Test
    void nodesWithTheSameKeyKnowEachOtherAndNobodyElse() throws Exception {
        char[] old = "a".repeat(40).toCharArray();
        char[] next = "b".repeat(40).toCharArray();
        ClusterKey one = new ClusterKey(List.of(old));
        ClusterKey same = new ClusterKey(List.of(next, old)); // while the key is replaced
        ClusterKey other = new ClusterKey(List.of(next));
        ClientSide client = new ClientSide(ClusterKey.USER);
        ServerSide server = ServerSide.begin(client.first(), user -> one.verifier());
        client.check(server.check(same.answer(client, server.challenge())));
        assertThatThrownBy(() -> other.answer(client, server.challenge())).hasMessageContaining("access.key-file");
        assertThat(one.decoy("nobody"))
                .isEqualTo(new ClusterKey(List.of(old)).decoy("nobody"))
                .isNotEqualTo(one.decoy("nobody2"));
        assertThat(one.verifier().toString()).doesNotContain("contents");
    }

    @Test
    void aKeyFileIsLongAndNotForEverybody(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("key");
        Files.writeString(file, "  " + "k".repeat(32) + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(ClusterKey.read(file))
                .singleElement()
                .satisfies(key -> assertThat(key).hasSize(32));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> ClusterKey.read(file)).hasMessageContaining("chmod 600");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(file, "k".repeat(31));
        assertThatThrownBy(() -> ClusterKey.read(file)).hasMessageContaining("32 to");
        assertThatThrownBy(() -> ClusterKey.read(dir.resolve("none"))).hasMessageContaining("no such file");
    }
}
