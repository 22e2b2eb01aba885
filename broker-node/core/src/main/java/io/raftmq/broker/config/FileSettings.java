package io.raftmq.broker.config;

import io.raftmq.client.wire.text.ConfigFile;
import io.raftmq.client.wire.text.FileValue;
import io.raftmq.client.wire.text.Secrets;
import io.raftmq.client.wire.text.ValueException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings in one configuration file. Earlier releases took quotes, trailing comments, variables and {@code ~} literally, so
 * a node's files may lie under such a literal path. That path then stays in use: the node must not start empty elsewhere.
 */
final class FileSettings {
    /** Settings as key=value, separated by spaces, for the keys that the file does not set. */
    static final String DEFAULTS = "RAFTMQ_DEFAULTS";

    private final Path file;
    private final Map<String, String> environment;
    private final Map<String, ConfigFile.Entry> entries = new LinkedHashMap<>();
    private final Map<String, String> texts = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    FileSettings(Path file, byte[] content, Map<String, String> environment) {
        this.file = file;
        this.environment = environment;
        for (ConfigFile.Entry entry : withoutFragments(ConfigFile.entries(content), this::place)) {
            ConfigFile.Entry earlier = entries.put(entry.key(), entry);
            if (earlier != null) {
                warnings.add(at(entry, "is also set on line " + earlier.line() + "; the last value is used"));
            }
        }
        entries.forEach((key, entry) -> texts.put(
                key,
                settingOf(key)
                        .filter(setting -> !environment.containsKey(Setting.environmentName(key)))
                        .map(setting -> value(setting, entry))
                        .orElse("")));
        for (ConfigFile.Entry word : withoutFragments(defaults(), FileSettings::placeInDefaults)) {
            if (word.hasSeparator()) {
                texts.putIfAbsent(word.key(), word.raw());
            } else {
                problems.add(DEFAULTS + ": expected key=value, not '" + word.key() + "'");
            }
        }
    }

    /** The words of {@link #DEFAULTS}, numbered like lines. */
    private List<ConfigFile.Entry> defaults() {
        List<ConfigFile.Entry> words = new ArrayList<>();
        for (String word : environment.getOrDefault(DEFAULTS, "").split("\\s+", -1)) {
            String[] parts = word.split("=", 2);
            if (!word.isEmpty()) {
                words.add(new ConfigFile.Entry(
                        parts[0], parts.length == 2 ? parts[1] : "", words.size() + 1, parts.length == 2));
            }
        }
        return words;
    }

    /** An unknown key may be the rest of a secret from the line before. Such entries are reported here, by their place alone. */
    private List<ConfigFile.Entry> withoutFragments(
            List<ConfigFile.Entry> all, Function<ConfigFile.Entry, String> place) {
        List<ConfigFile.Entry> named = new ArrayList<>();
        boolean afterSecret = false;
        for (ConfigFile.Entry entry : all) {
            Optional<Setting> setting = settingOf(entry.key());
            if (setting.isPresent()
                    || UnknownKeys.isRecognized(entry.key())
                    || (entry.isAssignment() && !afterSecret)) {
                named.add(entry);
                afterSecret = setting.filter(Setting::isSensitive).isPresent()
                        || Secrets.appearIn(entry.key() + "=" + entry.raw());
            } else {
                problems.add("expected key=value; this key is not shown, since it may be part of a secret: "
                        + UnknownKeys.explain(entry.key()) + " (" + place.apply(entry) + ")");
            }
        }
        return named;
    }

    private static Optional<Setting> settingOf(String key) {
        return Setting.of(key).or(() -> ListenerSettings.settingOf(key));
    }

    private static String placeInDefaults(ConfigFile.Entry word) {
        return DEFAULTS + ", word " + word.line();
    }

    Map<String, String> texts() {
        return texts;
    }

    List<String> problems() {
        return problems;
    }

    List<String> warnings() {
        return warnings;
    }

    /** The file and line of each key. */
    Map<String, String> places() {
        Map<String, String> places = new HashMap<>();
        texts.keySet().forEach(key -> places.put(key, DEFAULTS));
        entries.forEach((key, entry) -> places.put(key, place(entry)));
        return places;
    }

    private String value(Setting setting, ConfigFile.Entry entry) {
        String literal = FileValue.literal(entry.raw());
        String value;
        try {
            value = FileValue.read(entry.raw(), setting.kind() == ValueKind.PATH, environment);
        } catch (ValueException e) {
            if (isInUse(setting, literal)) {
                return keepLiteral(setting, entry, literal, null);
            }
            problems.add(at(entry, setting.isSensitive() ? e.unquoted() : String.valueOf(e.getMessage())));
            return literal;
        }
        if (value.equals(literal)) {
            return value;
        } else if (isInUse(setting, literal)) {
            return keepLiteral(setting, entry, literal, value);
        }
        return setting == Setting.RACK ? rack(entry, literal, value) : value;
    }

    private String keepLiteral(Setting setting, ConfigFile.Entry entry, String literal, @Nullable String meant) {
        Path used = Path.of(literal).toAbsolutePath();
        if (setting == Setting.DATA_DIR && meant != null && isInUse(setting, meant) && !isSame(used, Path.of(meant))) {
            problems.add(at(
                    entry,
                    "both '" + meant + "' and '" + used + "' hold a node's data; earlier releases used the second."
                            + " Move the one that is not needed away"));
        } else {
            warnings.add(at(
                    entry,
                    "'" + used + "' stays in use, because it exists and earlier releases read the value literally. To"
                            + " change that, stop the node, move it"
                            + (meant == null ? " and correct the value" : " to '" + meant + "'")));
        }
        return literal;
    }

    /** "rack #1" and "rack #2" must not become one failure domain, and no rack changes its name unnoticed. */
    private String rack(ConfigFile.Entry entry, String literal, String value) {
        if (literal.matches("[^\"'#]*#\\S.*")) {
            warnings.add(at(
                    entry,
                    "the rack is '" + literal + "', including the #. Quote it to confirm that, or put a space after the"
                            + " # to begin a comment"));
            return literal;
        } else if (!literal.equals("'" + value + "'") || !value.contains("#")) {
            warnings.add(
                    at(entry, "the rack is '" + value + "'; earlier releases read this line as '" + literal + "'"));
        }
        return value;
    }

    private static boolean isInUse(Setting setting, String path) {
        if (setting.kind() != ValueKind.PATH || path.isEmpty()) {
            return false;
        }
        try {
            return setting == Setting.DATA_DIR
                    ? Files.exists(Path.of(path, "identity")) || Files.exists(Path.of(path, "store"))
                    : Files.exists(Path.of(path));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }

    private String at(ConfigFile.Entry entry, String what) {
        return entry.key() + ": " + what + " (" + place(entry) + ")";
    }

    private String place(ConfigFile.Entry entry) {
        return file + ", line " + entry.line();
    }
}
