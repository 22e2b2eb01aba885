package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.config.LoadedConfig;
import io.raftmq.broker.tool.migrate.config.ConfigMigration;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** No mistake in a file, a variable or an argument makes a command print a secret. Nothing here opens a connection. */
class SecretsInMessagesTest {
    private static final String SECRET = "hunter2Xq7";
    private static final String STORE = "tier.store=s3://bucket\ntier.s3.endpoint=http://127.0.0.1:9\n";
    private static final List<String> LINES = List.of(
            "tier.s3.credentials-command=printf '{\"SecretAccessKey\": \"%s\"}'",
            "tier.s3.credentials-command=login --as me %s now",
            "tier.store=s3://id:%s@bucket",
            "tier.store=id:%s@bucket",
            "tier.s3.endpoint=http://id:%s@127.0.0.1:9",
            "tier.s3.credentials-endpoint=http://127.0.0.1:9/keys?auth=%s",
            "tier.s3.keys-file=%s",
            "access.key-file=%s",
            "tier.s3.secret-key=%s");

    @TempDir
    Path dir;

    @Test
    void aBrokenLineOfTheConfiguration() throws IOException {
        List<String> leaks = new ArrayList<>();
        for (String template : LINES) {
            String context = template.contains("credentials-endpoint")
                    ? "tier.s3.credentials=container\n"
                    : template.startsWith("access") ? "access=require\n" : "";
            for (String line : broken(template.formatted(SECRET))) {
                if (checkConfig((template.startsWith("tier.store") ? "" : STORE) + context + line)
                        .contains(SECRET)) {
                    leaks.add(line);
                }
            }
        }
        assertThat(leaks).isEmpty();
    }

    private static List<String> broken(String line) {
        List<String> all = new ArrayList<>();
        List.of("", "\\n", "\\", " ${UNSET}", "\"", "é", "\\u0000", "\n" + line).forEach(end -> all.add(line + end));
        List.of("=\"", "='", "='a'", "=~x", "=$", "=\n", "=\\ \n", " ", "==", "s=", "\"")
                .forEach(separator -> all.add(line.replaceFirst("=", Matcher.quoteReplacement(separator))));
        List.of("\n" + SECRET, "\\ \n" + SECRET, "${" + SECRET + "}", "\n" + SECRET + "=a", "a/b " + SECRET)
                .forEach(secret -> all.add(line.replace(SECRET, secret)));
        List.of("export ", "\"", "client.port=1\\\n", "rack=a", "cluster.initial=a,\\\n", "tier.s3.region=\"a\"")
                .forEach(start -> all.add(start + line));
        return all;
    }

    @Test
    void aProblemStillNamesItsKeyLineAndCause() throws IOException {
        assertThat(checkConfig(STORE + "tier.s3.credentials-command=printf a\\n"))
                .contains("tier.s3.credentials-command: the value has a backslash", "line 5");
        assertThat(checkConfig("colour=red")).contains("colour: unknown setting");
        assertThat(checkConfig("access=require\naccess.key-file=/no/such/key")).contains("/no/such/key: no such file");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "endpoint=ftp://a",
                "addressing=dns",
                "addressing=virtual",
                "credentials=chain",
                "credentials=file",
                "credentials-endpoint=http://127.0.0.1:9"
            })
    void aWrongStoreSettingIsReportedUnderItsOwnKey(String setting) throws IOException {
        assertThat(checkConfig(STORE + "tier.s3." + setting))
                .startsWith("tier.s3." + setting.replaceFirst("=.*", ": "))
                .contains("line 5");
    }

    @Test
    void aPrivateKeyInPlaceOfItsPath() throws IOException {
        for (String separator : List.of("\n", "\\\n", " ", "\\n")) {
            String pem = String.join(
                    separator, "-----BEGIN PRIVATE KEY-----", SECRET, SECRET + "==", "-----END PRIVATE KEY-----");
            assertThat(checkConfig("client.tls=require\nclient.tls.certificate=" + pem + "\nclient.tls.key=" + pem))
                    .contains("node.properties, line")
                    .doesNotContain(SECRET);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RAFTMQ_DEFAULTS, tier.s3.credentials-command=login %s",
        "RAFTMQ_DEFAULTS, tier.s3.credentials-command=login %s=a",
        "RAFTMQ_TIER_STORE, s3://id:%s@bucket",
        "RAFTMQ_TIER_STORE, s3://id:%s"
    })
    void aBrokenVariable(String name, String value) throws IOException {
        Path file = config(STORE);
        assertThatThrownBy(() -> LoadedConfig.load(file, Map.of(name, value.formatted(SECRET))))
                .hasMessageContaining(name)
                .hasMessageNotContaining(SECRET);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic list --password %s",
                "topic list --password=%s",
                "topic list --user bob:%s",
                "topic list --user bob --password-file %s",
                "topic list --key-file %s",
                "topic list --bootstrap bob:%s@127.0.0.1:9",
                "user create bob %s",
                "user alter bob --new-password=%s",
                "user alter bob --new-signing-secret %s",
                "migrate --secret-key %s",
                "config set tier.s3.credentials-command=login %s",
                "backup list s3://b --s3-credentials-command login %s",
                "backup list --s3-credentials-command login %s",
                "backup list s3://id:%s@b --s3-endpoint http://127.0.0.1:9",
                "backup list https://id:%s@b",
                "backup list s3:/id:%s@b",
                "backup list a s3://id:%s@b",
                "backup list s3://b --s3-endpoint http://127.0.0.1:9 --s3-keys-file %s",
                "backup list s3://b --s3-endpoint http://127.0.0.1:9 --s3-credentials container --s3-credentials-endpoint http://127.0.0.1:9/{%s"
            })
    void aWrongArgument(String command) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        assertThat(RaftMqCli.run(output, output, ("--verbose " + command.formatted(SECRET)).split(" ")))
                .isNotZero();
        assertThat(output.toString(UTF_8)).startsWith("raftmq: ").doesNotContain(SECRET);
    }

    @Test
    void rocketMqsFiles() throws IOException {
        Path conf = Files.writeString(
                dir.resolve("broker.conf"), "brokerId=0\ninitAuthenticationUser={\"password\":\n\"" + SECRET + "\"}");
        assertThat(ConfigMigration.convert(conf, List.of()).text())
                .contains("broker.conf:3")
                .doesNotContain(SECRET);
        for (String value : List.of("\"\\U%s\"", "*%s", "!%s!a b", "\"%s", "[%s", "%s: a: b")) {
            Path acl = Files.writeString(
                    dir.resolve("acl.yml"), "accounts:\n- accessKey: bob\n  secretKey: " + value.formatted(SECRET));
            assertThatThrownBy(() -> ConfigMigration.convert(null, List.of(acl)))
                    .hasMessageContaining("acl.yml:3")
                    .hasMessageNotContaining(SECRET.substring(0, 6));
        }
    }

    private String checkConfig(String lines) throws IOException {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        new CommandLine(new ServerCommand())
                .setOut(writer)
                .setErr(writer)
                .execute("--config", config(lines).toString(), "--check-config");
        return output.toString();
    }

    private Path config(String lines) throws IOException {
        return Files.writeString(
                dir.resolve("node.properties"),
                "node.id=1\ndata.dir=" + dir + "/data\n" + lines,
                StandardCharsets.ISO_8859_1);
    }
}
