package io.raftmq.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;

/** Creates directories that survive a power cut. */
public final class Directories {
    private Directories() {}

    /** As {@link Files#createDirectories}, with an fsync of the parent of each directory that it creates. */
    public static void createDurably(Path directory) throws IOException {
        createDurably(directory, new FileAttribute<?>[0]);
    }

    /** The same, with attributes for the last directory only. */
    public static void createDurably(Path directory, FileAttribute<?>... attributes) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || Files.isDirectory(directory)) {
            return;
        }
        createDurably(parent);
        Files.createDirectories(directory, attributes);
        if (Files.isReadable(parent)) { // a directory that may only be written cannot be opened
            fsync(parent);
        }
    }

    /** Makes changes to the directory's entries durable. Does nothing on Windows, where Java cannot open a directory. */
    public static void fsync(Path directory) throws IOException {
        if (!System.getProperty("os.name").startsWith("Windows")) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
