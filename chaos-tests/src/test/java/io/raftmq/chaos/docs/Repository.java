package io.raftmq.chaos.docs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of the checkout, without build output and installed packages. */
public final class Repository {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** Other directories at the top level, such as the data of a local cluster, are not part of the repository. */
    static final List<String> DIRECTORIES =
            List.of(".ci", ".mvn", "docs", "deploy", "raft-store", "client", "meta", "broker-node", "chaos-tests");

    /** Relative to {@link #ROOT}. */
    public static final List<String> FILES = list();

    private Repository() {}

    static String read(String file) {
        try {
            return new String(Files.readAllBytes(ROOT.resolve(file)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<String> pages() {
        return FILES.stream().filter(file -> file.endsWith(".md")).toList();
    }

    /** Code, build files and scripts. */
    static List<String> sources() {
        return FILES.stream()
                .filter(file -> file.matches(".*\\.(java|proto|xml|sh|ya?ml|options|service)|(deploy|\\.ci)/[^.]*"))
                .toList();
    }

    /** The first group of each match. */
    static Stream<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }

    private static List<String> list() {
        List<String> files = new ArrayList<>();
        collect(ROOT.toFile(), files);
        Collections.sort(files);
        return List.copyOf(files);
    }

    private static void collect(File directory, List<String> files) {
        boolean top = directory.toPath().equals(ROOT);
        for (File entry : directory.listFiles()) {
            if (entry.isFile()) {
                files.add(ROOT.relativize(entry.toPath()).toString());
            } else if (entry.isDirectory()
                    && (top
                            ? DIRECTORIES.contains(entry.getName())
                            : !entry.getName().matches("target|node_modules"))) {
                collect(entry, files);
            }
        }
    }
}
