package io.raftmq.broker.config;

import io.raftmq.client.objectstore.KeySettings;
import io.raftmq.client.objectstore.StoreOptionException;
import io.raftmq.client.objectstore.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and checks the settings that name the store for tiered storage. */
public final class TierSettings {
    private TierSettings() {}

    /** Replaces the command line's options in a store's message by the settings of the same names. */
    public static String inSettingNames(String message) {
        return message.replace("--s3-", "tier.s3.");
    }

    static StoreSettings read(SettingValues values) {
        Map<String, String> environment = values.environment();
        return new StoreSettings(
                values.text(Setting.TIER_STORE),
                Objects.requireNonNullElse(
                        given(values, Setting.TIER_S3_ENDPOINT), environment.getOrDefault("AWS_ENDPOINT_URL", "")),
                Objects.requireNonNullElse(
                        given(values, Setting.TIER_S3_REGION), environment.getOrDefault("AWS_REGION", "us-east-1")),
                values.text(Setting.TIER_S3_ADDRESSING),
                new KeySettings(
                        given(values, Setting.TIER_S3_CREDENTIALS),
                        given(values, Setting.TIER_S3_KEYS_FILE) == null
                                ? null
                                : values.path(Setting.TIER_S3_KEYS_FILE),
                        given(values, Setting.TIER_S3_CREDENTIALS_COMMAND),
                        given(values, Setting.TIER_S3_CREDENTIALS_ENDPOINT)),
                Duration.ofMillis(values.number(Setting.TIER_S3_TIMEOUT)));
    }

    static void check(SettingValues values) {
        if (values.problems().stream()
                .anyMatch(problem -> problem.startsWith("tier.") || problem.startsWith("data.dir"))) {
            return;
        }
        StoreSettings store = read(values);
        if (!store.isS3()) {
            for (Setting setting : EnumSet.range(Setting.TIER_S3_ENDPOINT, Setting.TIER_S3_CREDENTIALS_ENDPOINT)) {
                if (!values.text(setting).equals(setting.defaultText().orElseThrow())) {
                    values.problem(setting, "needs a tier.store like s3://BUCKET/PREFIX");
                    return;
                }
            }
        }
        if (store.location().isEmpty()) {
            return;
        }
        try {
            store.check();
        } catch (IllegalArgumentException e) {
            Setting wrong = e instanceof StoreOptionException invalid
                    ? Setting.of(inSettingNames(invalid.option())).orElseThrow()
                    : Setting.TIER_STORE;
            values.problem(wrong, inSettingNames(String.valueOf(e.getMessage())));
            return;
        }
        if (store.location().matches("(?i)off|none|false|no|on|true|yes|s3|s3:(?!//).*")) {
            values.problem(Setting.TIER_STORE, "must be a directory or s3://BUCKET/PREFIX, or empty for no store");
        } else if (!store.isS3()
                && absolute(values, Setting.TIER_STORE).startsWith(absolute(values, Setting.DATA_DIR))) {
            values.problem(Setting.TIER_STORE, "must be outside data.dir, or the archive would be lost with this node");
        }
    }

    /** For valid settings. Unusable keys are not refused: a node must start without its store, and the file may appear later. */
    static Stream<String> warnings(SettingValues values) {
        StoreSettings store = read(values);
        if (store.isS3()) {
            try {
                store.checkUsable(values.environment());
            } catch (IOException | IllegalArgumentException e) {
                return Stream.of("tier.store cannot be used: " + inSettingNames(String.valueOf(e.getMessage())));
            }
        } else if (!store.location().isEmpty()
                && !values.path(Setting.TIER_STORE).isAbsolute()) {
            return Stream.of("tier.store: '" + store.location() + "' is read as the directory "
                    + absolute(values, Setting.TIER_STORE)
                    + "; write an absolute path to confirm that, or s3://BUCKET/PREFIX");
        }
        return Stream.empty();
    }

    private static Path absolute(SettingValues values, Setting setting) {
        return values.path(setting).toAbsolutePath().normalize();
    }

    private static @Nullable String given(SettingValues values, Setting setting) {
        return values.text(setting).isEmpty() ? null : values.text(setting);
    }
}
