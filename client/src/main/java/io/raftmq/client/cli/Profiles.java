package io.raftmq.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.wire.text.Booleans;
import io.raftmq.client.wire.text.ConfigFile;
import io.raftmq.client.wire.text.FileValue;
import io.raftmq.client.wire.text.TextFiles;
import io.raftmq.client.wire.text.ValueException;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Named sets of connection options, one properties file each. They hold the paths of secrets, never the secrets. */
record Profiles(Path directory) {
    /** The options that a profile can hold, without their dashes. */
    static final List<String> KEYS = List.of(
            "bootstrap", "tls", "tls-authority", "tls-certificate", "tls-key", "user", "password-file", "key-file");

    private static final String SUFFIX = ".properties";
    private static final int MAX_FILE_BYTES = 1 << 20;

    static Path defaultDirectory() {
        String config = System.getenv("XDG_CONFIG_HOME");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return Path.of(config == null || config.isEmpty() ? home + "/.config" : config, "raftmq", "profiles");
    }

    List<String> names() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        }
    }

    /** The syntax is that of a node's configuration file. */
    Map<String, String> read(String name) throws IOException {
        Map<String, String> options = new TreeMap<>();
        for (ConfigFile.Entry entry : ConfigFile.entries(TextFiles.bytes(existing(name), MAX_FILE_BYTES))) {
            String key = entry.key();
            String place = file(name) + ", line " + entry.line();
            if (!KEYS.contains(key)) {
                throw new IllegalArgumentException(
                        place + ": unknown key '" + entry.shownKey() + "'; the keys are " + KEYS);
            }
            boolean isPath = key.startsWith("tls-") || key.endsWith("-file");
            try {
                String value = FileValue.read(entry.raw(), isPath, System.getenv());
                options.put(key, key.equals("tls") && !value.isEmpty() ? String.valueOf(Booleans.parse(value)) : value);
            } catch (ValueException e) {
                throw new IllegalArgumentException(
                        place + ": " + key + ": " + (isPath ? e.unquoted() : e.getMessage()));
            }
        }
        return options;
    }

    void write(String name, Map<String, String> options) throws IOException {
        Properties stored = new Properties();
        options.forEach(stored::setProperty);
        Path file = file(name);
        Files.createDirectories(directory);
        try (Writer out = Files.newBufferedWriter(file, UTF_8)) {
            stored.store(out, null);
        }
    }

    void delete(String name) throws IOException {
        Files.delete(existing(name));
    }

    private Path existing(String name) throws IOException {
        if (!Files.exists(file(name))) {
            throw new IllegalArgumentException(
                    "there is no profile " + name + " in " + directory + "; the profiles are " + names());
        }
        return file(name);
    }

    private Path file(String name) {
        if (!name.matches("\\w[\\w.-]{0,63}")) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not a valid profile name; use up to 64 letters, digits, '_', '.' and '-'");
        }
        return directory.resolve(name + SUFFIX);
    }
}
