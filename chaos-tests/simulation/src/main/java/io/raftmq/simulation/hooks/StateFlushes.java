package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Scheduler;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A flush of RocksDB is a native call, in which no other thread runs. A test can give it a duration, or aim a fault at it. */
public final class StateFlushes {
    private static volatile @Nullable Consumer<Object> listener;

    private StateFlushes() {}

    public static void listen(@Nullable Consumer<Object> afterFlush) {
        listener = afterFlush;
    }

    public static void afterFlush(Object database) {
        Consumer<Object> known = listener;
        if (known != null && Scheduler.current() != null) {
            known.accept(database);
        }
    }
}
