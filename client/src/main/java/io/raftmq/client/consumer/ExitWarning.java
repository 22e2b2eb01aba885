package io.raftmq.client.consumer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Warns when the JVM ends because its last non-daemon thread has returned while push consumers are running. The shutdown
 * hook exists only while one runs, so it does not pin the class loader. Thread-safe.
 */
final class ExitWarning {
    /** One entry per running consumer. */
    private static final List<String> GROUPS = new ArrayList<>();

    private static @Nullable Thread hook;

    private ExitWarning() {}

    /** Registers a running consumer, and returns what to run once when it has closed. */
    static synchronized Runnable register(String group) {
        GROUPS.add(group);
        if (hook == null) {
            Thread added = new Thread(ExitWarning::warn, "raftmq-exit-warning");
            hook = added;
            unlessExiting(() -> Runtime.getRuntime().addShutdownHook(added));
        }
        return () -> unregister(group);
    }

    private static synchronized void unregister(String group) {
        GROUPS.remove(group);
        Thread removed = hook;
        if (GROUPS.isEmpty() && removed != null) {
            hook = null;
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(removed));
        }
    }

    private static void unlessExiting(Runnable change) {
        try {
            change.run();
        } catch (IllegalStateException | SecurityException e) {
            // The hooks cannot be changed, which affects only the warning.
        }
    }

    /** Writes to standard error, because the logging framework may be absent or already stopped by its own hook. */
    private static synchronized void warn() {
        if (!GROUPS.isEmpty() && endsByItself()) {
            System.err.println("RaftMQ: the JVM is exiting although push consumers of " + new TreeSet<>(GROUPS)
                    + " are running, because main has returned. Call PushConsumer.awaitClose() or set keepAlive(true)"
                    + " to keep consuming, or close the client before main returns.");
        }
    }

    /** A signal and {@code System.exit} are deliberate. They run the hooks from {@code Shutdown.exit} instead. */
    private static boolean endsByItself() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")
                        && frame.getMethodName().equals("shutdown"));
    }
}
