package io.raftmq.store.commitlog.disk;

/** Consecutive bytes of a file. */
public record FileRange(long position, int bytes) {
    public long end() {
        return position + bytes;
    }
}
