package io.raftmq.store.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * What the scrub remembers across restarts. Losing it only starts the count of the age again, and a pass soon.
 *
 * <pre>
 * version:4 everCompleted:1 sinceMillis:8 resumeAt:8 CRC32C:4
 * </pre>
 *
 * @param sinceMillis when the last full pass ended or, if none has, when the scrub first ran here
 * @param resumeAt the position of the segment at which an interrupted pass goes on; 0 if there is none
 */
record ScrubProgress(boolean everCompleted, long sinceMillis, long resumeAt) {
    private static final int VERSION = 1;
    private static final int BYTES = 25;

    /** Empty if the file is missing or not intact. */
    static Optional<ScrubProgress> read(Path file) {
        try {
            if (Files.size(file) != BYTES) {
                return Optional.empty();
            }
            ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(file));
            ScrubProgress progress = new ScrubProgress(stored.get(4) != 0, stored.getLong(5), stored.getLong(13));
            return progress.encode().equals(stored) ? Optional.of(progress) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    void write(Path file) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            for (ByteBuffer bytes = encode(); bytes.hasRemaining(); ) {
                channel.write(bytes);
            }
            channel.force(false);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putInt(VERSION)
                .put((byte) (everCompleted ? 1 : 0))
                .putLong(sinceMillis)
                .putLong(resumeAt);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) crc.getValue()).flip();
    }
}
