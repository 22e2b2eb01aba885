package io.raftmq.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Credentials;
import io.raftmq.client.User;
import io.raftmq.client.UserChange;
import io.raftmq.client.wire.scram.ClusterKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserCommandTest {
    private final List<User> users = new ArrayList<>();
    private final List<UserChange> changes = new ArrayList<>();
    private final List<String> passwords = new ArrayList<>();
    private final StubbedCli cli = StubbedCli.withAdmin((method, arguments) -> switch (method) {
        case "createUser" -> {
            users.add((User) arguments[0]);
            passwords.add(new String((char[]) arguments[1]));
            yield arguments[0];
        }
        case "alterUser" -> {
            changes.add((UserChange) arguments[1]);
            yield users.get(0);
        }
        case "listUsers" -> List.copyOf(users);
        default -> throw new AssertionError(method);
    });

    @Test
    void aSigningSecretIsReadOrGeneratedAndCanBeRemoved(@TempDir Path dir) throws Exception {
        users.add(new User("billing", false, User.Grants.NONE, true));
        assertThat(cli.run("user", "alter", "billing", "--new-signing-secret"))
                .as(cli.err())
                .isZero();
        assertThat(cli.out())
                .contains("signing secret (shown only once): "
                        + new String(changes.get(0).signingSecret()));

        String file = Files.writeString(dir.resolve("secret"), "12345678\n").toString();
        assertThat(cli.run("user", "alter", "billing", "--signing-secret-file", file, "--json"))
                .isZero();
        assertThat(changes.get(1).signingSecret()).containsExactly("12345678".toCharArray());
        assertThat(cli.out() + changes.get(1))
                .contains("\"hasSigningSecret\":true")
                .doesNotContain("12345678");

        assertThat(cli.run("user", "alter", "billing", "--remove-signing-secret"))
                .isZero();
        assertThat(changes.get(2).signingSecret()).isEmpty();
        assertThat(cli.run("user", "alter", "billing", "--remove-signing-secret", "--new-signing-secret"))
                .isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void theObserveGrantIsGivenShownAndRevoked() {
        assertThat(cli.run("user", "create", "watcher", "--observer")).isZero();
        assertThat(cli.out()).contains("watcher (observer)");
        assertThat(cli.run("user", "alter", "watcher", "--no-observer")).isZero();
        assertThat(changes.get(0).observer()).isFalse();
    }

    @Test
    void aPasswordThatNobodyGaveIsMadeUpAndShownOnce() {
        assertThat(cli.run("user", "create", "billing", "--receive", "orders*,refunds", "--group", "billing*"))
                .as(cli.err())
                .isZero();
        assertThat(users)
                .containsExactly(new User(
                        "billing",
                        false,
                        new User.Grants(List.of(), List.of("orders*", "refunds"), List.of("billing*"))));
        assertThat(passwords.get(0)).hasSize(32);
        assertThat(cli.out()).contains("orders*,refunds").contains(passwords.get(0));
        assertThat(cli.run("user", "describe", "billing", "--json")).isZero();
        assertThat(cli.out()).contains("\"receive\":[\"orders*\",\"refunds\"]").doesNotContain("password");
        assertThat(cli.run("user", "describe", "nobody")).isEqualTo(ExitCodes.FAILED);
    }

    @Test
    void anAlterationHasWhatIsGivenAndNothingElse(@TempDir Path dir) throws Exception {
        users.add(new User("billing", false, User.Grants.NONE));
        assertThat(cli.run("user", "alter", "billing", "--send", "a", "--revoke-group", "g*"))
                .as(cli.err())
                .isZero();
        assertThat(cli.run("user", "alter", "billing", "--no-administrator")).isZero();
        Path file = Files.writeString(dir.resolve("password"), "secret\nnot this\n");
        assertThat(cli.run("user", "alter", "billing", "--new-password-file", file.toString()))
                .isZero();
        assertThat(cli.out()).doesNotContain("secret");
        UserChange grants = changes.get(0);
        assertThat(grants.password()).isNull();
        assertThat(grants.administrator()).isNull();
        assertThat(grants.grant().send()).containsExactly("a");
        assertThat(grants.revoke().groups()).containsExactly("g*");
        assertThat(changes.get(1).administrator()).isFalse();
        assertThat(changes.get(2).password()).containsExactly("secret".toCharArray());
        assertThat(changes.get(2).toString()).doesNotContain("secret");
    }

    @Test
    void aUserWhoIsNamedIsNotOverruledByTheEnvironmentsKey(@TempDir Path dir) throws Exception {
        Path password = Files.writeString(dir.resolve("password"), "secret\n");
        Path key = Files.writeString(dir.resolve("key"), "0123456789abcdef0123456789abcdef\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> environment = new HashMap<>(Map.of("RAFTMQ_KEY_FILE", key.toString()));
        assertThat(new Caller("billing", password, null).credentials(environment::get))
                .extracting(Credentials::user)
                .isEqualTo("billing");
        assertThat(new Caller(null, null, null).credentials(environment::get))
                .extracting(Credentials::user)
                .isEqualTo(ClusterKey.USER);
        environment.put("RAFTMQ_USER", "billing");
        assertThatThrownBy(() -> new Caller(null, password, null).credentials(environment::get))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("RAFTMQ_KEY_FILE");
        assertThat(cli.run("--user", "admin", "--key-file", key.toString(), "user", "list"))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(cli.err()).contains("set only one");
    }

    @Test
    void whoSaysWhoHeIsHasAPassword() {
        assertThat(cli.run("--user", "admin", "--password-file", "/no/such/file", "user", "list"))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(cli.run("--key-file", "/no/such/file", "user", "list")).isEqualTo(ExitCodes.USAGE);
        assertThat(cli.err()).contains("no such file");
    }
}
