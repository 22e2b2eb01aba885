package io.raftmq.client.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.BackupEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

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
