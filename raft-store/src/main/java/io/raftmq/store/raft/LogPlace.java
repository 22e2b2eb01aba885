package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.lmax.disruptor.Backlog;
import com.lmax.disruptor.Place;
import com.lmax.disruptor.Rings;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.commitlog.AppendBatch;
import io.raftmq.store.transport.JraftPatches;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the events of a group's log ring run. Small appends of data go to the {@link SharedAppender}, which writes their
 * entries first and lets JRaft handle the events afterwards on their event loop, when they no longer wait for the disk. Everything else gets a thread
 * of its own, which may wait for long: truncations, configurations, large appends, and appends that the shared write refused.
 */
final class LogPlace implements Place {
    /** A larger append gains little from saving a wake-up, and its checksum would delay the others. */
    static final int MAX_SHARED_BYTES = 64 << 10;

    private static final int MAX_SHARED_EVENTS = 64;
    private static final long THREAD_RETRY_MILLIS = 200;
    private static final Field CLOSURE = JraftPatches.field(eventClass(), "done");

    private final GroupLogStorage storage;
    private final SharedAppender shared;
    private final Executor ownThread;
    private final EventExecutor home;
    private final BooleanSupplier votesSlowly;
    private volatile boolean refused;

    LogPlace(
            GroupLogStorage storage,
            SharedAppender shared,
            Executor ownThread,
            EventExecutor home,
            BooleanSupplier votesSlowly) {
        this.votesSlowly = votesSlowly;
        this.storage = storage;
        this.shared = shared;
        this.ownThread = ownThread;
        this.home = home;
    }

    /** A group without an event loop may block in its callbacks, and shares nothing. */
    static Place of(
            HostResources host, GroupLogStorage storage, @Nullable EventExecutor home, BooleanSupplier votesSlowly) {
        Executor ownThread = host.commitLog().appenders();
        return home == null
                ? Rings.on(ownThread)
                : new LogPlace(storage, host.appender(), ownThread, home, votesSlowly);
    }

    @Override
    public boolean isHere() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        ownThread.execute(task);
    }

    @Override
    public void schedule(Backlog backlog) {
        boolean shares = !refused && isShared(entriesOf(backlog.peek(1).get(0)));
        refused = false;
        if (!shares || !shared.submit(new SharedAppend(backlog))) {
            startOwnThread(backlog::handleAll);
        } else {
            shared.wakeAfterIteration(home);
        }
    }

    /** Keeps trying if no thread can be started: the event may be the group's last, and its stop waits for it. */
    private void startOwnThread(Runnable work) {
        try {
            execute(work);
        } catch (OutOfMemoryError noThread) {
            var unused = home.schedule(() -> startOwnThread(work), THREAD_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static boolean isShared(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.getType() != EntryType.ENTRY_TYPE_DATA) {
                return false;
            }
        }
        return !entries.isEmpty() && bytesOf(entries) <= MAX_SHARED_BYTES;
    }

    private static long bytesOf(List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.getData() == null ? 0 : entry.getData().remaining();
        }
        return bytes;
    }

    /** Empty for every event but an append. */
    private static List<LogEntry> entriesOf(Object event) {
        try {
            StableClosure closure = (StableClosure) CLOSURE.get(event);
            return closure == null || closure.getEntries() == null ? List.of() : closure.getEntries();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Class<?> eventClass() {
        try {
            return Class.forName(LogManagerImpl.class.getName() + "$StableClosureEvent");
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("this JRaft version is not the one RaftMQ was built for: " + e, e);
        }
    }

    private final class SharedAppend implements SharedAppender.Append {
        private final Backlog backlog;
        private int events;

        SharedAppend(Backlog backlog) {
            this.backlog = backlog;
        }

        @Override
        public void addTo(AppendBatch batch) {
            List<LogEntry> entries = new ArrayList<>();
            long bytes = 0;
            for (Object event : backlog.peek(MAX_SHARED_EVENTS)) {
                List<LogEntry> next = entriesOf(event);
                if (bytes >= MAX_SHARED_BYTES || !isShared(next)) {
                    break;
                }
                entries.addAll(next);
                bytes += bytesOf(next);
                events++;
            }
            storage.addTo(batch, entries, () -> refused = true);
        }

        @Override
        public EventExecutor loop() {
            return home;
        }

        @Override
        public void afterWrite() {
            int written = refused ? 0 : events;
            if (votesSlowly.getAsBoolean()) {
                startOwnThread(() -> backlog.handleFirst(written)); // a follower's response needs the group's lock
            } else {
                backlog.handleFirst(written);
            }
        }
    }
}
