package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.RingBuffer;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.AppendBatch;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.Entries;
import io.raftmq.store.commitlog.GroupView;
import io.raftmq.store.commitlog.RecordingFaults;
import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.write.HungDisk;
import io.raftmq.store.commitlog.write.LogThreads;
import io.raftmq.store.transport.JraftPatches;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test's thread is the event loop, and also each group's own thread. */
class LogPlaceTest {
    private static final int SEGMENT_BYTES = 1 << 20;

    private final SimulatedDisk disk = new SimulatedDisk(new Random(1));
    private final RecordingFaults faults = new RecordingFaults();
    private final ManualIoEventLoop loop = new ManualIoEventLoop(Thread.currentThread(), LocalIoHandler.newFactory());
    private final Queue<Runnable> ownThread = new ConcurrentLinkedQueue<>();
    private volatile boolean threadsStart = true;
    private CommitLog log;
    private SharedAppender appender;

    @BeforeEach
    void open() throws IOException {
        CommitLogOptions options = CommitLogOptions.of(Path.of("simulated"))
                .withSegments(SEGMENT_BYTES, SEGMENT_BYTES)
                .withLimits(8L * SEGMENT_BYTES, 0, 2);
        log = CommitLog.open(options, disk, new Random(2)::nextLong, LogThreads.real(), faults);
        appender = SharedAppender.start(log, faults);
    }

    @AfterEach
    void close() {
        appender.close();
        log.close();
    }

    @Test
    void manyGroupsShareAnFsyncAndNeedNoThread() throws Exception {
        List<Group> groups = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            groups.add(new Group(i));
        }
        long before = log.usage().syncs();
        try (HungDisk hung = new HungDisk(log)) {
            groups.forEach(group -> group.append(100));
            loop.runNow();
            assertThat(groups).allMatch(group -> group.results.isEmpty());
        }
        runLoopUntil(
                "all are stored", () -> groups.stream().allMatch(group -> group.results.equals(List.of("stored 1"))));
        assertThat(log.usage().syncs() - before).isBetween(1L, 2L);
        assertThat(ownThread).isEmpty();
    }

    @Test
    void otherEventsKeepTheirOrderOnAThreadOfTheirOwn() throws Exception {
        Group group = new Group(1);
        group.append(100);
        group.publish(null);
        group.append(100);
        loop.runNow();
        runLoopUntil("the second event has a thread", () -> !ownThread.isEmpty());
        assertThat(group.results).containsExactly("stored 1");
        assertThat(group.view.lastIndex()).isEqualTo(1);

        ownThread.remove().run();
        assertThat(group.results).containsExactly("stored 1", "other", "stored 2");

        group.append(LogPlace.MAX_SHARED_BYTES + 1);
        ownThread.remove().run();
        assertThat(group.results).endsWith("stored 3");
    }

    @Test
    void aGroupWaitsForDiskSpaceOnItsOwnThread() throws Exception {
        GroupView filler = log.view(new GroupId(2, 0));
        filler.appendEssential(Entries.run(1, 100, 1, 30_000), false);
        Group group = new Group(1);
        // Segments are allocated in the background, so the append that is refused first varies.
        while (ownThread.isEmpty()) {
            group.append(60_000);
            loop.runNow();
            runLoopUntil("an outcome", () -> group.results.size() == group.lastIndex || !ownThread.isEmpty());
        }
        assertThat(group.view.lastIndex()).isEqualTo(group.lastIndex - 1);
        assertThat(group.results).hasSize((int) group.lastIndex - 1);

        filler.truncatePrefix(filler.lastIndex() + 1);
        log.reclaim(0.5);
        ownThread.remove().run();
        assertThat(group.results).endsWith("stored " + group.lastIndex);
    }

    /** An entry whose fsync failed is in the log already, so appending it again would succeed without writing. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void aFailedWriteOrFsyncIsNeverAcknowledged(int operations) throws Exception {
        Group group = new Group(1);
        disk.errorAfter(operations);
        for (int sent = 1; sent < 20 && !group.results.contains("failed"); sent++) {
            group.append(100);
            loop.runNow();
            int expected = sent;
            runLoopUntil("an outcome", () -> group.results.size() == expected || !ownThread.isEmpty());
            if (!ownThread.isEmpty()) {
                ownThread.remove().run();
            }
        }
        assertThat(group.results).endsWith("failed").doesNotContain("acknowledged without an fsync");
    }

    @Test
    void afterTheAppenderHasStoppedGroupsWriteForThemselves() throws Exception {
        appender.close();
        Group group = new Group(1);
        group.append(100);
        runLoopUntil("an outcome", () -> !group.results.isEmpty() || !ownThread.isEmpty());
        ownThread.forEach(Runnable::run);
        assertThat(group.results).containsExactly("stored 1");
    }

    @Test
    void anAppendCompletesAfterItsLoopHasEnded() throws Exception {
        Group group = new Group(1);
        var ended = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        runLoopUntil("the loop has ended", ended::isDone);

        group.append(100);
        Await.until("it is stored", () -> group.results.equals(List.of("stored 1")));
    }

    @Test
    void anEventIsHandledOnceAThreadCanBeStarted() throws Exception {
        Group group = new Group(1);
        threadsStart = false;
        group.publish(null);
        threadsStart = true;
        runLoopUntil("it has a thread", () -> !ownThread.isEmpty());
        ownThread.remove().run();
        assertThat(group.results).containsExactly("other");
    }

    @Test
    void anErrorOnTheSharedThreadIsFatal() {
        appender.submit(new SharedAppender.Append() {
            @Override
            public void addTo(AppendBatch batch) {
                throw new OutOfMemoryError("planted");
            }

            @Override
            public EventExecutor loop() {
                return loop;
            }

            @Override
            public void afterWrite() {}
        });
        appender.wake();
        runLoopUntil("the fault is reported", () -> !faults.fatal.isEmpty());
    }

    private void runLoopUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> loop.runNow() >= 0 && condition.getAsBoolean());
    }

    private void startThread(Runnable task) {
        if (!threadsStart) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        ownThread.add(task);
    }

    /** A log ring with JRaft's events, whose handler appends as JRaft's does. */
    private final class Group implements ExceptionHandler<Object> {
        final List<String> results = new CopyOnWriteArrayList<>();
        final GroupView view;
        private final GroupLogStorage storage;
        private final RingBuffer<Object> ring;
        private final Field closure;
        private long lastIndex;

        Group(int partition) throws ReflectiveOperationException {
            view = log.view(new GroupId(1, partition));
            GroupContext context = (GroupContext) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {GroupContext.class},
                    (proxy, method, arguments) -> method.getName().equals("syncBeforeAck") ? true : null);
            storage = new GroupLogStorage(context, view, null, null);
            Class<?> type = Class.forName(LogManagerImpl.class.getName() + "$StableClosureEvent");
            closure = JraftPatches.field(type, "done");
            Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            EventFactory<Object> events = () -> {
                try {
                    return constructor.newInstance();
                } catch (ReflectiveOperationException e) {
                    throw new LinkageError("JRaft's event", e);
                }
            };
            ring = new RingBuffer<>(
                    events,
                    16,
                    new LogPlace(storage, appender, LogPlaceTest.this::startThread, loop, () -> false),
                    (event, sequence, end) -> results.add(handle(((StableClosure) closure.get(event)).getEntries())),
                    this);
        }

        private String handle(List<LogEntry> entries) {
            if (entries == null) {
                return "other";
            }
            long index = entries.get(0).getId().getIndex();
            if (storage.appendEntries(entries) == 0) {
                return "failed";
            }
            return view.syncedIndex() >= index ? "stored " + index : "acknowledged without an fsync";
        }

        void append(int bytes) {
            LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
            entry.setId(new LogId(++lastIndex, 1));
            entry.setData(ByteBuffer.allocate(bytes));
            publish(List.of(entry));
        }

        void publish(List<LogEntry> entries) {
            StableClosure done = new StableClosure(entries) {
                @Override
                public void run(Status status) {}
            };
            ring.publishEvent((event, sequence) -> {
                try {
                    closure.set(event, done);
                } catch (IllegalAccessException e) {
                    throw new LinkageError("JRaft's event", e);
                }
            });
        }

        @Override
        public void handleEventException(Throwable failure, long sequence, Object event) {
            results.add(failure.toString());
        }

        @Override
        public void handleOnStartException(Throwable failure) {}

        @Override
        public void handleOnShutdownException(Throwable failure) {}
    }
}
