package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.commitlog.api.LogRecord;
import java.io.IOException;
import java.util.Optional;

/** Copies of applied entries outside the replicas: the last resort of a repair. */
public interface EntryArchive {
    /**
     * Returns the entry with that index and term, or nothing if there is no intact copy. May block.
     *
     * @throws IOException if there may be one that cannot be read now
     */
    Optional<LogRecord> read(CorruptEntry entry) throws IOException;
}
