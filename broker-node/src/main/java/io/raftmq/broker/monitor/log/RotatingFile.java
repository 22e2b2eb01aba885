package io.raftmq.broker.monitor.log;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends to a log file, and renames it to FILE.1, FILE.2 and so on before a write would take it past its size. Unlike logback's
 * rolling appender it also reopens a file that another tool has renamed or deleted, and leaves devices, pipes and symbolic links
 * in place. Not thread-safe.
 */
final class RotatingFile extends OutputStream {
    private final Path file;
    private final long maxBytes;
    private final int kept;
    private OutputStream out;
    private @Nullable Object openFileKey;
    private boolean failureReported;

    /** @param maxBytes -1 for no rotation */
    RotatingFile(Path file, long maxBytes, int kept) throws IOException {
        this.file = file;
        this.maxBytes = maxBytes;
        this.kept = kept;
        out = new FileOutputStream(file.toFile(), true);
        openFileKey = attributes().fileKey();
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            prepare(length);
        } catch (IOException e) {
            if (!failureReported) {
                System.err.println("log.file cannot be rotated or reopened; writing on to the open file: " + e);
            }
            failureReported = true;
        }
        out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }

    private void prepare(int length) throws IOException {
        BasicFileAttributes now;
        try {
            now = attributes();
        } catch (NoSuchFileException e) {
            reopen();
            return;
        }
        if (!Objects.equals(now.fileKey(), openFileKey)) {
            reopen();
        } else if (maxBytes >= 0 && now.isRegularFile() && now.size() > 0 && now.size() + length > maxBytes) {
            rotate();
            reopen();
        }
    }

    /** Shifts only up to the first gap, so that a rotation that keeps failing does not delete one old file after another. */
    private void rotate() throws IOException {
        int free = 1;
        while (free < kept && Files.exists(numbered(free))) {
            free++;
        }
        for (int number = free; number > 0; number--) {
            Files.move(numbered(number - 1), numbered(number), REPLACE_EXISTING);
        }
    }

    private void reopen() throws IOException {
        OutputStream previous = out;
        out = new FileOutputStream(file.toFile(), true);
        previous.close();
        openFileKey = attributes().fileKey();
    }

    private Path numbered(int number) {
        return number == 0 ? file : Path.of(file + "." + number);
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
    }
}
