package io.raftmq.store.state;

import io.raftmq.store.ScrubFinding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies the checksums of RocksDB's table files and manifest, beside the running database and without its caches. Corruption is
 * only reported: a file holds the state of many groups, and RocksDB can neither drop nor rewrite one that it cannot read.
 */
public final class StateScrub {
    private static final int LOG_BLOCK_BYTES = 32 * 1024;
    private static final int LOG_HEADER_BYTES = 7;
    private static final int CRC_MASK_DELTA = 0xa282ead8;

    private final Database database;
    private final Path directory;

    StateScrub(Database database, Path directory) {
        this.database = database;
        this.directory = directory;
    }

    /**
     * Reads every file that is live now.
     *
     * @param bytesRead told after each file; may block to limit the rate, and throw to end the pass
     */
    public void run(LongConsumer bytesRead, Consumer<ScrubFinding> found) {
        for (String name : liveFiles()) {
            Path file = directory.resolve(Path.of(name).getFileName());
            long size = file.toFile().length();
            String problem = check(file);
            // A compaction may have deleted it meanwhile.
            if (problem != null && liveFiles().contains(name)) {
                found.accept(new ScrubFinding(
                        "state file " + file + " is corrupt (" + problem + "). It cannot be repaired in place, and the "
                                + "node stops when RocksDB reads that part: replace the node as docs/operations/scrub.md says",
                        false));
            }
            bytesRead.accept(size);
        }
    }

    private List<String> liveFiles() {
        return database.use("list the state's files", db -> db.getLiveFiles(false).files);
    }

    private static @Nullable String check(Path file) {
        String name = file.getFileName().toString();
        try {
            if (name.endsWith(".sst")) {
                verifyTable(file);
            } else if (name.startsWith("MANIFEST-")) {
                return checkManifest(file);
            } else if (name.equals("CURRENT")) {
                String manifest = Files.readString(file);
                boolean valid =
                        manifest.matches("MANIFEST-\\d+\n") && Files.exists(file.resolveSibling(manifest.strip()));
                // RocksDB may have replaced the manifest meanwhile.
                return valid || !manifest.equals(Files.readString(file)) ? null : "it names no manifest";
            }
            return null;
        } catch (NoSuchFileException e) {
            return "it is missing";
        } catch (IOException | RocksDBException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void verifyTable(Path file) throws RocksDBException {
        try {
            verifyTable(file, true);
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption) {
                throw e;
            }
            verifyTable(file, false); // not every file system can read past its cache
        }
    }

    private static void verifyTable(Path file, boolean direct) throws RocksDBException {
        try (Options options = new Options().setUseDirectReads(direct);
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        }
    }

    /** The format is described at {@link ManifestCheck}. A last record that is still being written is passed over. */
    private static @Nullable String checkManifest(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            for (long start = 0; ; start += LOG_BLOCK_BYTES) {
                byte[] block = in.readNBytes(LOG_BLOCK_BYTES);
                int bad = firstCorruptRecord(block);
                if (bad >= 0) {
                    return "the record at byte " + (start + bad) + " fails its checksum";
                }
                if (block.length < LOG_BLOCK_BYTES) {
                    return null;
                }
            }
        }
    }

    private static int firstCorruptRecord(byte[] block) {
        ByteBuffer bytes = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
        int at = 0;
        while (at + LOG_HEADER_BYTES <= block.length) {
            int length = Short.toUnsignedInt(bytes.getShort(at + Integer.BYTES));
            int end = at + LOG_HEADER_BYTES + length;
            if (end > block.length) {
                return end > LOG_BLOCK_BYTES ? at : -1;
            }
            CRC32C crc = new CRC32C();
            crc.update(block, at + LOG_HEADER_BYTES - 1, length + 1); // the kind and the payload
            if (Integer.rotateRight((int) crc.getValue(), 15) + CRC_MASK_DELTA != bytes.getInt(at)) {
                return at;
            }
            at = end;
        }
        return -1;
    }
}
