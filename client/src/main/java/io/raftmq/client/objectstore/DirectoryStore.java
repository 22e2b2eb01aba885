package io.raftmq.client.objectstore;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A store in a local or mounted directory. Only the owner can read its files, since they hold messages and password verifiers. */
public final class DirectoryStore implements ObjectStore {
    private static final int READ_BYTES = 256 << 10;
    private static final int WRITE_BYTES = 1 << 20;

    private enum Write {
        CACHED,
        DIRECT,
        REPLACE
    }

    private final Path root;
    private final DirectWriter direct = new DirectWriter();

    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    /** The file system that holds the chunks, or will hold them. */
    public FileStore fileSystem() throws IOException {
        Path existing = root.resolve(ChunkFormat.PREFIX);
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        return Files.getFileStore(existing.toRealPath());
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        write(key, content, content.length, Write.CACHED);
    }

    @Override
    public void put(String key, byte[] buffer, int length) throws IOException {
        write(key, buffer, length, Write.DIRECT);
    }

    @Override
    public void replace(String key, byte[] content) throws IOException {
        write(key, content, content.length, Write.REPLACE);
    }

    private void write(String key, byte[] content, int length, Write mode) throws IOException {
        Path file = root.resolve(key);
        Path directory = Objects.requireNonNull(file.getParent());
        try {
            if (mode != Write.REPLACE) {
                createDurably(directory);
            }
            Path temporary = Files.createTempFile(directory, file.getFileName() + "-", ".tmp"); // mode 600
            try {
                int written = mode == Write.DIRECT ? direct.write(temporary, content, length) : 0;
                try (FileChannel out = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                    out.position(written);
                    for (int at = written; at < length; ) {
                        at += out.write(ByteBuffer.wrap(content, at, Math.min(WRITE_BYTES, length - at)));
                    }
                    out.force(true);
                }
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
            OperatingSystem.fsyncDirectory(directory);
        } catch (IOException e) {
            throw new IOException("cannot write " + file + ": " + e, e);
        }
    }

    @Override
    public byte @Nullable [] get(String key, long offset, int limit) throws IOException {
        try (FileChannel in = FileChannel.open(root.resolve(key))) {
            byte[] bytes = new byte[(int) Math.max(0, Math.min(limit, in.size() - offset))];
            for (int at = 0; at < bytes.length; ) {
                int read = in.read(ByteBuffer.wrap(bytes, at, Math.min(READ_BYTES, bytes.length - at)), offset + at);
                if (read < 0) {
                    return Arrays.copyOf(bytes, at);
                }
                at += read;
            }
            return bytes;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    @Override
    public NavigableMap<String, Long> list(String prefix) throws IOException {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        // Links are followed as in get and put. If the manifests were not listed, a prune would delete every chunk.
        Set<FileVisitOption> options = Set.of(FileVisitOption.FOLLOW_LINKS);
        Files.walkFileTree(root.resolve(prefix), options, Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(root.relativize(file).toString().replace(File.separatorChar, '/'), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return sizes;
    }

    @Override
    public void delete(String key) throws IOException {
        Path file = root.resolve(key);
        // A deleted manifest must not return after a power cut, when its chunks are gone.
        if (Files.deleteIfExists(file) && !key.startsWith(ChunkFormat.PREFIX)) {
            OperatingSystem.fsyncDirectory(Objects.requireNonNull(file.getParent()));
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }

    private static void createDurably(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDurably(parent);
            Files.createDirectories(directory);
            OperatingSystem.fsyncDirectory(parent);
        }
    }
}
