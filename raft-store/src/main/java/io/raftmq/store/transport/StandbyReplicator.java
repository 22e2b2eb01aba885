package io.raftmq.store.transport;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Follows JRaft's replicator to a learner in the other site, and stands in for its log. Outside its turn on the {@link SiteLink} the
 * replicator finds no entries, and waits as it does at the log's end.
 */
public final class StandbyReplicator {
    private static final Field OPTIONS = JraftPatches.field(Replicator.class, "options");
    private static final Field WAIT_ID = JraftPatches.field(Replicator.class, "waitId");
    private static final Field BLOCK_TIMER = JraftPatches.field(Replicator.class, "blockTimer");

    /** With any other id the replicator would not ask to wait again, and could miss its turn. */
    private static final long NOT_WAITING = -1;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ThreadId id;
    private final LogManager log;
    private final @Nullable SiteLink link;
    private final Runnable turn = this::takeTurn;
    private final AtomicBoolean waitsForAppend = new AtomicBoolean();
    private volatile LogManager.@Nullable NewLogCallback resume;
    private volatile @Nullable Thread sending;
    private final AtomicLong completeAt = new AtomicLong(UNKNOWN);

    /** Whether the last read was refused. Guarded by the replicator's lock. */
    private boolean deferred;

    private StandbyReplicator(ThreadId id, LogManager log, @Nullable SiteLink link) {
        this.id = id;
        this.log = log;
        this.link = link;
    }

    /**
     * Returns null if the replicator is a voter's or has stopped. The first call waits for its lock.
     *
     * @param link null if the group sends without turns
     */
    static @Nullable StandbyReplicator of(ThreadId id, @Nullable SiteLink link, int requestBytes) {
        try {
            ReplicatorOptions options = (ReplicatorOptions) OPTIONS.get(id.getData());
            StandbyReplicator known = behind(options.getLogManager());
            if (known != null || !options.getReplicatorType().isLearner() || id.lock() == null) {
                return known;
            }
            try {
                known = behind(options.getLogManager());
                return known != null ? known : install(id, options, link, requestBytes);
            } finally {
                id.unlock();
            }

        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static @Nullable StandbyReplicator behind(LogManager log) {
        return log instanceof Proxy && Proxy.getInvocationHandler(log) instanceof View view ? view.owner() : null;
    }

    private static StandbyReplicator install(
            ThreadId id, ReplicatorOptions options, @Nullable SiteLink link, int requestBytes)
            throws IllegalAccessException {
        LogManager log = options.getLogManager();
        // A sole voter starts its replicators before the bypass is installed.
        StandbyReplicator standby =
                new StandbyReplicator(id, log instanceof Proxy ? log : PayloadBypass.viewOf(log, requestBytes), link);
        options.setLogManager((LogManager) Proxy.newProxyInstance(
                LogManager.class.getClassLoader(), new Class<?>[] {LogManager.class}, new View(standby)));
        if (link != null) {
            WAIT_ID.setLong(id.getData(), NOT_WAITING);
        }
        return standby;
    }

    /** The first entry that the learner has not acknowledged; 0 if it has not responded to this leader. Waits for the replicator's lock. */
    public long nextIndex() {
        long next = Replicator.getNextIndex(id);
        if (next > 0 && completeAt.get() == UNKNOWN) {
            completeAt.compareAndSet(UNKNOWN, log.getLastLogIndex());
        }
        return next;
    }

    /** The log's end when the learner first responded or last got a snapshot. Its state refers to no later entry that it lacks. */
    public long completeAt() {
        return completeAt.get();
    }

    void beforeSnapshotResponse() {
        completeAt.set(log.getLastLogIndex());
    }

    void afterResponse() {
        if (completeAt.get() == UNKNOWN) {
            var unused = nextIndex();
        }
    }

    private void takeTurn() {
        LogManager.NewLogCallback callback = resume;
        sending = Thread.currentThread();
        try {
            if (callback != null) {
                callback.onNewLog(id, 0);
            }
        } finally {
            sending = null;
        }
    }

    private @Nullable Object read(SiteLink over, long index) throws IllegalAccessException {
        boolean allowed = sending == Thread.currentThread() && over.hasRoom() && !isBackingOff();
        deferred = !allowed && index <= log.getLastLogIndex();
        return deferred ? null : log.getEntry(index);
    }

    private long await(SiteLink over, long lastIndex, LogManager.NewLogCallback callback)
            throws IllegalAccessException {
        resume = callback;
        if (isBackingOff()) {
            return NOT_WAITING; // the response to its next probe brings it back here
        }
        if (deferred) {
            over.requestTurn(turn);
        } else if (waitsForAppend.compareAndSet(false, true)) {
            log.wait(lastIndex, (argument, error) -> appended(over, error), id);
        }
        return NOT_WAITING;
    }

    private boolean appended(SiteLink over, int error) {
        waitsForAppend.set(false);
        if (error == 0) {
            over.requestTurn(turn);
        }
        return true;
    }

    private boolean isBackingOff() throws IllegalAccessException {
        return BLOCK_TIMER.get(id.getData()) != null;
    }

    private record View(StandbyReplicator owner) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object view, Method method, Object[] arguments) throws Throwable {
            SiteLink link = owner.link;
            if (link != null && method.getName().equals("getEntry")) {
                return owner.read(link, (long) arguments[0]);
            }
            if (link != null && method.getName().equals("wait")) {
                return owner.await(link, (long) arguments[0], (LogManager.NewLogCallback) arguments[1]);
            }
            try {
                return method.invoke(owner.log, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }
}
