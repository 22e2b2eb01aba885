package io.raftmq.store.commitlog;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.index.EntryPlace;
import io.raftmq.store.commitlog.index.Extent;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.Checksums;
import io.raftmq.store.commitlog.segment.DamageReasons;
import io.raftmq.store.commitlog.segment.KindCode;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.write.ExclusiveTask;
import io.raftmq.store.commitlog.write.Submitter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replaces corrupt entries. Nothing is overwritten in place: the good copy goes to the cold stream, as a relocated entry does, and
 * the segment with the corrupt bytes is closed, emptied and deleted. Thread-safe; all methods may block.
 */
public final class LogRepair {
    private final LogAssembly parts;
    private final Submitter writer;

    LogRepair(LogAssembly parts, Submitter writer) {
        this.parts = parts;
        this.writer = writer;
    }

    /** Sets who is told of each read that meets a corrupt entry. It is called on the reading thread, and must not block. */
    public void onCorruption(Consumer<CorruptEntry> listener) {
        parts.reader().onCorruption(listener);
    }

    /**
     * Reads this node's copy of an entry; empty if the log has no entry with that index and term.
     *
     * @throws DamagedEntryException if the copy is corrupt
     */
    public Optional<LogRecord> read(CorruptEntry entry) {
        GroupIndex index = parts.groups().find(entry.group());
        try {
            return index == null || index.term(entry.index()) != entry.term()
                    ? Optional.empty()
                    : Optional.of(parts.reader().read(index, entry.index()))
                            .filter(record -> record.term() == entry.term());
        } catch (EntryGoneException trimmedMeanwhile) {
            return Optional.empty();
        }
    }

    /** The group's first index; 1 for a group that the log does not know. */
    public long firstIndex(GroupId group) {
        GroupIndex index = parts.groups().find(group);
        return index == null ? 1 : index.first();
    }

    /**
     * Stores {@code record} in place of the entry with the same index and term, durably. Does nothing if there is none any more.
     *
     * @throws IllegalArgumentException if the stored record's header is intact and describes other data, unless this is a tombstone
     * @throws LogFullException if the disk has no room
     */
    public void replace(GroupId group, LogRecord record) {
        GroupIndex index = parts.groups().find(group);
        if (index == null) {
            return;
        }
        RecordHeader stored = parts.reader().header(index, record.index());
        if (stored != null
                && stored.term() == record.term()
                && !describes(stored, record)
                && !Tombstone.is(record.payload())) {
            throw new IllegalArgumentException("the copy does not match the checksum that this node stored");
        }
        writer.run(new ExclusiveTask("rewriting a corrupt entry", () -> {
            EntryPlace place = index.find(record.index());
            if (place != null && place.term() == record.term()) {
                abandon(place.segment());
                parts.relocation().put(index, List.of(record), parts.writer().settledPosition());
            }
        }));
    }

    /** Each replica encodes a configuration itself, so only data is the same byte for byte. */
    private static boolean describes(RecordHeader header, LogRecord record) {
        return header.kind() == KindCode.of(record.kind())
                && (record.kind() != LogRecord.Kind.DATA || header.payloadCrc() == Checksums.of(record.payload()));
    }

    /** Has the live entries moved out of a segment with corrupt bytes. */
    void evacuate(Segment segment) {
        writer.run(new ExclusiveTask("closing a corrupt segment", () -> abandon(segment)));
    }

    /**
     * An open segment is closed first. Recovery would otherwise scan it and meet the corruption again, and would let the original
     * win over a copy that was made while the segment was being written.
     */
    private void abandon(Segment segment) throws IOException {
        close(segment);
        segment.markCorrupt();
        parts.reclaimer().retryStuck();
    }

    /** To be called by the log's writer. */
    void close(Segment segment) throws IOException {
        parts.writer().close(segment);
        parts.relocation().close(segment, parts.writer().settledPosition());
    }

    /** Whether recovery found the group damaged, but nothing worse than corrupt entries whose index and term are known. */
    public boolean isRepairable(GroupId group) {
        return DamageReasons.isRepairable(parts.groups().damage(group).orElse(null));
    }

    /** Takes a group that {@link #isRepairable} out of {@link CommitLog#damaged}; its corrupt entries fail only their own reads. */
    public void admit(GroupId group) {
        GroupIndex index = parts.groups().find(group);
        if (index != null) {
            index.forgetRepairableDamage();
        }
    }

    /** Reads the group's entries in the segments where recovery found corrupt ones, so that the listener learns of each. */
    public void recheck(GroupId group) {
        GroupIndex index = parts.groups().find(group);
        for (Segment segment : parts.files().all()) {
            if (index != null && segment.hadCorruptEntries()) {
                readAll(index, segment, record -> {}, entry -> {});
            }
        }
    }

    /** Reads a group's live entries in a segment; tells of the intact ones, and of the corrupt ones. */
    void readAll(GroupIndex index, Segment segment, Consumer<LogRecord> intact, Consumer<CorruptEntry> corrupt) {
        for (Extent extent : index.extentsIn(segment)) {
            for (long at = extent.first; at <= extent.last; at++) {
                CorruptEntry entry = new CorruptEntry(index.group(), at, extent.term);
                try {
                    read(entry).ifPresent(intact);
                } catch (DamagedEntryException e) {
                    corrupt.accept(entry);
                }
            }
        }
    }
}
