package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.disk.Disk;
import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files of segments that are gone, to be written again: where a file has been written before, a sync has only the data to write, and
 * nothing of the file system's own. What they hold is nobody's, since the next segment's salt tells its records from theirs.
 * They count as free: whoever needs room has them deleted. Thread-safe.
 */
final class SpareSegments {
    private static final Logger LOG = LoggerFactory.getLogger(SpareSegments.class);
    private static final String SUFFIX = ".spare";

    private final Disk disk;
    private final DeletedFiles deleted;
    private final long most;
    private final long segmentBytes;
    private final Deque<Spare> spares = new ArrayDeque<>();
    private volatile long bytes;

    record Spare(String name, long size) {}

    /** Takes over what earlier runs left. */
    SpareSegments(Disk disk, CommitLogOptions options, DeletedFiles deleted) throws IOException {
        this.disk = disk;
        this.deleted = deleted;
        this.segmentBytes = options.segmentBytes();
        this.most = disk.sparesPages() ? options.spareBytes() : 0;
        for (String name : disk.list()) {
            if (name.endsWith(SUFFIX)) {
                found(name);
            }
        }
    }

    private void found(String name) throws IOException {
        long size;
        try (DiskFile file = disk.open(name)) {
            size = file.size();
        }
        if (isWanted(size)) {
            add(new Spare(name, size));
        } else {
            deleted.delete(name);
        }
    }

    long bytes() {
        return bytes;
    }

    /** Takes the file of a segment that nobody reads any more, and which is none from then on; false if it is of no use. */
    synchronized boolean keep(String name, long size) {
        Spare spare = new Spare(name + SUFFIX, size);
        // A position may be given out again after a crash, and its name with it.
        if (!isWanted(size) || spares.stream().anyMatch(other -> other.name.equals(spare.name))) {
            return false;
        }
        try {
            disk.rename(name, spare.name);
        } catch (IOException e) {
            LOG.warn("log: {} cannot be kept for reuse", name, e);
            return false;
        }
        try {
            // A power cut must not bring the old name back once there is another segment's head behind it.
            disk.syncDirectory();
            add(spare);
        } catch (IOException e) {
            LOG.warn("log: {} cannot be kept for reuse", name, e);
            discard(spare.name);
        }
        return true;
    }

    private boolean isWanted(long size) {
        return bytes + size <= most && size <= segmentBytes && size >= segmentBytes / 2;
    }

    private synchronized void add(Spare spare) {
        spares.add(spare);
        bytes += spare.size;
    }

    /** One of them, which is the caller's now. */
    synchronized @Nullable Spare take() {
        Spare spare = spares.poll();
        if (spare != null) {
            bytes -= spare.size;
        }
        return spare;
    }

    /** Gives the disk one of them back; answers its size, 0 if there is none. */
    synchronized long drop() {
        Spare spare = take();
        if (spare == null) {
            return 0;
        }
        try {
            deleted.delete(spare.name);
        } catch (IOException e) {
            LOG.warn("log: {} could not be deleted; retrying at the next start", spare.name, e);
        }
        return spare.size;
    }

    void discard(String name) {
        try {
            disk.delete(name);
        } catch (IOException e) {
            LOG.warn("log: {} could not be deleted; retrying at the next start", name, e);
        }
    }
}
