package io.raftmq.broker.tool.salvage;

import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.tool.dump.DumpCommand;
import io.raftmq.broker.tool.dump.StoredMetadata;
import io.raftmq.broker.tool.dump.StoredPartition;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.OfflineLog;
import io.raftmq.store.state.OfflineState;
import io.raftmq.store.state.ScratchTables;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A lost node's data directory, opened read-only. No node can start there meanwhile. */
final class OldDirectory implements AutoCloseable {
    private final Path path;
    private final Identity identity;
    private final ScratchTables scratch;
    private final OfflineLog log;
    private @Nullable FileChannel lock;
    private @Nullable OfflineState state;

    OldDirectory(Path path, ScratchTables scratch) throws IOException {
        if (!DataDirectory.exists(path) || !Files.isDirectory(path.resolve("store"))) {
            throw new IOException(
                    path
                            + " is not a node's data directory, or is not readable: it needs the file identity and the directory store");
        }
        try {
            identity = DataDirectory.identityOf(path);
        } catch (IdentityException e) {
            throw new IOException(e.getMessage(), e);
        }
        this.path = path;
        this.scratch = scratch;
        ScratchTables.Table positions = scratch.newTable();
        log = new OfflineLog(path.resolve("store/log"), positions.reader(), positions);
    }

    /** Locks the directory, and reads through its log. */
    void open(Consumer<String> gaps) throws IOException {
        if (Files.exists(path.resolve("lock"))) {
            lock = FileChannel.open(path.resolve("lock"), StandardOpenOption.READ);
            if (!DumpCommand.tryLock(lock)) {
                throw new IOException("the data directory " + path + " is in use: stop its node");
            }
        }
        state = OfflineState.open(path.resolve("store/state"), gaps);
        if (state != null && state.hasUnknownFormat()) {
            throw new IOException("a newer version wrote " + path + ": use that version's raftmq");
        }
        log.index(group -> true, gaps);
    }

    Identity identity() {
        return identity;
    }

    OfflineLog log() {
        return log;
    }

    StoredPartition load(GroupId id, Consumer<String> gaps) {
        return new StoredPartition(id, state, log, scratch, gaps);
    }

    long lastIndex(GroupId id) {
        return log.bounds(id).last();
    }

    /** 0 if the entry cannot be read. */
    long term(GroupId id, long index) {
        OfflineLog.Entry entry = log.read(id, index);
        return entry == null ? 0 : entry.term();
    }

    /** By Raft's election rule, the most recent log of a majority has every committed entry. */
    static OldDirectory mostRecent(List<OldDirectory> directories, GroupId id) {
        return directories.stream()
                .reduce((best, other) -> other.isAhead(best, id) ? other : best)
                .orElseThrow();
    }

    /** A torn write does not count: the other replicas may have completed and acknowledged it. */
    private boolean isAhead(OldDirectory other, GroupId id) {
        long ownLast = log.lastBeforeTornWrite(id);
        long theirLast = other.log.lastBeforeTornWrite(id);
        long own = term(id, ownLast);
        long theirs = other.term(id, theirLast);
        return own == theirs || own == 0 || theirs == 0 ? ownLast > theirLast : own > theirs;
    }

    /** As of the end of the log. */
    StoredMetadata metadata(Consumer<String> gaps) {
        StoredMetadata metadata = new StoredMetadata(state);
        metadata.replay(log, gap -> gaps.accept(path + ": " + gap));
        return metadata;
    }

    @Override
    public String toString() {
        return path.toString();
    }

    @Override
    public void close() throws IOException {
        if (state != null) {
            state.close();
        }
        if (lock != null) {
            lock.close();
        }
        log.close();
    }
}
