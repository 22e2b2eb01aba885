package io.raftmq.store.raft.sim;

import io.raftmq.simulation.Simulation;
import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.disk.Disk;
import io.raftmq.store.commitlog.disk.DiskFile;
import io.raftmq.store.commitlog.write.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A {@link SimulatedDisk} for a running store: thread-safe, with fsyncs that take time. Whoever holds its monitor stops the disk. */
final class NodeDisk implements Disk {
    volatile long extraFsyncNanos;

    private final SimulatedDisk disk;
    private final Consumer<Moment> moments;

    NodeDisk(SimulatedDisk disk, Consumer<Moment> moments) {
        this.disk = disk;
        this.moments = moments;
    }

    @Override
    public synchronized List<String> list() {
        return disk.list();
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        return new File(disk.open(name), name);
    }

    @Override
    public synchronized DiskFile create(String name) throws IOException {
        return new File(disk.create(name), name);
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        moments.accept(Moment.WRITE);
        takeTime();
        synchronized (this) {
            disk.syncDirectory();
        }
        moments.accept(Moment.FSYNC);
    }

    @Override
    public synchronized long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    @Override
    public int block() {
        return disk.block();
    }

    @Override
    public boolean sparesPages() {
        return false;
    }

    @Override
    public void close() {}

    /** A flush of the state has written its files, and takes a while to return. */
    void stateFlushed() {
        moments.accept(Moment.STATE_FLUSH);
        sleep(ThreadLocalRandom.current()
                        .nextLong(2_000_000, ThreadLocalRandom.current().nextInt(4) == 0 ? 150_000_000 : 10_000_000)
                + extraFsyncNanos);
    }

    private void takeTime() {
        sleep(ThreadLocalRandom.current().nextLong(300_000, 1_500_000) + extraFsyncNanos);
    }

    private static void sleep(long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0 && Simulation.isActive(); left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private final class File implements DiskFile {
        private final DiskFile file;
        private final Moment written;

        File(DiskFile file, String name) {
            this.file = file;
            this.written = name.startsWith(VoteFile.NAME) ? Moment.VOTE_WRITE : Moment.WRITE;
        }

        @Override
        public long size() throws IOException {
            synchronized (NodeDisk.this) {
                return file.size();
            }
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            synchronized (NodeDisk.this) {
                file.read(into, position);
            }
        }

        @Override
        public int readPastTheCache(ByteBuffer into, long position) throws IOException {
            int length = (int) Math.max(0, Math.min(into.remaining(), size() - position));
            if (length > 0) {
                read(into.slice(into.position(), length), position);
                into.position(into.position() + length);
            }
            return length;
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            synchronized (NodeDisk.this) {
                file.write(from, position);
            }
            moments.accept(written);
        }

        @Override
        public boolean reserve(long from, long to) throws IOException {
            synchronized (NodeDisk.this) {
                return file.reserve(from, to);
            }
        }

        @Override
        public void force() throws IOException {
            takeTime();
            synchronized (NodeDisk.this) {
                file.force();
            }
            moments.accept(Moment.FSYNC);
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (NodeDisk.this) {
                file.truncate(size);
            }
        }

        @Override
        public FileChannel channel() {
            return new ReadingChannel(this);
        }

        @Override
        public void close() {}
    }
}
