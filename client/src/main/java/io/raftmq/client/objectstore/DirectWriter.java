package io.raftmq.client.objectstore;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes large objects with direct I/O: they are rarely read soon, and filling the page cache costs more CPU than the write. Thread-safe. */
final class DirectWriter {
    private static final Logger LOG = LoggerFactory.getLogger(DirectWriter.class);
    private static final int PIECE_BYTES = 1 << 20;

    /** A multiple of the usual block sizes. */
    private static final int ALIGNMENT = 64 << 10;

    /** As many as there have been concurrent writes. */
    private final Queue<ByteBuffer> idle = new ConcurrentLinkedQueue<>();

    private volatile boolean unsupported;

    /** Writes the start of the content, and returns how much. The caller writes the rest, which also reports a lasting failure. */
    int write(Path file, byte[] content, int length) {
        if (unsupported || length < PIECE_BYTES) {
            return 0;
        }
        ByteBuffer piece = Objects.requireNonNullElseGet(
                idle.poll(),
                () -> ByteBuffer.allocateDirect(PIECE_BYTES + ALIGNMENT).alignedSlice(ALIGNMENT));
        int end = length - length % ALIGNMENT;
        int at = 0;
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
            while (at < end) {
                at += out.write(piece.clear()
                        .put(content, at, Math.min(PIECE_BYTES, end - at))
                        .flip());
            }
            return at;
        } catch (IOException | UnsupportedOperationException e) {
            unsupported = e instanceof UnsupportedOperationException;
            LOG.debug("writing {} without direct I/O: {}", file, e.toString());
            return 0;
        } finally {
            idle.add(piece);
        }
    }
}
