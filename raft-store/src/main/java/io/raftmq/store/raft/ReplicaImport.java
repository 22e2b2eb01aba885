package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.StateFile;
import io.raftmq.store.state.StateImport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a replica from a backup, as an initial voter of a new group. The group must not be started meanwhile. The join point is written
 * last, so a replica that has one is complete. Blocks. One thread at a time.
 */
public final class ReplicaImport implements AutoCloseable {
    private final HostResources host;
    private final GroupId group;
    private final GroupId source;
    private final ReplicaPoint point;
    private final List<PeerId> voters;
    private final GroupLog log;
    private final Path stateFile;
    private long lastTerm;

    ReplicaImport(HostResources host, GroupId group, GroupId source, ReplicaPoint point, List<PeerAddress> voters) {
        this.host = host;
        this.group = group;
        this.source = source;
        this.point = point;
        this.voters = voters.stream().map(Peers::toJraft).toList();
        this.log = host.commitLog().group(group);
        this.stateFile = host.options().directory().resolve("incoming").resolve(group + ".state");
        this.lastTerm = point.priorTerm();
        close(); // an earlier attempt's file
        if (point.firstIndex() > 1) {
            log.reset(point.firstIndex());
        }
    }

    /** Adds the next bytes of the snapshot stream. */
    public void appendState(byte[] bytes) {
        try {
            Files.write(stateFile, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + stateFile + ": " + e.getMessage(), e);
        }
    }

    /**
     * Appends the next entries. Each configuration entry gets the new voters.
     *
     * @throws io.raftmq.store.commitlog.api.LogFullException if the disk is full
     */
    public void appendLog(List<LogRecord> entries) {
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (LogRecord entry : entries) {
            boolean isConfiguration = entry.kind() == LogRecord.Kind.CONFIGURATION;
            require(
                    entry.index() <= point.appliedIndex() && entry.term() >= Math.max(1, lastTerm),
                    "an entry is out of order");
            require(entry.index() > 1 || isConfiguration, "the first entry is no configuration");
            lastTerm = entry.term();
            records.add(isConfiguration ? noted(entry.index(), entry.term()) : entry);
        }
        if (!records.isEmpty()) {
            log.append(records, false);
        }
    }

    /**
     * Checks that log and state are whole and belong together, and makes the replica durable. All replicas must be given the same
     * arguments.
     *
     * @param term of one more entry, which the group's first leader commits; above all terms of the log
     */
    public void commit(long term, ByteBuffer payload) {
        require(log.lastIndex() == point.appliedIndex() && lastTerm == point.appliedTerm(), "the log is incomplete");
        if (point.appliedIndex() == 0) {
            log.append(List.of(noted(1, term)), false);
        }
        log.append(List.of(new LogRecord(LogRecord.Kind.DATA, log.lastIndex() + 1, term, payload)), true);
        host.commitLog().votes().write(group, term, "");
        if (point.appliedIndex() > 0) {
            importState();
        }
        JoinPoint.FOUNDER.write(host.state(), group);
        host.state().flush();
    }

    private void importState() {
        StateFile state = StateFile.verified(stateFile, source);
        require(
                state.appliedIndex() == point.appliedIndex() && state.appliedTerm() == point.appliedTerm(),
                "the state does not belong to the log");
        try (StateImport target = host.state().beginImport(group)) {
            state.into(target);
            target.commit(point.appliedIndex(), point.appliedTerm(), local -> {
                if (point.firstIndex() > 1) {
                    new SnapshotMark(configuration(point.firstIndex() - 1, point.priorTerm()), 0).write(local);
                }
            });
        }
    }

    /** Deletes the temporary file. The log of an import that was not committed stays until the group is erased. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(stateFile);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + stateFile, e);
        }
    }

    /** A configuration entry, which is also noted for the {@link ConfigurationHistory}. */
    private LogRecord noted(long index, long term) {
        byte[] encoded = ConfigurationCodec.encode(configuration(index, term));
        host.state().writeLocal(group, local -> local.put(LocalKinds.CONFIGURATION, index, encoded));
        return new LogRecord(LogRecord.Kind.CONFIGURATION, index, term, ByteBuffer.wrap(encoded));
    }

    private GroupConfiguration configuration(long index, long term) {
        return new GroupConfiguration(index, term, voters, List.of(), List.of(), List.of());
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(group + " cannot be restored: " + otherwise);
        }
    }
}
