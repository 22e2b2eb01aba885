package io.raftmq.client.objectstore;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPoint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The chunks of one partition: a header, then part of a snapshot stream, or log entries and their offsets. See backup-format.md. */
public final class ChunkFormat {
    public static final String PREFIX = "chunks/";
    public static final int TARGET_BYTES = 16 << 20;
    public static final int MAX_BYTES = 32 << 20;

    /** Also matches what an interrupted write to a directory leaves. */
    public static final Pattern KEY = Pattern.compile("chunks/\\d+-\\d+/(log|state)-[0-9a-f-]+(\\.tmp)?");

    private static final byte[] MAGIC = "RMQCHK\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int STATE = 1;
    static final int LOG = 2;

    /** The layout of {@link #LOG}, but its hash covers payloads only through their CRCs: hashing them would take most of an upload's CPU time. */
    static final int ARCHIVE = 3;

    private static final int KIND_AT = 12;
    private static final int OWNER_AT = 16;
    private static final int OWNER_BYTES = 28;
    public static final int HEADER_BYTES = 56;

    /** A chunk's bytes, and its entry in the manifest. */
    public record Encoded(BackupChunk chunk, ByteBuffer content) {}

    private final ByteBuffer owner;
    private final String prefix;

    public ChunkFormat(String clusterId, BackupPoint point) {
        this(Sha256.shortOf(clusterId), point.getTopicUid(), point.getPartition());
    }

    /** @param clusterHash {@link Sha256#shortOf} the id of the cluster that wrote the chunks */
    public ChunkFormat(byte[] clusterHash, long topicUid, int partition) {
        owner = ByteBuffer.allocate(OWNER_BYTES)
                .put(clusterHash)
                .putLong(topicUid)
                .putInt(partition)
                .flip();
        prefix = PREFIX + topicUid + "-" + partition + "/";
    }

    public String prefix() {
        return prefix;
    }

    public String key(BackupChunk chunk) {
        return prefix + name(chunk);
    }

    /** The last part of a chunk's key. */
    public static String name(BackupChunk chunk) {
        String hash = HexFormat.of().formatHex(chunk.getSha256().toByteArray(), 0, 16);
        return (chunk.getFirstIndex() == 0
                        ? "state-"
                        : "log-" + chunk.getFirstIndex() + "-" + chunk.getLastIndex() + "-")
                + hash;
    }

    public Encoded state(ByteString piece) {
        ByteBuffer out = header(ByteBuffer.allocate(HEADER_BYTES + piece.size()), STATE, 0, 0);
        piece.copyTo(out);
        return encoded(out, BackupChunk.newBuilder());
    }

    /** @param entries consecutive, at least one */
    public Encoded log(List<BackupEntry> entries) {
        ChunkWriter writer = new ChunkWriter(
                HEADER_BYTES + entries.stream().mapToInt(ChunkFormat::size).sum());
        entries.forEach(writer::add);
        return writer.finish(this, LOG);
    }

    /** Where the table of offsets begins in a chunk of {@code count} entries. It ends with the chunk. */
    public static int offsetsAt(long size, long count) {
        return Math.toIntExact(size - Integer.BYTES * count);
    }

    /**
     * Decodes a table of offsets: where each entry begins, and then where the last one ends.
     *
     * @throws MalformedException if they cannot be those of a chunk of that size
     */
    public static int[] offsets(byte[] table, long size, int count) {
        if (table.length != (long) Integer.BYTES * count) {
            throw new MalformedException("its table of offsets is truncated");
        }
        int[] offsets = new int[count + 1];
        ByteBuffer.wrap(table).asIntBuffer().get(offsets, 0, count);
        offsets[count] = offsetsAt(size, count);
        for (int i = 0; i < count; i++) {
            long payload = (long) offsets[i + 1] - offsets[i] - BackupEntry.HEADER_BYTES;
            if (offsets[0] != HEADER_BYTES || payload < 0 || payload > BackupEntry.MAX_PAYLOAD_BYTES) {
                throw new MalformedException("its table of offsets is corrupt");
            }
        }
        return offsets;
    }

    /** Whether the bytes begin with the header of this partition's chunk of those entries. */
    public boolean hasLogHeader(byte[] start, long firstIndex, int count) {
        return header(
                        ByteBuffer.allocate(HEADER_BYTES),
                        isArchive(ByteBuffer.wrap(start)) ? ARCHIVE : LOG,
                        firstIndex,
                        count)
                .flip()
                .equals(ByteBuffer.wrap(start, 0, Math.min(start.length, HEADER_BYTES)));
    }

    /** Whether the bytes begin like a chunk of any partition. */
    public static boolean hasMagic(byte[] start) {
        return Arrays.equals(start, 0, Math.min(start.length, MAGIC.length), MAGIC, 0, MAGIC.length);
    }

    /** Checks every byte of a chunk against its recorded hash. */
    public static boolean matches(byte[] content, byte[] sha256) {
        try {
            return Arrays.equals(hash(ByteBuffer.wrap(content), true), sha256);
        } catch (MalformedException corruptEntry) {
            return false;
        }
    }

    private static byte[] hash(ByteBuffer chunk, boolean checkEntries) {
        if (!isArchive(chunk)) {
            return Sha256.of(chunk.array(), chunk.limit());
        }
        MessageDigest digest = Sha256.digest();
        digest.update(chunk.array(), 0, HEADER_BYTES);
        int at = HEADER_BYTES;
        for (int left = chunk.getInt(HEADER_BYTES - Integer.BYTES); left > 0; left--) {
            if (checkEntries && BackupEntry.read(chunk.position(at)) == null) {
                throw new MalformedException("an entry is truncated");
            }
            digest.update(chunk.array(), at, BackupEntry.HEADER_BYTES);
            at = entryEnd(chunk, at);
        }
        digest.update(chunk.position(at));
        return digest.digest();
    }

    private static boolean isArchive(ByteBuffer chunk) {
        return chunk.limit() >= HEADER_BYTES && chunk.getInt(KIND_AT) == ARCHIVE;
    }

    static int entryEnd(ByteBuffer chunk, int at) {
        return at + BackupEntry.HEADER_BYTES + chunk.getInt(at + Integer.BYTES); // the length follows the CRC
    }

    /** What an entry adds to a chunk. */
    public static int size(BackupEntry entry) {
        return BackupEntry.HEADER_BYTES + entry.payload().remaining() + Integer.BYTES;
    }

    /**
     * Checks a chunk against its entry in the manifest, and returns its part of the snapshot stream or its entries.
     *
     * @param content null if the store does not have it
     * @param fromIndex entries before this one are left out
     */
    public ByteBuffer body(BackupChunk chunk, byte @Nullable [] content, long fromIndex) throws BadBackupException {
        if (content == null) {
            throw bad(chunk, "is missing");
        }
        ByteBuffer in = ByteBuffer.wrap(content);
        if (content.length >= HEADER_BYTES && in.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
            if (in.getInt(MAGIC.length) > VERSION) {
                throw BadBackupException.newer("chunk " + key(chunk), in.getInt(MAGIC.length), VERSION);
            } else if (!in.slice(OWNER_AT, OWNER_BYTES).equals(owner)) {
                throw bad(chunk, "belongs to another cluster or partition");
            }
        }
        if (content.length < Math.max(HEADER_BYTES, chunk.getSize())) {
            throw bad(chunk, "is truncated: it has " + content.length + " of " + chunk.getSize() + " bytes");
        } else if (!matches(content, chunk.getSha256().toByteArray())) {
            throw bad(chunk, "is damaged: its SHA-256 is not the one in the manifest");
        }
        return chunk.getFirstIndex() == 0 ? in.position(HEADER_BYTES).slice() : entries(chunk, in, fromIndex);
    }

    private ByteBuffer entries(BackupChunk chunk, ByteBuffer in, long fromIndex) throws BadBackupException {
        long count = chunk.getLastIndex() - chunk.getFirstIndex() + 1;
        if (count > (in.capacity() - HEADER_BYTES) / Integer.BYTES) {
            throw bad(chunk, "is damaged: it is too short for its entries");
        }
        int offsets = in.capacity() - Integer.BYTES * (int) count;
        ByteBuffer entries = in.slice(0, offsets).position(HEADER_BYTES);
        int from = HEADER_BYTES;
        try {
            for (int i = 0; i < count; i++) {
                int at = entries.position();
                BackupEntry entry = BackupEntry.read(entries);
                if (entry == null
                        || entry.index() != chunk.getFirstIndex() + i
                        || in.getInt(offsets + Integer.BYTES * i) != at) {
                    throw bad(
                            chunk, "is damaged: entry " + (chunk.getFirstIndex() + i) + " is not where its index says");
                }
                from = entry.index() < fromIndex ? entries.position() : from;
            }
        } catch (MalformedException e) {
            throw bad(chunk, "is damaged: " + e.getMessage());
        }
        return entries.position(from).slice();
    }

    ByteBuffer header(ByteBuffer out, int kind, long firstIndex, int count) {
        return out.put(MAGIC)
                .putInt(VERSION)
                .putInt(kind)
                .put(owner.duplicate())
                .putLong(firstIndex)
                .putInt(count);
    }

    static Encoded encoded(ByteBuffer out, BackupChunk.Builder chunk) {
        chunk.setSize(out.position())
                .setSha256(ByteString.copyFrom(hash(out.duplicate().flip(), false)));
        return new Encoded(chunk.build(), out.flip());
    }

    private BadBackupException bad(BackupChunk chunk, String problem) {
        return new BadBackupException(
                "chunk " + key(chunk),
                problem + ". Later backups may reuse this chunk: take a new one with raftmq backup create --full");
    }
}
