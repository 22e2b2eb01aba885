package io.raftmq.store.commitlog.disk;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Brings part of a file into the page cache, by sending it nowhere. To its null device Linux hands the pages themselves: it waits for
 * those that the disk has yet to read, and copies none. Elsewhere the bytes are read and dropped. Thread-safe.
 */
public final class PageCache {

    private static final @Nullable FileChannel NULL_DEVICE = openNullDevice();

    private PageCache() {}

    private static @Nullable FileChannel openNullDevice() {
        try {
            return Libc.LINUX ? FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE) : null;
        } catch (IOException thereIsNone) {
            return null;
        }
    }

    /** Blocks until the bytes are there. */
    public static void load(FileChannel file, long position, int bytes) throws IOException {
        WritableByteChannel nowhere = NULL_DEVICE != null && NULL_DEVICE.isOpen() // an interrupt may close it
                ? NULL_DEVICE
                : Channels.newChannel(OutputStream.nullOutputStream());
        for (long done = 0; done < bytes; ) {
            done += file.transferTo(position + done, bytes - done, nowhere);
            if (done < bytes && position + done >= file.size()) {
                throw new EOFException("no data at position " + (position + done));
            }
        }
    }
}
