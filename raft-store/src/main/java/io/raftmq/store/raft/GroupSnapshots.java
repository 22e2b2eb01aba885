package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.state.RocksGroupState;
import io.raftmq.store.state.StateExport;
import io.raftmq.store.state.StateImport;
import io.raftmq.store.state.StateStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's snapshots of one group. They lag: a snapshot's index says how much of the log has been let go of, while its
 * content is the state as it is. So all there is to save is a {@link SnapshotMark}; offering one to a follower streams the
 * state; loading a fetched one replaces state and mark in one write.
 */
final class GroupSnapshots implements SnapshotStorage {
    private final GroupId group;
    private final String address;
    private final StateStore store;
    private final RocksGroupState state;
    private final GroupLog log;
    private final ConfigurationHistory configurations;
    private final Path fetchInto;
    private final SnapshotRoom room;
    private final Executor pool;
    private final StepExecutor whereabouts;
    private volatile SnapshotMark mark;
    /** What JRaft's next save is given; a mark at or beyond it is durable. */
    private volatile @Nullable GroupConfiguration planned;
    /** Keeps a trim's mark from overwriting that of a fetched state, and from being written after an erasure. */
    private final Object markWrites = new Object();
    // Guarded by markWrites:
    private boolean replacing;
    private boolean stopped;
    private long writtenIndex;

    /** Where the last trim that began will leave the mark. */
    private GroupConfiguration announced = SnapshotMark.NONE.lastIncluded();

    private boolean resumed;

    private static final long FIRST_ENTRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a follower may read nothing of its snapshot, as while it installs it, and still hold trims back. */
    private static final long IDLE_OFFER_NANOS = TimeUnit.MINUTES.toNanos(15);

    private volatile long lastOfferReadNanos;
    private final AtomicInteger offers = new AtomicInteger();
    private volatile long lastOfferEndedNanos = System.nanoTime() - FIRST_ENTRY_NANOS;

    /**
     * @param address host:port at which followers fetch
     * @param fetchInto the file for a state that is being fetched
     */
    GroupSnapshots(
            GroupId group,
            String address,
            StateStore store,
            GroupLog log,
            ConfigurationHistory configurations,
            SnapshotMark mark,
            Path fetchInto,
            SnapshotRoom room,
            Executor pool,
            StepExecutor whereabouts) {
        this.group = group;
        this.address = address;
        this.store = store;
        this.state = store.group(group);
        this.log = log;
        this.configurations = configurations;
        this.mark = mark;
        this.fetchInto = fetchInto;
        this.room = room;
        this.pool = pool;
        this.whereabouts = whereabouts;
    }

    SnapshotMark mark() {
        return mark;
    }

    /** Whether a follower is being given the state, or has just got it and not yet asked for the first entry behind the mark. */
    boolean isOffered() {
        long now = System.nanoTime();
        return (offers.get() > 0 && now - lastOfferReadNanos < IDLE_OFFER_NANOS)
                || now - lastOfferEndedNanos < FIRST_ENTRY_NANOS;
    }

    /**
     * Writes the mark of a trim up to {@code index}, durable with the next flush. Returns false and writes nothing if
     * the state is being replaced or the replica has stopped.
     */
    boolean writeMark(long index) {
        synchronized (markWrites) {
            if (stopped || replacing || index <= mark.index()) {
                return false;
            }
            store.writeLocal(group, new SnapshotMark(lastIncludedAt(index), mark.importedUpTo())::write);
            writtenIndex = index;
            return true;
        }
    }

    /** Returns once no mark is being written; none is written afterwards. */
    void stopWritingMarks() {
        synchronized (markWrites) {
            stopped = true;
        }
    }

    /** After the stop. The replica's next start in this process would cut the log at a mark that an interrupted trim has not flushed. */
    void flushLastMark() {
        boolean pending;
        synchronized (markWrites) {
            pending = writtenIndex > mark.index();
        }
        if (pending) {
            store.flushIfRoom();
        }
    }

    /** Has JRaft's next save drop everything up to {@code index}. A mark at or beyond it must be durable. */
    void plan(long index) {
        planned = lastIncludedAt(index);
    }

    /** Everything up to {@code index}, which the state holds, is about to go: nobody who is offered the state may count on it. */
    synchronized void announce(long index) {
        announced = lastIncludedAt(index);
    }

    private GroupConfiguration lastIncludedAt(long index) {
        long term = log.term(index);
        GroupConfiguration inForce = configurations
                .at(index)
                .orElseThrow(() -> new IllegalStateException(group + ": no configuration is known at " + index));
        if (term == 0) {
            throw new IllegalStateException(group + ": entry " + index + " is not in the log");
        }
        return new GroupConfiguration(
                index, term, inForce.voters(), inForce.learners(), inForce.oldVoters(), inForce.oldLearners());
    }

    /**
     * JRaft wants to save, between the state machine's steps: with the planned index instead of the applied one. The rest of
     * the saving takes JRaft's log lock and queues the truncation, so it goes on off the event loop.
     */
    void save(SaveSnapshotClosure done) {
        GroupConfiguration next = planned;
        if (next == null) {
            done.run(new Status(RaftError.ECANCELED, "no trim is planned"));
            return;
        }
        done.start(next.toSnapshotMeta(next.index(), next.term()));
        pool.execute(() -> done.run(Status.OK()));
    }

    /** Makes a fetched snapshot this replica's state. */
    void replaceStateWith(FetchedSnapshot fetched) {
        synchronized (markWrites) {
            replacing = true; // for good if it fails: the mark on the disk is unknown then
        }
        SnapshotMark next = new SnapshotMark(
                GroupConfiguration.of(fetched.load()), fetched.state().appliedIndex());
        try (StateImport target = store.beginImport(group)) {
            fetched.state().into(target);
            target.commit(fetched.state().appliedIndex(), fetched.state().appliedTerm(), changes -> {
                next.write(changes);
                ConfigurationHistory.writeReplaced(next, changes);
            });
        }
        if (next.supersedes(log)) {
            configurations.truncateSuffix(next.index());
        }
        configurations.replaced(next);
        synchronized (markWrites) {
            mark = next;
            replacing = false;
        }
        try {
            fetched.close();
        } catch (IOException e) {
            throw new UncheckedIOException(group + ": the fetched state could not be deleted", e);
        }
    }

    @Override
    public boolean init(@Nullable Void nothing) {
        return true;
    }

    @Override
    public void shutdown() {
        // Holds nothing.
    }

    @Override
    public boolean setFilterBeforeCopyRemote() {
        return true;
    }

    @Override
    public void setSnapshotThrottle(SnapshotThrottle throttle) {
        throw new IllegalArgumentException("snapshots are not throttled");
    }

    @Override
    public SnapshotWriter create() {
        return new MarkWriter(this::saved);
    }

    /** First, as JRaft starts: what this replica resumes from; later, for a follower: the present state. */
    @Override
    public synchronized @Nullable SnapshotReader open() {
        if (!resumed) {
            resumed = true;
            return resuming();
        }
        // The mark before the state, so that the state is never behind it.
        SnapshotMark present = mark;
        SnapshotMeta offered = announced.index() > present.index()
                ? announced.toSnapshotMeta(announced.index(), announced.term())
                : present.toMeta();
        StateExport export = new StateExport(state.snapshot());
        AtomicBoolean read = new AtomicBoolean();
        Runnable whenRead = () -> {
            read.set(true);
            lastOfferReadNanos = System.nanoTime();
        };
        lastOfferReadNanos = System.nanoTime();
        offers.incrementAndGet();
        return new OfferedSnapshot(address, offered, export, whenRead, () -> {
            // Offers to a dead or full follower are repeated without end, and must not hold trims.
            if (read.get()) {
                lastOfferEndedNanos = System.nanoTime();
            }
            offers.decrementAndGet();
        });
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        SnapshotFetch fetch = SnapshotFetch.from(uri, options, group, fetchInto, room, pool, whereabouts);
        if (fetch != null) {
            fetch.start();
        }
        return fetch;
    }

    @Override
    public @Nullable SnapshotReader copyFrom(String uri, SnapshotCopierOptions options) {
        SnapshotCopier copier = startToCopyFrom(uri, options);
        if (copier == null) {
            return null;
        }
        try {
            copier.join();
            return copier.getReader();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private @Nullable SnapshotReader resuming() {
        SnapshotMark letGo = mark;
        long applied = StartCheck.committedInLog(state, letGo, log);
        if (applied == 0) {
            return null;
        }
        long term = applied == letGo.index() ? letGo.term() : log.term(applied);
        GroupConfiguration inForce = configurations
                .at(applied)
                .orElseThrow(() -> new IllegalStateException(group + ": no configuration is known at " + applied));
        return new ResumingSnapshot(letGo.toMeta(), inForce.toSnapshotMeta(applied, term));
    }

    /** Called on JRaft's closure pool, which all groups share: it must not wait. */
    private void saved(SnapshotMeta saved) {
        mark = new SnapshotMark(GroupConfiguration.of(saved), mark.importedUpTo());
    }
}
