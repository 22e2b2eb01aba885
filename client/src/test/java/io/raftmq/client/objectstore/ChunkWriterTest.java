package io.raftmq.client.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.BackupEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChunkWriterTest {
    private final ChunkFormat format = new ChunkFormat(Sha256.shortOf("cluster"), 7, 1);
    private final ChunkWriter writer = new ChunkWriter(400);

    @Test
    void onlyAFirstEntryMayExceedTheSizeAndTheBufferIsReusable() throws IOException {
        assertThat(writer.add(entry(1, 1_000))).isTrue();
        assertThat(writer.add(entry(2, 0))).isFalse();
        assertHolds(entry(1, 1_000));
        for (int first : List.of(2, 4)) {
            writer.reset();
            assertThat(writer.add(entry(first, 100)) && writer.add(entry(first + 1, 186)))
                    .isTrue();
            assertThat(writer.add(entry(first + 2, 0))).isFalse();
            assertHolds(entry(first, 100), entry(first + 1, 186));
        }
    }

    @Test
    void everyFlippedBitAndEveryOtherLengthIsDetected() {
        writer.add(entry(1, 10));
        writer.add(entry(2, 0));
        ChunkFormat.Encoded encoded = writer.finish(format);
        byte[] hash = encoded.chunk().getSha256().toByteArray();
        byte[] chunk =
                Arrays.copyOf(encoded.content().array(), encoded.content().limit());
        assertThat(hash)
                .asHexString()
                .isEqualToIgnoringCase("cbc303081a6e074304b412459bea2b601d2ea3ad6025f12ff3fba39587fd201e");
        for (int length = 0; length < chunk.length + 5; length++) {
            assertThat(ChunkFormat.matches(Arrays.copyOf(chunk, length), hash)).isEqualTo(length == chunk.length);
        }
        for (int bit = 0; bit < 8 * chunk.length; bit++) {
            byte[] damaged = chunk.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(ChunkFormat.matches(damaged, hash)).as("bit %d", bit).isFalse();
        }
    }

    @Test
    void aDirectoryStoresExactlyTheStartOfABuffer(@TempDir Path dir) throws IOException {
        byte[] buffer = new byte[3 << 20];
        new Random(1).nextBytes(buffer);
        for (int length : List.of(0, 100, 1 << 20, (2 << 20) + 70_001)) {
            new DirectoryStore(dir).put("k", buffer, length);
            assertThat(Arrays.mismatch(Files.readAllBytes(dir.resolve("k")), Arrays.copyOf(buffer, length)))
                    .isEqualTo(-1);
        }
    }

    @Test
    void offsetsAreChecked() {
        byte[] chunk = format.log(List.of(entry(1, 10), entry(2, 0))).content().array();
        byte[] table = Arrays.copyOfRange(chunk, ChunkFormat.offsetsAt(chunk.length, 2), chunk.length);
        assertThat(ChunkFormat.offsets(table, chunk.length, 2)).containsExactly(56, 91, 116);
        assertThatThrownBy(() -> ChunkFormat.offsets(new byte[4], chunk.length, 2))
                .hasMessageContaining("truncated");
        table[4] = -128;
        assertThatThrownBy(() -> ChunkFormat.offsets(table, chunk.length, 2)).hasMessageContaining("corrupt");
    }

    private void assertHolds(BackupEntry... entries) throws IOException {
        ChunkFormat.Encoded encoded = writer.finish(format);
        ByteBuffer body = format.body(
                encoded.chunk(),
                Arrays.copyOf(encoded.content().array(), encoded.content().limit()),
                0);
        for (BackupEntry entry : entries) {
            assertThat(BackupEntry.read(body)).isEqualTo(entry);
        }
        assertThat(body.remaining()).isZero();
    }

    private static BackupEntry entry(int index, int bytes) {
        return new BackupEntry(
                index, 3, BackupEntry.DATA, UTF_8.encode(Integer.toString(index).repeat(bytes)));
    }
}
