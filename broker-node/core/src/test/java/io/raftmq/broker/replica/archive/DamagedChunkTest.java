package io.raftmq.broker.replica.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedChunkTest {
    private static final int COUNT = 5;
    private static final int ENTRY_BYTES = BackupEntry.HEADER_BYTES + 20;

    private final ChunkFormat.Encoded encoded = encode(0);
    private final byte[] intact =
            Arrays.copyOf(encoded.content().array(), encoded.content().limit());
    private final ArchivedChunk chunk = new ArchivedChunk(
            new GroupId(1, 0),
            new Chunk(
                    1,
                    COUNT,
                    1,
                    intact.length,
                    encoded.chunk().getSha256().toByteArray(),
                    new Chunk.Origin(new byte[16], 1)));

    private static BackupEntry entry(int partition, long index) {
        return new BackupEntry(
                index, 1, BackupEntry.DATA, ByteBuffer.allocate(20).putInt(0, partition));
    }

    private static ChunkFormat.Encoded encode(int partition) {
        ChunkWriter writer = new ChunkWriter(1_000);
        LongStream.rangeClosed(1, COUNT).forEach(index -> writer.add(entry(partition, index)));
        return writer.finish(new ChunkFormat(new byte[16], 1, partition));
    }

    private List<EntryRange> lost(byte[] content) throws IOException {
        DamagedChunk.Rebuilt rebuilt = new DamagedChunk(chunk, content).rebuild(index -> null);
        assertThat(rebuilt.chunk().equals(chunk.chunk()))
                .isEqualTo(rebuilt.lost().isEmpty());
        return rebuilt.lost();
    }

    @Test
    void aFlippedBitCostsAtMostItsEntryAndACutTheLaterOnes() throws IOException {
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= 1;
            int index = Math.floorDiv(at - ChunkFormat.HEADER_BYTES, ENTRY_BYTES) + 1;
            assertThat(lost(flipped))
                    .as("byte %d", at)
                    .isEqualTo(index < 1 || index > COUNT ? List.of() : List.of(new EntryRange(index, index)));
            assertThat(lost(Arrays.copyOf(intact, at)))
                    .isEqualTo(index > COUNT ? List.of() : List.of(new EntryRange(Math.max(1, index), COUNT)));
        }
    }

    @Test
    void anotherPartitionsObjectSuppliesNothing() throws IOException {
        assertThat(lost(encode(1).content().array())).containsExactly(new EntryRange(1, COUNT));
    }

    @Test
    void whatTheLogStillHasIsNotLost() throws IOException {
        assertThat(new DamagedChunk(chunk, new byte[0])
                        .rebuild(index -> index < 3 ? null : entry(0, index))
                        .lost())
                .containsExactly(new EntryRange(1, 2));
    }

    @Test
    void aLargeObjectIsReadUpToItsCut(@TempDir Path dir) {
        CacheFixture node = new CacheFixture(dir, 1 << 20);
        ArchivedChunk large = node.store(
                0, Stream.generate(() -> ByteBuffer.allocate(10_000)).limit(30).toList());
        byte[] whole = node.objects.get(large.key());
        node.put(large.key(), Arrays.copyOf(whole, 205_000));
        LongStream.rangeClosed(1, 20).forEach(index -> node.pinned(large, index).unpin());
        assertThat(node.cache.loadedWith(large, 25)).isEqualTo(new EntryRange(21, 30));

        node.put(large.key(), whole);
        node.pinned(large, 25).unpin();
    }
}
