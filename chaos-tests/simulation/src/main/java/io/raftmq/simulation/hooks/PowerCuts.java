package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Scheduler;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Copies a directory as a power cut would leave it. Nothing here gives up the turn, so the copy is that of one instant. */
public final class PowerCuts {
    private static final Map<String, UnsyncedWrites> TRACKED = new ConcurrentHashMap<>();

    private PowerCuts() {}

    public static void track(Path directory) {
        TRACKED.putIfAbsent(prefix(directory), new UnsyncedWrites());
    }

    static boolean isTracking() {
        return !TRACKED.isEmpty();
    }

    static @Nullable UnsyncedWrites writesOf(String file) {
        for (Map.Entry<String, UnsyncedWrites> directory : TRACKED.entrySet()) {
            if (file.startsWith(directory.getKey())) {
                return directory.getValue();
            }
        }
        return null;
    }

    /** Ends the tracking, and returns the number of unsynced writes. */
    public static int copy(Path directory, Path copy) throws IOException {
        UnsyncedWrites writes = TRACKED.remove(prefix(directory));
        if (writes == null) {
            throw new IllegalStateException("The writes to " + directory + " are not tracked.");
        }
        int unsynced = 0;
        for (Path file : copyAtRest(directory, copy)) {
            Path target = copy.resolve(directory.relativize(file));
            unsynced += writes.undo(file, target, Scheduler.random());
            target.toFile().setLastModified(Clocks.currentTimeMillis());
        }
        writes.close();
        return unsynced;
    }

    /** RocksDB's threads are outside the simulation and go on, so this repeats until they have changed nothing meanwhile. */
    private static List<Path> copyAtRest(Path directory, Path copy) throws IOException {
        while (true) {
            Map<Path, Long> before = sizes(directory);
            List<Path> files = new ArrayList<>();
            try {
                for (Path path : before.keySet()) {
                    if (Files.isRegularFile(Files.copy(path, copy.resolve(directory.relativize(path))))) {
                        files.add(path);
                    }
                }
                if (before.equals(sizes(directory))) {
                    return files;
                }
            } catch (NoSuchFileException e) {
                if (before.equals(sizes(directory))) {
                    throw e;
                }
            }
            for (Path path : sizes(copy).descendingKeySet()) {
                Files.delete(path);
            }
        }
    }

    /** A directory comes before its entries. */
    private static TreeMap<Path, Long> sizes(Path root) {
        TreeMap<Path, Long> sizes = new TreeMap<>();
        sizes.put(root, root.toFile().length());
        File[] entries = root.toFile().listFiles();
        for (int i = 0; entries != null && i < entries.length; i++) {
            sizes.putAll(sizes(entries[i].toPath()));
        }
        return sizes;
    }

    private static String prefix(Path directory) {
        return directory.toAbsolutePath().normalize().toString().concat(File.separator);
    }
}
