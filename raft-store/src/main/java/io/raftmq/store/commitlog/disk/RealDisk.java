package io.raftmq.store.commitlog.disk;

import io.raftmq.store.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A directory of the file system, locked against other processes while it is open. */
public final class RealDisk implements Disk {
    private static final String LOCK = "LOCK";
    /** Others take direct writes, too, and pass some of them through the cache. */
    private static final Set<String> PAST_THE_CACHE = Set.of("ext4", "xfs");

    private final Path directory;
    private final FileChannel lockFile;
    private final int block;
    /** Found once: looking for it takes a file descriptor, and there may be none for a moment. */
    private final FileStore store;

    private final boolean sparing;

    private RealDisk(Path directory, FileChannel lockFile, int block) throws IOException {
        this.directory = directory;
        this.lockFile = lockFile;
        this.block = block;
        this.store = Files.getFileStore(directory);
        this.sparing = PAST_THE_CACHE.contains(store.type());
    }

    /** @param direct whether whole blocks are written past the page cache, where the file system can */
    public static RealDisk open(Path directory, boolean direct) throws IOException {
        Directories.createDurably(directory);
        FileChannel lockFile =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!lock(lockFile)) {
            lockFile.close();
            throw new IOException(directory + " is in use by another process: stop it, or choose another directory");
        }
        return new RealDisk(directory, lockFile, direct ? DirectWrites.block(directory) : 1);
    }

    private static boolean lock(FileChannel file) throws IOException {
        try {
            FileLock lock = file.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException sameProcess) {
            return false;
        }
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        Path path = directory.resolve(name);
        return new RealFile(path, FileChannel.open(path, StandardOpenOption.WRITE), block);
    }

    @Override
    public DiskFile create(String name) throws IOException {
        Path path = directory.resolve(name);
        return new RealFile(
                path, FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), block);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                directory.resolve(from),
                directory.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void syncDirectory() throws IOException {
        Directories.fsync(directory);
    }

    @Override
    public boolean replacesOpenFiles() {
        return !Libc.WINDOWS;
    }

    @Override
    public long usableBytes() throws IOException {
        return store.getUsableSpace();
    }

    @Override
    public int block() {
        return block;
    }

    @Override
    public boolean sparesPages() {
        return block > 1 && sparing;
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
