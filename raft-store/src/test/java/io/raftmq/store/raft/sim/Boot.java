package io.raftmq.store.raft.sim;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.simulation.Host;
import io.raftmq.store.EventLoops;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.write.LogThreads;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.RaftStoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a node's store. After a crash it goes on with discarded disks, cut off and ignored, until it is closed. */
final class Boot {
    private static final GroupId NEIGHBOR = new GroupId(1_000_000, 0);
    private static final byte[] FILLER = "x".repeat(400).getBytes(StandardCharsets.US_ASCII);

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
    private volatile @Nullable CommitLog log;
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
            log = CommitLog.open(
                    options.commitLog(), disk, () -> ThreadLocalRandom.current().nextLong(), LogThreads.real(), faults);
            return log;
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

    CommitLog log() {
        return Objects.requireNonNull(log, "the store is not open");
    }

    /** Writes as a neighbor with {@code flush=async} does, so that a power cut has several batches to lose or tear. */
    void appendWithoutFsync(int count) {
        GroupLog neighbor = log().group(NEIGHBOR);
        for (int i = 0; i < count; i++) {
            neighbor.append(
                    List.of(new LogRecord(LogRecord.Kind.DATA, neighbor.lastIndex() + 1, 1, ByteBuffer.wrap(FILLER))),
                    false);
        }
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
