package io.raftmq.store.raft;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.commitlog.AppendBatch;
import io.raftmq.store.commitlog.GroupView;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JRaft's log of one group: a thin view of the group's part of the CommitLog. */
final class GroupLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLogStorage.class);
    private static final long FULL_DISK_RETRY_MILLIS = 200;

    private final GroupContext group;
    private final GroupView log;
    private final RepairingReads reads;
    private final ConfigurationHistory configurations;
    private final RecentEntries recent = new RecentEntries();
    private final LogTail tail;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean waitsForRoom;

    /** Why a shared write failed. Its entries may be in the log without an fsync, so no later append may succeed. */
    private volatile @Nullable RuntimeException sharedWriteFailure;

    GroupLogStorage(GroupContext group, GroupView log, RepairingReads reads, ConfigurationHistory configurations) {
        this.reads = reads;
        this.group = group;
        this.log = log;
        this.configurations = configurations;
        this.tail = new LogTail(log.lastIndex() + 1);
    }

    LogTail tail() {
        return tail;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        ConfigurationManager known = options.getConfigurationManager();
        for (GroupConfiguration each : configurations.all()) {
            if (each.index() >= log.firstIndex() && each.index() <= log.lastIndex()) {
                known.add(each.toConfigurationEntry());
            }
        }
        return true;
    }

    /** Whether an append waits for room on the disk. */
    boolean waitsForRoom() {
        return waitsForRoom;
    }

    /** Also called before JRaft does it, which first waits for appends: one that waits for room would keep it for ever. */
    @Override
    public void shutdown() {
        stopped.countDown();
    }

    @Override
    public long getFirstLogIndex() {
        return log.firstIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log.lastIndex();
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        if (index < log.firstIndex() || index > log.lastIndex()) {
            return null;
        }
        LogEntry appendedLately = recent.find(index);
        if (appendedLately != null) {
            return appendedLately;
        }
        // JRaft also asks here only to learn a term. The log manager loads the entry for those who want it.
        long term = log.term(index);
        return term == 0 ? null : new UnreadEntry(new LogId(index, term), () -> read(index));
    }

    private @Nullable LogEntry read(long index) {
        try {
            LogRecord record = reads.read(index);
            return record == null ? null : entry(record);
        } catch (EntryGoneException e) {
            return null;
        }
    }

    /** The payload of an entry of data, read-only, if it was appended lately and memory still has it. */
    @Nullable
    ByteBuffer recent(long index) {
        if (index > log.lastIndex()) {
            return null;
        }
        LogEntry entry = recent.find(index);
        return entry == null || entry.getType() != EntryType.ENTRY_TYPE_DATA
                ? null
                : payload(entry).asReadOnlyBuffer();
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        return log.term(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return 0;
        }
        try {
            RuntimeException failure = sharedWriteFailure;
            if (failure != null) {
                throw failure;
            }
            // Also with flush=async: replicas are erased on the strength of a committed configuration.
            boolean sync = noteConfigurations(entries) || group.syncBeforeAck();
            // Before they are in the log, which is asked first: whoever is told that they are finds them here.
            rememberUnwritten(entries);
            tail.appended(entries);
            append(entries, sync);
            group.logAdvanced(entries.get(entries.size() - 1));
            return entries.size();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        } catch (RuntimeException e) {
            group.fail("entries could not be appended to the log", e);
            return 0;
        }
    }

    /**
     * Adds the entries of data that JRaft is about to append to a write of several groups. {@link #appendEntries} then finds
     * them in the log, and does not wait.
     *
     * @param refused run, now or during the write, if {@link #appendEntries} is left to write them or to report the failure
     */
    void addTo(AppendBatch batch, List<LogEntry> entries, Runnable refused) {
        Consumer<RuntimeException> failed = e -> {
            if (!(e instanceof LogFullException)) {
                sharedWriteFailure = e;
            }
            refused.run();
        };
        try {
            rememberUnwritten(entries);
            if (sharedWriteFailure != null
                    || !batch.add(log, recordsAfter(log.lastIndex(), entries), group.syncBeforeAck(), failed)) {
                refused.run();
            }
        } catch (RuntimeException e) {
            failed.accept(e);
        }
    }

    /** Entries that a shared write has put into the log were remembered then. */
    private void rememberUnwritten(List<LogEntry> entries) {
        long written = log.lastIndex();
        for (LogEntry entry : entries) {
            if (entry.getId().getIndex() > written) {
                recent.appending(entry);
            }
        }
    }

    @Override
    public boolean truncatePrefix(long firstKept) {
        return done("truncate the prefix", () -> {
            configurations.truncatePrefix(firstKept);
            log.truncatePrefix(firstKept);
        });
    }

    @Override
    public boolean truncateSuffix(long lastKept) {
        return done("truncate the suffix", () -> {
            recent.forget();
            log.truncateSuffix(lastKept);
            tail.continuesAt(lastKept + 1);
            configurations.truncateSuffix(lastKept);
            group.configurationChanged();
        });
    }

    @Override
    public boolean reset(long nextIndex) {
        return done("reset the log", () -> {
            recent.forget();
            log.reset(nextIndex);
            tail.continuesAt(nextIndex);
        });
    }

    private boolean done(String what, Runnable action) {
        try {
            action.run();
            return true;
        } catch (RuntimeException e) {
            group.fail("could not " + what, e);
            return false;
        }
    }

    /** Returns whether there is one among the entries. */
    private boolean noteConfigurations(List<LogEntry> entries) {
        List<GroupConfiguration> found = new ArrayList<>();
        for (LogEntry entry : entries) {
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                found.add(GroupConfiguration.of(entry));
            }
        }
        if (!found.isEmpty()) {
            configurations.appending(found);
            group.configurationChanged();
        }
        return !found.isEmpty();
    }

    /**
     * Appends, and on a full disk waits for room: an error would put the replica out of action for good. The entries may
     * use the reserve, since a trim that frees space may be among them or behind them; the layer above stops proposing
     * long before.
     */
    private void append(List<LogEntry> entries, boolean sync) throws InterruptedException {
        while (true) {
            try {
                // Some may be in the log already: from a shared write, or as pieces written before the disk filled up.
                log.appendEssential(recordsAfter(log.lastIndex(), entries), sync);
                waitsForRoom = false;
                return;
            } catch (LogFullException e) {
                if (!waitsForRoom) {
                    LOG.warn("{}: waiting for free disk space: {}", group.id(), e.getMessage());
                    waitsForRoom = true;
                }
                if (stopped.await(FULL_DISK_RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                    throw e;
                }
            }
        }
    }

    private static List<LogRecord> recordsAfter(long index, List<LogEntry> entries) {
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            if (entry.getId().getIndex() > index) {
                records.add(record(entry));
            }
        }
        return records;
    }

    private static LogRecord record(LogEntry entry) {
        long index = entry.getId().getIndex();
        long term = entry.getId().getTerm();
        return switch (entry.getType()) {
            case ENTRY_TYPE_DATA -> new LogRecord(LogRecord.Kind.DATA, index, term, payload(entry));
            case ENTRY_TYPE_NO_OP -> new LogRecord(LogRecord.Kind.NO_OP, index, term, ByteBuffer.allocate(0));
            case ENTRY_TYPE_CONFIGURATION ->
                new LogRecord(
                        LogRecord.Kind.CONFIGURATION,
                        index,
                        term,
                        ByteBuffer.wrap(ConfigurationCodec.encode(GroupConfiguration.of(entry))));
            case ENTRY_TYPE_UNKNOWN -> throw new IllegalArgumentException("entry " + index + " has an unknown type");
        };
    }

    private static ByteBuffer payload(LogEntry entry) {
        ByteBuffer data = entry.getData();
        return data == null ? ByteBuffer.allocate(0) : data;
    }

    private static LogEntry entry(LogRecord record) {
        LogId id = new LogId(record.index(), record.term());
        switch (record.kind()) {
            case CONFIGURATION -> {
                return ConfigurationCodec.decode(record.payload()).toLogEntry();
            }
            case NO_OP -> {
                LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
                entry.setId(id);
                return entry;
            }
            case DATA -> {
                LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
                entry.setId(id);
                entry.setData(record.payload());
                return entry;
            }
        }
        throw new IllegalStateException("unknown record kind: " + record.kind());
    }
}
