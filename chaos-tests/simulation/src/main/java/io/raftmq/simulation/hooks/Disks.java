package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.simulation.scheduler.Task;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Files are real. An fsync only takes virtual time, and free space does not depend on the real disk. */
public final class Disks {
    private static final long MIN_FSYNC_NANOS = 300_000;
    private static final long MAX_FSYNC_NANOS = 1_500_000;
    private static final Space DEFAULT_SPACE = new Space(100L << 30, 60L << 30);
    private static final Map<Path, Space> SPACES = new ConcurrentHashMap<>();
    private static final Field STORE_PATH = Jdk.field("sun.nio.fs.UnixFileStore", "file");
    private static final Field CHANNEL_PATH = Jdk.field("sun.nio.ch.FileChannelImpl", "path");
    private static final Field CHANNEL_WRITABLE = Jdk.field("sun.nio.ch.FileChannelImpl", "writable");

    private record Space(long total, long usable) {}

    private Disks() {}

    public static void setSpace(Path directory, long total, long usable) {
        SPACES.put(directory.toAbsolutePath().normalize(), new Space(total, usable));
    }

    @Replaces("java/nio/channels/FileChannel")
    public static void force(FileChannel channel, boolean metadata) throws IOException {
        Task task = Scheduler.current();
        if (task == null || !channel.isOpen()) {
            channel.force(metadata);
            return;
        }
        long nanos = Scheduler.random().nextLong(MIN_FSYNC_NANOS, MAX_FSYNC_NANOS) + task.machine.extraFsyncNanos;
        UnsyncedWrites tracked = tracked(channel);
        long covered = tracked == null ? 0 : tracked.count();
        Scheduler.block(task, Scheduler.after(nanos));
        if (task.thread.isInterrupted()) {
            channel.force(metadata); // closes the channel and throws
        }
        if (tracked != null && channel.isOpen()) {
            tracked.afterFsync(channel, covered);
        }
    }

    @Replaces("java/nio/channels/FileChannel")
    public static int write(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        UnsyncedWrites tracked = tracked(channel);
        if (tracked != null) {
            tracked.beforeWrite(channel, position, bytes.remaining());
        }
        return channel.write(bytes, position);
    }

    private static @Nullable UnsyncedWrites tracked(FileChannel channel) {
        return PowerCuts.isTracking()
                        && Scheduler.current() != null
                        && channel.isOpen()
                        && CHANNEL_PATH.getDeclaringClass().isInstance(channel)
                        && Jdk.read(CHANNEL_PATH, channel) instanceof String path
                ? PowerCuts.writesOf(path)
                : null;
    }

    /** Gives a written file the virtual time, since its age can decide whether it is deleted. */
    public static void beforeClose(FileChannel channel) {
        if (Scheduler.current() != null
                && (boolean) Jdk.read(CHANNEL_WRITABLE, channel)
                && Jdk.read(CHANNEL_PATH, channel) instanceof String path) {
            new File(path).setLastModified(Clocks.currentTimeMillis());
        }
    }

    @Replaces("java/nio/file/FileStore")
    public static long getTotalSpace(FileStore store) {
        return space((Path) Jdk.read(STORE_PATH, store)).total();
    }

    @Replaces("java/io/File")
    public static long getTotalSpace(File file) {
        return file.exists() ? space(file.toPath()).total() : 0;
    }

    @Replaces("java/nio/file/FileStore")
    public static long getUsableSpace(FileStore store) {
        return space((Path) Jdk.read(STORE_PATH, store)).usable();
    }

    @Replaces("java/io/File")
    public static long getUsableSpace(File file) {
        return file.exists() ? space(file.toPath()).usable() : 0;
    }

    private static Space space(Path file) {
        for (Path path = file.toAbsolutePath().normalize(); path != null; path = path.getParent()) {
            Space space = SPACES.get(path);
            if (space != null) {
                return space;
            }
        }
        return DEFAULT_SPACE;
    }
}
