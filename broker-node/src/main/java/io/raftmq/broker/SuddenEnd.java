package io.raftmq.broker;

import io.raftmq.store.FaultHandler;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.slf4j.Logger;

/**
 * Ends the process on a fault, without unwinding anything: what is in memory is not to be trusted any more.
 *
 * <p>By _exit(2), since {@link Runtime#halt} may never end: it stops all Java code and then runs the destructors of native libraries.
 * RocksDB's waits for its threads, and one of those may be in a call to Java, or on its way into one.
 */
final class SuddenEnd implements FaultHandler {
    static final int EXIT_CODE = 70;

    /** The log's file may lie on the disk that is at fault, and nobody may be reading standard output. */
    private static final Duration FOR_LAST_WORDS = Duration.ofSeconds(5);

    private final Logger log;
    private final IntConsumer exit;

    /** Looks up now what it needs: at the time of a fault there may be no disk to load it from. */
    SuddenEnd(Logger log) {
        this.log = log;
        this.exit = exitAtOnce(log);
    }

    private static IntConsumer exitAtOnce(Logger log) {
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle exit = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("_exit"), FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));
            return code -> {
                try {
                    exit.invokeExact(code);
                } catch (Throwable _) {
                    Runtime.getRuntime().halt(code);
                }
            };
        } catch (LinkageError | RuntimeException otherSystem) {
            log.warn("_exit is not available ({}): the node may hang on a fatal error", otherSystem.toString());
            return Runtime.getRuntime()::halt;
        }
    }

    @Override
    public void fatal(String what, Throwable cause) {
        try {
            Thread lastWords = new Thread(() -> log.error("fatal: {}", what, cause), "last-words");
            lastWords.start();
            waitFor(lastWords);
        } finally {
            exit.accept(EXIT_CODE);
        }
    }

    private static void waitFor(Thread lastWords) {
        Thread.interrupted(); // an interrupt may be the very fault, and is no reason to keep silent about it
        try {
            lastWords.join(FOR_LAST_WORDS.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
