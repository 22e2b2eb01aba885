package io.raftmq.client.cli.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.Sha256;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.client.wire.text.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/** A manifest: magic (8), version (4), a {@code BackupManifest}, and the SHA-256 of all that. See backup-format.md. */
final class ManifestFormat {
    static final String PREFIX = "backups/";
    static final Pattern ID = Pattern.compile("\\d{8}-\\d{6}-\\d{3}-[0-9a-f]{4}");
    static final int MAX_BYTES = 256 << 20;

    private static final byte[] MAGIC = "RMQBAK\r\n".getBytes(StandardCharsets.US_ASCII);

    private static final int VERSION = 3;

    private static final int HEADER_BYTES = 12;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    private ManifestFormat() {}

    /** Ids sort by time. Prunes and restores rely on their order, so a new one follows the earlier ones even if a clock is or was wrong. */
    static String newId(Instant now, List<String> earlier) {
        Instant time = now;
        for (String id : earlier) {
            if (id.compareTo(TIME.format(time)) > 0) {
                time = timeOf(id).plusMillis(1);
            }
        }
        return TIME.format(time) + "-"
                + HexFormat.of().toHexDigits((short) ThreadLocalRandom.current().nextInt());
    }

    private static Instant timeOf(String id) {
        return TIME.withResolverStyle(ResolverStyle.LENIENT).parse(id.substring(0, id.lastIndexOf('-')), Instant::from);
    }

    static byte[] encode(BackupManifest manifest) throws IOException {
        int length = HEADER_BYTES + manifest.getSerializedSize();
        if (length + Sha256.BYTES > MAX_BYTES) {
            throw new IOException(
                    "the manifest would exceed " + Sizes.format(MAX_BYTES) + ": run backup create with --full");
        }
        ByteBuffer out = ByteBuffer.allocate(length + Sha256.BYTES)
                .put(MAGIC)
                .putInt(versionOf(manifest))
                .put(manifest.toByteArray());
        return out.put(Sha256.of(out.array(), length)).array();
    }

    /** The lowest version that describes it, so that an older tool refuses only what it would misread. */
    private static int versionOf(BackupManifest manifest) {
        if (manifest.getPartitionsList().stream().anyMatch(partition -> partition.getArchiveCount() > 0)) {
            return 3;
        }
        return manifest.getGapsCount() == 0 ? 1 : 2;
    }

    static BackupManifest decode(String id, byte[] content) throws BadBackupException {
        String name = "manifest " + PREFIX + id;
        BackupManifest manifest = parse(name, content);
        if (!manifest.getId().equals(id)) {
            throw new BadBackupException(name, "is the manifest of another backup, " + manifest.getId());
        } else if (!manifest.getPartitionsList().stream().allMatch(ManifestFormat::isWhole)) {
            throw new BadBackupException(name, "is damaged: a partition's chunks do not cover its log");
        }
        return manifest;
    }

    /** Also reads the manifest of an unfinished backup. */
    static BackupManifest parse(String name, byte[] content) throws BadBackupException {
        int known = Math.min(content.length, MAGIC.length);
        int length = content.length - Sha256.BYTES;
        if (!Arrays.equals(content, 0, known, MAGIC, 0, known)) {
            throw new BadBackupException(name, "is not a RaftMQ backup");
        }
        int version = length < HEADER_BYTES ? 0 : ByteBuffer.wrap(content).getInt(MAGIC.length);
        if (version > VERSION) {
            throw BadBackupException.newer(name, version, VERSION);
        }
        if (version < 1
                || !Arrays.equals(Sha256.of(content, length), 0, Sha256.BYTES, content, length, content.length)) {
            throw new BadBackupException(name, "is truncated or damaged: its SHA-256 does not match");
        }
        try {
            return BackupManifest.parser().parseFrom(content, HEADER_BYTES, length - HEADER_BYTES);
        } catch (InvalidProtocolBufferException e) {
            throw new BadBackupException(name, "is damaged: " + e.getMessage());
        }
    }

    private static boolean isWhole(BackupPartition partition) {
        BackupPoint point = partition.getPoint();
        long next = partition.getLogCount() == 0
                ? point.getFirstIndex()
                : partition.getLog(0).getFirstIndex();
        boolean whole = next >= 1 && next <= point.getFirstIndex() && partition.getStateCount() > 0;
        for (BackupChunk chunk : partition.getLogList()) {
            whole &= isValid(chunk) && chunk.getFirstIndex() == next && chunk.getLastIndex() >= next;
            next = chunk.getLastIndex() + 1;
        }
        return whole
                && partition.getArchiveList().stream()
                        .allMatch(chunk ->
                                isValid(chunk) && !chunk.getOriginCluster().isEmpty())
                && next == point.getAppliedIndex() + 1
                && partition.getStateList().stream().allMatch(chunk -> isValid(chunk) && chunk.getFirstIndex() == 0);
    }

    private static boolean isValid(BackupChunk chunk) {
        return chunk.getSha256().size() == Sha256.BYTES
                && chunk.getSize() > 0
                && chunk.getSize() <= ChunkFormat.MAX_BYTES;
    }
}
