package io.raftmq.chaos.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The fixtures of one release: a directory with a file for each format, in which each line is a sample's name and its hex bytes. */
record Release(String name) {
    /** Holds only the samples that no release has yet. */
    static final Release UNRELEASED = new Release("unreleased");

    private static final Path ROOT = Path.of("src/test/releases");
    private static final String HANDLES = "handles.txt";

    /** Those that were released, without {@link #UNRELEASED}. */
    static List<Release> released() throws IOException {
        try (Stream<Path> directories = Files.list(ROOT)) {
            return directories
                    .filter(Files::isDirectory)
                    .sorted()
                    .map(directory -> new Release(directory.getFileName().toString()))
                    .filter(release -> !release.equals(UNRELEASED))
                    .toList();
        }
    }

    /** The names of a format's samples in all releases. */
    static Set<String> releasedSamples(Format format) throws IOException {
        Set<String> names = new TreeSet<>();
        for (Release release : released()) {
            names.addAll(release.read(format).keySet());
        }
        return names;
    }

    Path directory() {
        return ROOT.resolve(name);
    }

    /** Whether its cluster has a standby and {@link Level4Content}. */
    boolean hasLevel4() {
        return Files.exists(directory().resolve(Format.METADATA_LEVEL_4.fileName()));
    }

    /** Whether its cluster has {@link Level5Content}. */
    boolean hasLevel5() {
        return Files.exists(directory().resolve(Format.METADATA_LEVEL_5.fileName()));
    }

    static List<Release> withLevel4() throws IOException {
        return released().stream().filter(Release::hasLevel4).toList();
    }

    /** The ids of its cluster's nodes. */
    List<Integer> nodes() {
        return hasLevel4() ? ReleaseNodes.WITH_STANDBY : ReleaseNodes.IDS;
    }

    /** The archive of a cluster's data directories, and of its tier's store. */
    Path cluster() {
        return directory().resolve("cluster.zip");
    }

    /** Its {@link OfferedNames}, one a line. */
    Path names() {
        return directory().resolve("names.txt");
    }

    /** Those that have a {@link #backup}. */
    static List<Release> withBackup() throws IOException {
        return released().stream()
                .filter(release -> Files.exists(release.backup()))
                .toList();
    }

    /** The archive of a backup of that cluster, in the directory {@code backup}. From 0.3.0 on, {@code incomplete} holds another. */
    Path backup() {
        return directory().resolve("backup.zip");
    }

    /** The receipts, handles and ids that the cluster's gateways gave out. Empty if the release has no gateways. */
    Map<String, String> handles() throws IOException {
        return readLines(HANDLES);
    }

    void writeHandles(Map<String, String> handles) throws IOException {
        Files.write(
                directory().resolve(HANDLES),
                handles.entrySet().stream()
                        .map(handle -> handle.getKey() + "=" + handle.getValue())
                        .toList());
    }

    /** Empty if the release does not have the format. */
    Map<String, byte[]> read(Format format) throws IOException {
        Map<String, byte[]> samples = new TreeMap<>();
        readLines(format.fileName())
                .forEach((sample, hex) -> samples.put(sample, HexFormat.of().parseHex(hex)));
        return samples;
    }

    private Map<String, String> readLines(String fileName) throws IOException {
        Map<String, String> samples = new TreeMap<>();
        Path file = directory().resolve(fileName);
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                String[] nameAndValue = line.split("=", 2);
                samples.put(nameAndValue[0], nameAndValue[1]);
            }
        }
        return samples;
    }

    void write(Format format, Map<String, byte[]> samples) throws IOException {
        Path file = directory().resolve(format.fileName());
        if (samples.isEmpty()) {
            Files.deleteIfExists(file);
            return;
        }
        StringBuilder text = new StringBuilder();
        new TreeMap<>(samples)
                .forEach((sample, bytes) -> text.append(sample)
                        .append('=')
                        .append(HexFormat.of().formatHex(bytes))
                        .append('\n'));
        Files.createDirectories(directory());
        Files.writeString(file, text);
    }
}
