package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.remote.RemoteFileCopier;
import com.alipay.sofa.jraft.storage.snapshot.remote.Session;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateException;
import io.raftmq.store.state.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the leader's {@link OfferedSnapshot} into a file and checks it. Its errors are never EIO: for that JRaft would
 * give the replica up, while a failed fetch is simply tried again.
 */
final class SnapshotFetch extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetch.class);

    private final GroupId group;
    private final RemoteFileCopier remote = new RemoteFileCopier();
    private final SnapshotRoom room;
    private final Path file;
    private final Executor pool;
    private final StepExecutor whereabouts;
    private final CountDownLatch over = new CountDownLatch(1);
    private volatile @Nullable FetchedSnapshot fetched;
    private volatile boolean cancelled;
    private @Nullable Session session;

    private SnapshotFetch(GroupId group, Path file, SnapshotRoom room, Executor pool, StepExecutor whereabouts) {
        this.group = group;
        this.room = room;
        this.file = file;
        this.pool = pool;
        this.whereabouts = whereabouts;
    }

    /** Prepares a fetch from {@code uri}, or answers null when the leader cannot be reached. */
    static @Nullable SnapshotFetch from(
            String uri,
            SnapshotCopierOptions options,
            GroupId group,
            Path file,
            SnapshotRoom room,
            Executor pool,
            StepExecutor whereabouts) {
        SnapshotFetch fetch = new SnapshotFetch(group, file, room, pool, whereabouts);
        return fetch.remote.init(uri, fetch::beforeRead, options) ? fetch : null;
    }

    /** JRaft's throttle, which it calls under the session's lock. */
    private long beforeRead(long bytes) {
        if (!cancelled && !fits(false)) {
            cancelled = true;
            pool.execute(this::cancel);
        }
        return bytes;
    }

    private boolean fits(boolean complete) {
        long downloaded = file.toFile().length();
        boolean fits = room.admits(downloaded, complete);
        if (!fits) {
            LOG.warn("{}: a snapshot of at least {} bytes does not fit, and waits for disk space", group, downloaded);
        }
        return fits;
    }

    @Override
    public void start() {
        whereabouts.fetching();
        pool.execute(this::fetch);
    }

    @Override
    public void cancel() {
        Session running;
        synchronized (this) {
            cancelled = true;
            running = session;
        }
        if (running != null) {
            running.cancel();
        }
    }

    @Override
    public void join() throws InterruptedException {
        over.await();
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return fetched;
    }

    @Override
    public void close() throws IOException {
        cancel();
        try {
            join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void fetch() {
        try {
            SnapshotMeta mark = room.begin() ? mark() : null;
            if (mark != null && fetchState() && fits(true)) {
                StateFile state = StateFile.verified(file, group);
                if (state.appliedIndex() < mark.getLastIncludedIndex()) {
                    throw new StateException("the fetched state ends at " + state.appliedIndex()
                            + ", before the snapshot index " + mark.getLastIncludedIndex());
                }
                fetched = new FetchedSnapshot(mark, state, file);
            } else if (isOk()) {
                setError(RaftError.EINTERNAL, "this node has no room for the snapshot");
            }
        } catch (StateException | IOException | UncheckedIOException e) {
            LOG.warn("{}: fetching a snapshot failed and will be retried", group, e);
            setError(RaftError.EINTERNAL, "fetching the snapshot failed: %s", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            setError(RaftError.EINTR, "interrupted");
        } finally {
            if (fetched == null) {
                discard();
                whereabouts.fetched();
            }
            over.countDown();
        }
    }

    private void discard() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("{}: a partial snapshot could not be deleted", group, e);
        }
    }

    private @Nullable SnapshotMeta mark() throws InterruptedException, InvalidProtocolBufferException {
        ByteBufferCollector bytes = ByteBufferCollector.allocate();
        if (!finished(remote.startCopy2IoBuffer(OfferedSnapshot.MARK, bytes, null))) {
            return null;
        }
        // The finished copy has flipped the buffer for reading.
        return SnapshotMeta.parseFrom(bytes.getBuffer());
    }

    private boolean fetchState() throws InterruptedException, IOException {
        return finished(remote.startCopyToFile(OfferedSnapshot.STATE, file.toString(), null));
    }

    private boolean finished(@Nullable Session started) throws InterruptedException {
        if (started == null) {
            setError(RaftError.EINTERNAL, "the copy could not be started");
            return false;
        }
        synchronized (this) {
            session = started;
        }
        if (cancelled) {
            started.cancel();
        }
        started.join();
        synchronized (this) {
            session = null;
        }
        try {
            started.close();
        } catch (IOException e) {
            setError(RaftError.EINTERNAL, "closing the copy failed: %s", e.getMessage());
            return false;
        }
        if (!started.status().isOk()) {
            setError(RaftError.EINTERNAL, "copying failed: %s", started.status().getErrorMsg());
            return false;
        }
        return true;
    }
}
