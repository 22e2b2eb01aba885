package io.raftmq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierSettingsTest {
    private static final String S3 = "tier.store=s3://bucket/mq tier.s3.endpoint=http://127.0.0.1:9 ";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tier.store=s3://bucket | tier.s3.endpoint",
                "tier.store=gs://bucket | must be a directory or s3://",
                "tier.store=s3:/bucket | must be a directory or s3://",
                "tier.store=off | empty for no store",
                "tier.store=data/tier | outside data.dir",
                "tier.s3.region=r | tier.s3.region: needs a tier.store",
                "tier.store=shared tier.s3.keys-file=keys | tier.s3.keys-file: needs a tier.store",
                "tier.chunk.bytes=1GiB | out of range",
                S3 + "tier.s3.credentials=chain | tier.s3.credentials must be",
                S3 + "tier.s3.credentials=file | tier.s3.keys-file go together",
                S3 + "tier.s3.addressing=dns | tier.s3.addressing must be"
            })
    void mistakesAreRefused(String settings, String message) {
        assertThatThrownBy(() -> load(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void theCredentialsCommandIsUsedButNotShown() throws ConfigException {
        LoadedConfig loaded = load(S3 + "tier.s3.credentials-command=hunter2");
        StartupValues values = loaded.config().startupValues();
        assertThat(values.tierStore().keys().command()).isEqualTo("hunter2");
        assertThat(loaded + " " + values.entries(loaded.config()))
                .contains("(hidden)")
                .doesNotContain("hunter2");
        assertThat(Setting.values())
                .noneMatch(setting -> setting.key().startsWith("tier.") && LiveKeys.isLive(setting.key()));
    }

    @Test
    void unusableKeysAreAWarning(@TempDir Path dir) throws Exception {
        Path keys = dir.resolve("keys");
        String withFile = S3 + "tier.s3.keys-file=" + keys;
        assertThat(load(S3).warnings()).singleElement().asString().contains("AWS_ACCESS_KEY_ID");
        assertThat(load(withFile).warnings()).singleElement().asString().contains(keys.toString());

        Files.writeString(keys, "hunter2");
        assertThat(load(withFile).warnings())
                .singleElement()
                .asString()
                .contains("two lines of tier.s3.keys-file")
                .doesNotContain("hunter2");

        Files.writeString(keys, "id\r\nsecret\r\n", StandardCharsets.UTF_16);
        assertThat(load(withFile).warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "region, eu-west-1, https://hunter2",
        "region, my_site.1, eu/hunter2",
        "credentials-endpoint, http://127.0.0.1:9/keys, 127.0.0.1:9/hunter2",
        "credentials-endpoint, https://127.0.0.1:9, http://127.0.0.1:9/{hunter2"
    })
    void anUnusableRegionOrCredentialsEndpointIsAWarning(String key, String valid, String wrong)
            throws ConfigException {
        String setting = S3 + "tier.s3.credentials=container tier.s3." + key + "=";
        assertThat(load(setting + valid).warnings()).isEmpty();
        assertThat(load(setting + wrong).warnings())
                .singleElement()
                .asString()
                .contains("tier.s3." + key)
                .doesNotContain("hunter2");
    }

    @Test
    void aBucketWithoutItsSchemeIsAWarning() throws ConfigException {
        assertThat(load("tier.store=bucket/mq").warnings())
                .singleElement()
                .asString()
                .contains(Path.of("bucket/mq").toAbsolutePath().toString(), "s3://");
        assertThat(load("tier.store=/mnt/tier").warnings()).isEmpty();
        assertThat(load("").warnings()).isEmpty();
    }

    private static LoadedConfig load(String settings) throws ConfigException {
        return LoadedConfig.of(
                Stream.of(("node.id=1 data.dir=data " + settings).split(" "))
                        .map(setting -> setting.split("="))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])),
                Map.of());
    }
}
