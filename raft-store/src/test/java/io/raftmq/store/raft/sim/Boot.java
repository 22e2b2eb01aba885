package io.raftmq.store.raft.sim;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.simulation.Host;
import io.raftmq.store.EventLoops;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.write.LogThreads;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.RaftStoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a node's store. After a crash it goes on with discarded disks, cut off and ignored, until it is closed. */
final class Boot {
    final char name;
    final Host host;
    final NodeDisk disk;
    final RaftStoreOptions options;
    final Map<GroupId, Replica> replicas = new ConcurrentSkipListMap<>();

    volatile boolean crashed;
    /** On the monotonic clock. */
    volatile long frozenUntilNanos = System.nanoTime();

    private final FaultHandler faults;
    private volatile @Nullable EventLoops loops;
    private volatile @Nullable RaftStore store;

    Boot(char name, NodeDisk disk, RaftStoreOptions options, FaultHandler faults) {
        this.name = name;
        this.host = new Host(String.valueOf(name));
        this.disk = disk;
        this.options = options;
        this.faults = (what, cause) -> {
            if (!crashed) {
                faults.fatal(what, cause);
            }
        };
    }

    void open() {
        store = call(() -> {
            EventLoops opened = new EventLoops("sim-" + name, 1);
            loops = opened;
            return RaftStore.open(options, opened, faults, this::openLog);
        });
    }

    private CommitLog openLog() {
        try {
            return CommitLog.open(
                    options.commitLog(), disk, () -> ThreadLocalRandom.current().nextLong(), LogThreads.real(), faults);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the action so that the threads which it starts share this node's faults. */
    <T> T call(Supplier<T> action) {
        try {
            return host.call(action::get);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isOpen() {
        return store != null;
    }

    boolean isFrozen() {
        return System.nanoTime() - frozenUntilNanos < 0;
    }

    RaftStore store() {
        return Objects.requireNonNull(store, "the store is not open");
    }

    EventExecutor loop() {
        return Objects.requireNonNull(loops, "the store is not open").next();
    }

    void close() {
        if (store != null) {
            store.close();
        }
        if (loops != null) {
            loops.close();
        }
    }
}
