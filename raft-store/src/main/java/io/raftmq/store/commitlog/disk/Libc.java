package io.raftmq.store.commitlog.disk;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The platform, and the functions of Linux's C library. */
final class Libc {
    static final boolean LINUX = System.getProperty("os.name").equals("Linux");
    static final boolean WINDOWS = System.getProperty("os.name").startsWith("Windows");

    private Libc() {}

    /** Null except on 64-bit Linux, and where the JVM denies native access. */
    static @Nullable MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        if (!LINUX || ValueLayout.ADDRESS.byteSize() != Long.BYTES) {
            return null;
        }
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
        } catch (LinkageError | RuntimeException e) {
            LoggerFactory.getLogger(Libc.class).info("log: continuing without {} ({})", name, e.toString());
            return null;
        }
    }

    /** For what a call throws. A C function throws no checked exception. */
    static RuntimeException unchecked(Throwable thrown) {
        return switch (thrown) {
            case Error error -> throw error;
            case RuntimeException e -> e;
            default -> new IllegalStateException(thrown);
        };
    }
}
