package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.LogSlice;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A running replica's tombstones: writes them when an operator gives up an entry, and remembers those that reads have met. Thread-safe. */
final class LostEntries {
    private static final Set<EntryFetch.Status> WITHOUT_COPY = EnumSet.of(
            EntryFetch.Status.CORRUPT,
            EntryFetch.Status.TRIMMED,
            EntryFetch.Status.MISSING,
            EntryFetch.Status.NO_REPLICA);

    private final HostResources host;
    private final RaftGroup group;
    private final GroupLog log;
    private final ConfigurationHistory history;
    private final RepairingReads reads;
    private final Set<Long> known = ConcurrentHashMap.newKeySet();

    LostEntries(HostResources host, RaftGroup group, GroupLog log, ConfigurationHistory history, RepairingReads reads) {
        this.host = host;
        this.group = group;
        this.log = log;
        this.history = history;
        this.reads = reads;
    }

    boolean isKnown(long index) {
        return !known.isEmpty() && known.contains(index);
    }

    /** See {@link RaftGroup#slice}. */
    LogSlice slice(long index) {
        LogSlice slice = reads.slice(index);
        if (slice.length() != Tombstone.BYTES) {
            return slice;
        }
        slice.close();
        if (Tombstone.is(log.read(index).payload())) {
            known.add(index);
            throw new EntryLostException(group.id() + ": entry " + index + " was given up");
        }
        return reads.slice(index);
    }

    /** Gives up a corrupt entry if the failed repair shows that no replica has it, and says what became of it. */
    ScrubFinding giveUp(CorruptEntry entry, EntryRepairs.Outcome repair) {
        Optional<GroupConfiguration> configuration = history.at(entry.index())
                .filter(noted -> noted.index() == entry.index() && noted.index() >= group.firstIndex());
        if (configuration.isPresent()) {
            replace(
                    entry,
                    new LogRecord(
                            LogRecord.Kind.CONFIGURATION,
                            entry.index(),
                            entry.term(),
                            ByteBuffer.wrap(ConfigurationCodec.encode(configuration.get()))));
            return new ScrubFinding(entry + " was corrupt and has been rebuilt from the stored membership", true);
        }
        if (repair.mayBeArchived()) {
            return new ScrubFinding(
                    entry + " is corrupt, and is not given up while the archive may have it: " + repair.failure(),
                    false);
        }
        if (!reads.peers().stream().map(repair.answers()::get).allMatch(WITHOUT_COPY::contains)) {
            return new ScrubFinding(
                    entry + " is corrupt, and is not given up while another replica may have it: " + repair.failure(),
                    false);
        }
        if (entry.index() > group.state().appliedIndex()) {
            return new ScrubFinding(
                    entry + " is corrupt and has not been applied, so only raftmq recover can give it up", false);
        }
        host.state().flush(); // a restart must not have to replay it
        group.trim(2); // nor a new replica, which gets a snapshot once the first entry is trimmed
        replace(entry, LogRecord.tombstone(entry.index(), entry.term()));
        return new ScrubFinding(entry + " has no intact copy; any messages in it are lost", true, true);
    }

    private void replace(CorruptEntry entry, LogRecord record) {
        host.commitLog().repair().replace(entry.group(), record);
        host.repairs().forget(entry);
    }
}
