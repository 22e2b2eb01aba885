package io.raftmq.store.commitlog.segment;

import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.disk.Disk;
import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.IOException;

/**
 * Gives the disk back what large files had, in pieces. A file system that tells the disk what it frees (the mount option discard)
 * keeps it busy with that, and every sync waits: up to 170 ms where 128 MiB went at once, 20 ms with pieces of 8 MiB.
 */
final class DeletedFiles {
    /** No start takes a file of such a name for a segment: it is cut short before it goes. */
    private static final String SUFFIX = ".deleted";

    private static final long PIECE = 8 << 20;
    /** So that small segments have pieces, too. */
    private static final int LEAST_PIECES = 4;
    /** A page that is cut in its middle is zeroed where it lies, and a socket may still have to send it. */
    private static final int PAGE = 64 << 10;

    private final Disk disk;
    private final long piece;

    /** Deletes what earlier runs left. */
    DeletedFiles(Disk disk, CommitLogOptions options) throws IOException {
        this.disk = disk;
        this.piece = Math.max(PAGE, Blocks.down(Math.min(PIECE, options.segmentBytes() / LEAST_PIECES), PAGE));
        for (String name : disk.list()) {
            if (name.endsWith(SUFFIX)) {
                disk.delete(name);
            }
        }
    }

    /** Deletes a segment's file, which nobody reads any more. */
    void deleteSegment(String name) throws IOException {
        String deleted = name + SUFFIX;
        disk.rename(name, deleted);
        // A power cut must not bring the old name back with half of what the file held.
        disk.syncDirectory();
        delete(deleted);
    }

    /** Deletes a file that is no segment's. */
    void delete(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            for (long left = (file.size() - 1) / piece * piece; left > 0; left -= piece) {
                file.truncate(left);
            }
        }
        disk.delete(name);
    }
}
