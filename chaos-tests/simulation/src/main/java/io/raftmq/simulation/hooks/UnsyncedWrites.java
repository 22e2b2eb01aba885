package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Jdk;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** What the files of one directory held before the writes that no fsync has covered. A file is known by its inode, so it may be renamed. */
final class UnsyncedWrites {
    private static final int SECTOR_BYTES = 512;
    private static final Field DESCRIPTOR = Jdk.field("sun.nio.ch.FileChannelImpl", "fd");

    private record Write(long number, long position, byte[] before) {}

    /** While the reader is open, no new file gets the inode. */
    private record DirtyFile(RandomAccessFile reader, List<Write> writes) {}

    private final Map<Object, DirtyFile> files = new HashMap<>();
    private long count;

    /** The number of writes so far. */
    long count() {
        return count;
    }

    void beforeWrite(FileChannel channel, long position, int length) throws IOException {
        Path path = currentPath(channel);
        Object inode = inode(path);
        DirtyFile file = files.get(inode);
        if (file == null) {
            file = new DirtyFile(new RandomAccessFile(path.toFile(), "r"), new ArrayList<>());
            files.put(inode, file);
        }
        byte[] before = new byte[length];
        file.reader().seek(position);
        file.reader().readFully(before, 0, (int)
                Math.max(0, Math.min(length, file.reader().length() - position)));
        file.writes().add(new Write(++count, position, before));
    }

    /** An fsync has ended that began at this {@link #count}. */
    void afterFsync(FileChannel channel, long countAtStart) throws IOException {
        Object inode = inode(currentPath(channel));
        DirtyFile file = files.get(inode);
        if (file != null) {
            file.writes().removeIf(write -> write.number() <= countAtStart);
            if (file.writes().isEmpty()) {
                files.remove(inode);
                file.reader().close();
            }
        }
    }

    /** Undoes a file's writes in its copy: either all, or in each sector those after a random one. Returns how many were unsynced. */
    int undo(Path original, Path copy, Random random) throws IOException {
        DirtyFile file = files.isEmpty() ? null : files.get(inode(original));
        if (file == null) {
            return 0;
        }
        boolean torn = random.nextBoolean();
        Set<Long> keptSectors = new HashSet<>();
        try (RandomAccessFile out = new RandomAccessFile(copy.toFile(), "rw")) {
            for (int i = file.writes().size() - 1; i >= 0; i--) {
                Write write = file.writes().get(i);
                long end = Math.min(out.length(), write.position() + write.before().length);
                for (long at = write.position(); at < end; ) {
                    long sector = at / SECTOR_BYTES;
                    long next = Math.min(end, (sector + 1) * SECTOR_BYTES);
                    if (torn && random.nextBoolean()) {
                        keptSectors.add(sector);
                    } else if (!keptSectors.contains(sector)) {
                        out.seek(at);
                        out.write(write.before(), (int) (at - write.position()), (int) (next - at));
                    }
                    at = next;
                }
            }
        }
        return file.writes().size();
    }

    void close() throws IOException {
        for (DirtyFile file : files.values()) {
            file.reader().close();
        }
        files.clear();
    }

    private static Path currentPath(FileChannel channel) {
        return Path.of("/proc/self/fd", Integer.toString(Jdk.number((FileDescriptor) Jdk.read(DESCRIPTOR, channel))));
    }

    private static Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }
}
