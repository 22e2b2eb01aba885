package io.raftmq.client.objectstore;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The calls that differ on Windows. */
final class OperatingSystem {
    private static final boolean WINDOWS = System.getProperty("os.name").startsWith("Windows");

    private OperatingSystem() {}

    static ProcessBuilder shell(String command) {
        return WINDOWS ? new ProcessBuilder("cmd.exe", "/c", command) : new ProcessBuilder("/bin/sh", "-c", command);
    }

    /** Does nothing on Windows, where Java cannot open a directory. */
    static void fsyncDirectory(Path directory) throws IOException {
        if (!WINDOWS) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }
}
