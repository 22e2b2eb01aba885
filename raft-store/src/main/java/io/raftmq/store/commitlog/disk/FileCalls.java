package io.raftmq.store.commitlog.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What Linux does for a file and the JDK does not offer: fallocate(2) and posix_fadvise(2). */
final class FileCalls {
    private static final int READ_ONLY = 0;
    private static final int WRITE_ONLY = 1;
    private static final int WILL_NEED = 3;
    /** Linux heeds no more at a time than the device reads ahead or takes at once, often 128 KiB. */
    private static final int ADVISED_AT_ONCE = 120 << 10;

    private static final int INTERRUPTED = 4;
    private static final int NO_SPACE = 28;
    private static final int QUOTA_EXCEEDED = 122;

    private static final Charset FILE_NAMES =
            Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());

    private static final @Nullable MethodHandle OPEN = Libc.function(
            "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
    private static final @Nullable MethodHandle CLOSE = Libc.function("close", FunctionDescriptor.ofVoid(JAVA_INT));
    private static final @Nullable MethodHandle FALLOCATE = Libc.function(
            "fallocate",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG),
            Linker.Option.captureCallState("errno"));

    /** Linked on first use, since linking delays the start. */
    private static final class Advice {
        static final @Nullable MethodHandle FADVISE =
                Libc.function("posix_fadvise", FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    }

    private FileCalls() {}

    /** Has the kernel begin to read just these bytes, where it can be asked. A read that misses them would read on beyond their end. */
    static void willNeed(Path path, List<FileRange> ranges) {
        MethodHandle fadvise = Advice.FADVISE;
        int file = open(path, READ_ONLY);
        try {
            if (fadvise != null && file >= 0) {
                for (FileRange range : ranges) {
                    for (long at = range.position(); at < range.end(); at += ADVISED_AT_ONCE) {
                        long length = Math.min(ADVISED_AT_ONCE, range.end() - at);
                        fadvise.invokeExact(file, at, length, WILL_NEED);
                    }
                }
            }
        } catch (Throwable thrown) {
            throw Libc.unchecked(thrown);
        } finally {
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
        int file = open(path, WRITE_ONLY);
        try {
            int error;
            do {
                error = fallocate(file, from, to - from);
            } while (error == INTERRUPTED);
            if (error == NO_SPACE || error == QUOTA_EXCEEDED) {
                throw new IOException("No space left on device");
            }
            return error == 0;
        } finally {
            close(file);
        }
    }

    /** Negative if there is no file descriptor to be had. */
    private static int open(Path path, int flags) {
        if (OPEN == null) {
            return -1;
        }
        try (Arena arena = Arena.ofConfined()) {
            return (int) OPEN.invokeExact(arena.allocateFrom(JAVA_BYTE, (path + "\0").getBytes(FILE_NAMES)), flags);
        } catch (Throwable thrown) {
            throw Libc.unchecked(thrown);
        }
    }

    private static void close(int file) {
        try {
            if (CLOSE != null && file >= 0) {
                CLOSE.invokeExact(file);
            }
        } catch (Throwable thrown) {
            throw Libc.unchecked(thrown);
        }
    }

    /** Returns 0, the error number, or -1 if the call cannot be made. */
    private static int fallocate(int file, long offset, long length) {
        if (FALLOCATE == null || file < 0) {
            return -1;
        }
        StructLayout layout = Linker.Option.captureStateLayout();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(layout);
            int result = (int) FALLOCATE.invokeExact(state, file, 0, offset, length);
            return result == 0 ? 0 : state.get(JAVA_INT, layout.byteOffset(PathElement.groupElement("errno")));
        } catch (Throwable thrown) {
            throw Libc.unchecked(thrown);
        }
    }
}
