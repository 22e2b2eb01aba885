package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupState;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.LogSalvage;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.StateStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the entries that a stopped node cannot read, and replaces them by another node's copies or by tombstones. Not thread-safe. */
public final class LogGaps {
    private static final Logger LOG = LoggerFactory.getLogger(LogGaps.class);
    private static final int ENTRIES_AT_ONCE = 1_000;
    private static final int BYTES_AT_ONCE = 1 << 20;

    private final CommitLog commitLog;
    private final LogSalvage salvage;
    private final StateStore state;
    private final Map<GroupId, NavigableSet<Long>> corrupt = new HashMap<>();
    private final Map<GroupId, NavigableSet<Long>> tombstones = new HashMap<>();
    private boolean scanned;

    LogGaps(CommitLog commitLog, LogSalvage salvage, StateStore state) {
        this.commitLog = commitLog;
        this.salvage = salvage;
        this.state = state;
    }

    /** Reads the whole log. To be called first. */
    void scan() {
        scanned = true;
        List<CorruptEntry> found = new ArrayList<>();
        salvage.readAll(this::note, found::add);
        for (CorruptEntry entry : found) {
            indexes(corrupt, entry.group()).add(entry.index());
            // Such an entry may be all that is known of a topic or a user.
            if (entry.group().equals(GroupId.METADATA)
                    && entry.index() > state.group(entry.group()).appliedIndex()) {
                salvage.withBitCorrected(entry).ifPresent(record -> {
                    LOG.warn("{} had one wrong bit, which was corrected from its checksum", entry);
                    fill(entry.group(), List.of(record));
                });
            }
        }
    }

    /** Instead of {@link #scan}: reads the metadata's log and all unapplied entries, and the rest only if something is damaged. */
    void scanUnapplied(Collection<GroupId> groups) {
        for (GroupId id : groups) {
            if (commitLog.damage(id).isPresent()) {
                scan();
                return;
            }
            scanFrom(id, id.equals(GroupId.METADATA) ? 1 : state.group(id).appliedIndex() + 1);
        }
    }

    /** Finds a replica's corrupt entries and tombstones from an index on, unless the whole log has been read. */
    public void scanFrom(GroupId id, long first) {
        GroupLog log = commitLog.group(id);
        try {
            for (long index = Math.max(first, log.firstIndex()); !scanned && index <= log.lastIndex(); index++) {
                if (log.term(index) != 0) {
                    note(id, log.read(index));
                }
            }
        } catch (DamagedEntryException e) {
            LOG.warn("checking the whole log, because an entry is corrupt: {}", e.getMessage());
            scan();
        }
    }

    private void note(GroupId id, LogRecord stored) {
        if (Tombstone.is(stored.payload())) {
            indexes(tombstones, id).add(stored.index());
        }
    }

    private static NavigableSet<Long> indexes(Map<GroupId, NavigableSet<Long>> byGroup, GroupId id) {
        return byGroup.computeIfAbsent(id, group -> new TreeSet<>());
    }

    void erased(GroupId id) {
        corrupt.remove(id);
        tombstones.remove(id);
    }

    public boolean isReadable(GroupId id, long index) {
        return commitLog.group(id).term(index) != 0
                && !indexes(corrupt, id).contains(index)
                && !indexes(tombstones, id).contains(index);
    }

    /** The index of the last entry that was given up; 0 if there is none. */
    public long lastTombstone(GroupId id) {
        return Objects.requireNonNullElse(indexes(tombstones, id).floor(Long.MAX_VALUE), 0L);
    }

    /** The replica's gaps in order. A tombstone counts only if the state has yet to get past it. */
    public List<LogGap> of(GroupId id) {
        GroupLog log = commitLog.group(id);
        GroupState applied = state.group(id);
        SnapshotMark mark = SnapshotMark.read(state, id);
        List<LogGap> gaps = new ArrayList<>();
        long minTerm = mark.term();
        long end = Math.max(log.lastIndex(), applied.appliedIndex());
        for (long index = Math.max(log.firstIndex(), mark.index() + 1); index <= end; index++) {
            boolean isApplied = index <= applied.appliedIndex();
            long term = log.term(index);
            if (!isReadable(id, index) && !(isApplied && indexes(tombstones, id).contains(index))) {
                long first = index;
                long limit = isApplied ? applied.appliedIndex() : end;
                while (index < limit && log.term(index + 1) == term && !isReadable(id, index + 1)) {
                    index++;
                }
                LogGap gap = term != 0
                        ? new LogGap(first, index, term, term, index)
                        : missing(log, applied, first, index, minTerm);
                gaps.add(gap);
                term = gap.maxTerm();
            }
            minTerm = term;
        }
        return gaps;
    }

    private static LogGap missing(GroupLog log, GroupState applied, long first, long last, long minTerm) {
        return last == applied.appliedIndex()
                ? new LogGap(first, last, minTerm, applied.appliedTerm(), last)
                : new LogGap(first, last, minTerm, Math.max(Math.max(1, minTerm), log.term(last + 1)), last + 1);
    }

    /** This node's first entries for another node's gap: consecutive, of one term, and about 1 MiB at most unless there is just one. */
    public List<LogRecord> copiesFor(GroupId id, LogGap gap) {
        GroupLog log = commitLog.group(id);
        List<LogRecord> copies = new ArrayList<>();
        long bytes = 0;
        for (long index = gap.first(); index <= gap.last() && copies.size() < ENTRIES_AT_ONCE; index++) {
            if (isReadable(id, index) && gap.isFilledBy(log, state.group(id).appliedIndex(), index)) {
                LogRecord record = log.read(index);
                bytes += record.payload().remaining();
                if (!copies.isEmpty()
                        && (bytes > BYTES_AT_ONCE
                                || record.term() != copies.get(0).term())) {
                    break;
                }
                copies.add(record);
            } else if (!copies.isEmpty()) {
                break;
            }
        }
        return copies;
    }

    /** Durably stores what {@link #copiesFor} returned on another node. */
    public void fill(GroupId id, List<LogRecord> records) {
        LogRecord first = records.get(0);
        if (first.index() == commitLog.group(id).lastIndex() + 1
                && first.index() > state.group(id).appliedIndex()
                && StartCheck.damage(id, commitLog).isEmpty()) {
            // As if their leader had sent them, so that the replica can still start without a recovery.
            if (commitLog.votes().read(id).term() < first.term()) {
                commitLog.votes().write(id, first.term(), "");
            }
            commitLog.group(id).appendEssential(records, true);
        } else {
            salvage.put(id, records);
        }
        for (LogRecord record : records) {
            indexes(corrupt, id).remove(record.index());
            indexes(tombstones, id).remove(record.index());
            note(id, record);
        }
    }

    /** Durably removes the entries above {@code lastKept}, of which none may be applied. */
    public void truncateSuffix(GroupId id, long lastKept) {
        if (lastKept < state.group(id).appliedIndex()) {
            throw new IllegalArgumentException(id + ": entries above " + lastKept + " are applied");
        }
        salvage.truncateSuffix(id, lastKept);
        indexes(corrupt, id).tailSet(lastKept, false).clear();
        indexes(tombstones, id).tailSet(lastKept, false).clear();
    }

    void fillWithTombstones(GroupId id) {
        for (LogGap gap : of(id)) {
            for (long first = gap.first(); first <= gap.last(); first += ENTRIES_AT_ONCE) {
                fill(
                        id,
                        LongStream.rangeClosed(first, Math.min(gap.last(), first + ENTRIES_AT_ONCE - 1))
                                .mapToObj(index -> LogRecord.tombstone(index, gap.maxTerm()))
                                .toList());
            }
        }
    }
}
