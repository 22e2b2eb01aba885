package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An entry of which the index and term are known without the disk. JRaft asks for the entry before those it sends or takes
 * in only to learn its term, and on a loop nothing may wait for the disk. Whoever asks for more does wait.
 */
final class UnreadEntry extends LogEntry {
    private final Supplier<@Nullable LogEntry> disk;
    private @Nullable LogEntry read;

    /** @param disk reads the entry; null if it cannot be read */
    UnreadEntry(LogId id, Supplier<@Nullable LogEntry> disk) {
        setId(id);
        this.disk = disk;
    }

    /** The entry itself, or null if it cannot be read: JRaft copes with an entry that is missing, but not with one that throws. */
    @Nullable
    LogEntry load() {
        return disk.get();
    }

    private LogEntry read() {
        LogEntry known = read == null ? disk.get() : read;
        if (known == null) {
            throw new IllegalStateException("entry " + getId() + " cannot be read");
        }
        read = known;
        return known;
    }

    @Override
    public EntryType getType() {
        return read().getType();
    }

    @Override
    public ByteBuffer getData() {
        return read().getData();
    }

    @Override
    public ByteBuffer sliceData() {
        return read().sliceData();
    }

    @Override
    public ByteBuffer getReadOnlyData() {
        return read().getReadOnlyData();
    }

    @Override
    public List<PeerId> getPeers() {
        return read().getPeers();
    }

    @Override
    public List<PeerId> getOldPeers() {
        return read().getOldPeers();
    }

    @Override
    public List<PeerId> getLearners() {
        return read().getLearners();
    }

    @Override
    public List<PeerId> getOldLearners() {
        return read().getOldLearners();
    }

    @Override
    public boolean hasLearners() {
        return read().hasLearners();
    }

    @Override
    public long estimatedSize() {
        return read().estimatedSize();
    }
}
