package io.raftmq.broker.tool.dump;

import io.raftmq.client.objectstore.FileSystemSize;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** How much a dump may write. */
final class DumpRoom {
    /** So little is allowed on any disk. */
    private static final long SMALL_OUTPUT = 1 << 20;

    private DumpRoom() {}

    /** Unlimited unless the output is a file on the data directory's disk, where it could make the node delete messages early. */
    static long ofOutput(@Nullable Path output, Path data, int maxPercent) throws IOException {
        if (output == null
                || !Files.isRegularFile(output)
                || !Files.getAttribute(output, "unix:dev").equals(Files.getAttribute(data, "unix:dev"))) {
            return Long.MAX_VALUE;
        }
        FileSystemSize disk = FileSystemSize.of(data.toFile());
        return Math.max(SMALL_OUTPUT, disk.usableBytes() - disk.totalBytes() / 100 * (100 - maxPercent));
    }

    /** The temporary files are gone before the node can start, so they may take all free space. */
    static void requireForStates(Path state, Path temporary) throws IOException {
        File[] tables = state.toFile().listFiles((directory, name) -> name.endsWith(".sst"));
        long needed = tables == null
                ? 0
                : Arrays.stream(tables).mapToLong(File::length).sum();
        long room = temporary.toFile().getUsableSpace();
        if (needed > room) {
            throw new IOException("its temporary files need about " + needed + " bytes, and " + temporary
                    + " has room for " + room + ": choose another --temp-dir");
        }
    }
}
