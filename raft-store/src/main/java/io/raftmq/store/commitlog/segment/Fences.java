package io.raftmq.store.commitlog.segment;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.disk.Blocks;
import io.raftmq.store.commitlog.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Marks in a file that is written again, one at the head of each extent: the log writes over them as it comes there. So recovery, which
 * looks behind the log's end for signs that there was more, need not read all that a former segment left.
 */
public final class Fences {
    /** One that is intact may be a write that the disk lost. Two, and no record between, are none. */
    static final int ENOUGH = 2;

    private final long extentBytes;

    public Fences(CommitLogOptions options) {
        this.extentBytes = options.extentBytes();
    }

    /** In whole blocks, past the cache: what is still being sent from there stays as it was. */
    void set(DiskFile file, int block, SegmentHeader segment, long size) throws IOException {
        GroupId nobody = new GroupId(0, 0);
        ByteBuffer mark = Blocks.allocate(Math.max(block, RecordHeader.BYTES), block);
        for (long at = extentBytes; at + mark.capacity() + Segment.LAST_ZEROES <= size; at += extentBytes) {
            RecordHeader.bare(RecordHeader.FENCE, (byte) 0, nobody, 0, 0, 0).encode(mark.clear(), segment.salt(), at);
            file.write(mark.clear(), at);
        }
    }

    boolean stands(ScanWindow window, long offset) throws IOException {
        return offset % extentBytes == 0 && window.isFence(offset);
    }
}
