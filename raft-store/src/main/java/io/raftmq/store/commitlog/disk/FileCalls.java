package io.raftmq.store.commitlog.disk;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What Linux does for a file and the JDK does not offer: fallocate(2) and posix_fadvise(2). */
final class FileCalls {
    private static final Logger LOG = LoggerFactory.getLogger(FileCalls.class);
    private static final int READ_ONLY = 0;
    private static final int WRITE_ONLY = 1;
    private static final int WILL_NEED = 3;
    /** Linux heeds no more at a time than the device reads ahead or takes at once, often 128 KiB. */
    private static final int ADVISED_AT_ONCE = 120 << 10;

    private static final int INTERRUPTED = 4;
    private static final int NO_SPACE = 28;
    private static final int QUOTA_EXCEEDED = 122;
    private static final boolean AVAILABLE = load();

    private FileCalls() {}

    private static boolean load() {
        try {
            if (Native.LONG_SIZE != Long.BYTES) {
                return false;
            }
            Native.register(FileCalls.class, NativeLibrary.getProcess());
            return true;
        } catch (LinkageError | RuntimeException otherSystem) {
            LOG.info("log: space cannot be preallocated ({}); writing zeroes instead", otherSystem.toString());
            return false;
        }
    }

    private static native int open(String path, int flags) throws LastErrorException;

    private static native int close(int file);

    private static native int fallocate(int file, int mode, long offset, long length) throws LastErrorException;

    private static native int posix_fadvise(int file, long offset, long length, int advice);

    /** Has the kernel begin to read just these bytes, where it can be asked. A read that misses them would read on beyond their end. */
    static void willNeed(Path path, List<FileRange> ranges) {
        int file = opened(path, READ_ONLY);
        if (file >= 0) {
            for (FileRange range : ranges) {
                for (long at = range.position(); at < range.end(); at += ADVISED_AT_ONCE) {
                    posix_fadvise(file, at, Math.min(ADVISED_AT_ONCE, range.end() - at), WILL_NEED);
                }
            }
            close(file);
        }
    }

    /**
     * Makes the file reach to {@code to}; what is new reads as zeroes, and writing there needs no more room.
     *
     * @return false if this system or this file system cannot; nothing has changed then
     * @throws IOException if there is no room
     */
    static boolean extend(Path path, long from, long to) throws IOException {
        int file = opened(path, WRITE_ONLY);
        if (file < 0) {
            return false;
        }
        try {
            return reserve(file, from, to - from);
        } finally {
            close(file);
        }
    }

    /** Negative if there is no file descriptor to be had. */
    private static int opened(Path path, int flags) {
        try {
            return AVAILABLE ? open(path.toString(), flags) : -1;
        } catch (LastErrorException tooManyFiles) {
            return -1;
        }
    }

    private static boolean reserve(int file, long offset, long length) throws IOException {
        while (true) {
            try {
                fallocate(file, 0, offset, length);
                return true;
            } catch (LastErrorException refused) {
                int error = refused.getErrorCode();
                if (error == NO_SPACE || error == QUOTA_EXCEEDED) {
                    throw new IOException("No space left on device", refused);
                }
                if (error != INTERRUPTED) {
                    return false;
                }
            }
        }
    }
}
