package io.raftmq.embedded;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's files: a directory for each node, and the ports in use. Nodes find each other by the addresses in their
 * data, so a cluster that is reopened needs its old ports.
 */
final class ClusterDirectory {
    private static final String FILE = "embedded.properties";
    private static final String NODES = "nodes";

    private final Path root;
    private final boolean temporary;
    private final int nodes;
    private final boolean isNew;
    private final Properties saved = new Properties();

    /** @param chosen null for a temporary directory */
    ClusterDirectory(@Nullable Path chosen, int nodes) throws IOException {
        this.nodes = nodes;
        temporary = chosen == null;
        root = chosen == null
                ? Files.createTempDirectory("raftmq-embedded")
                : Files.createDirectories(chosen.toAbsolutePath());
        isNew = !Files.exists(root.resolve(FILE));
        if (isNew) {
            for (int id = 1; id <= nodes; id++) {
                if (Files.exists(node(id))) {
                    throw new IllegalArgumentException(
                            node(id) + " exists, but " + FILE + " does not; use an empty data directory");
                }
            }
            return;
        }
        try (Reader in = Files.newBufferedReader(root.resolve(FILE))) {
            saved.load(in);
        }
        if (!Integer.toString(nodes).equals(saved.getProperty(NODES))) {
            throw new IllegalArgumentException(root + " holds a cluster of " + saved.getProperty(NODES)
                    + " node(s), not " + nodes + "; use that number or an empty data directory");
        }
    }

    /** Whether it held no cluster when it was opened. */
    boolean isNew() {
        return isNew;
    }

    Path node(int id) {
        return root.resolve("node-" + id);
    }

    /** The port of an earlier run, or 0. */
    int savedPort(int id, String setting) {
        return Integer.parseInt(saved.getProperty(id + "." + setting, "0"));
    }

    void save(List<Ports> ports) throws IOException {
        Properties now = new Properties();
        now.putAll(saved);
        now.setProperty(NODES, Integer.toString(nodes));
        for (int i = 0; i < nodes; i++) {
            String prefix = (i + 1) + ".";
            ports.get(i).numbers().forEach((setting, port) -> now.setProperty(prefix + setting, port.toString()));
        }
        if (!now.equals(saved)) {
            try (Writer out = Files.newBufferedWriter(root.resolve(FILE))) {
                now.store(out, "Written by EmbeddedRaftMq");
            }
        }
    }

    /** After a failed start: removes the files of a new cluster, and never those of an earlier run. */
    void discardIfNew() throws IOException {
        if (isNew) {
            for (int id = 1; id <= nodes; id++) {
                delete(node(id));
            }
            delete(root.resolve(FILE));
        }
        deleteIfTemporary();
    }

    void deleteIfTemporary() throws IOException {
        if (temporary) {
            delete(root);
        }
    }

    private static void delete(Path top) throws IOException {
        if (Files.exists(top)) {
            try (Stream<Path> files = Files.walk(top)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
