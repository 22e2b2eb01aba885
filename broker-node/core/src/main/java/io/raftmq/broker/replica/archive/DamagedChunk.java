package io.raftmq.broker.replica.archive;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.store.Tombstone;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Finds the intact entries of a damaged object, by their CRCs and indexes. */
public final class DamagedChunk {
    private static final int NOT_FOUND = -1;

    /**
     * An object with all that could be saved. Its chunk equals the original if that was everything.
     *
     * @param lost its tombstones
     */
    public record Rebuilt(Chunk chunk, ByteBuffer content, List<EntryRange> lost) {}

    private final ArchivedChunk of;
    private final byte[] content;
    private final ChunkFormat format;
    private final int tableAt;
    private final int[] positions;

    /** @param content empty if the object is missing */
    public DamagedChunk(ArchivedChunk of, byte[] content) {
        this.of = of;
        this.content = content;
        format = TierStore.format(of.group(), of.chunk());
        tableAt = ChunkFormat.offsetsAt(of.chunk().size(), of.entries());
        positions = new int[of.entries()];
        int next = ChunkFormat.HEADER_BYTES;
        for (int i = 0; i < positions.length; i++) {
            BackupEntry entry = entryAt(next, i);
            if (entry == null) {
                next = listedPosition(i);
                entry = entryAt(next, i);
            }
            positions[i] = entry == null ? NOT_FOUND : next;
            next = entry == null ? NOT_FOUND : next + length(entry);
        }
    }

    /** One of the chunk's entries; null if it is damaged. */
    public @Nullable BackupEntry entry(long index) {
        int number = (int) (index - of.chunk().firstIndex());
        return hasOwnHeader() ? entryAt(positions[number], number) : null;
    }

    /** Divides the chunk so that no range has both intact and damaged entries. Empty if the header is not the chunk's. */
    List<ChunkRange> ranges(int rangeBytes) {
        if (!hasOwnHeader()) {
            return List.of();
        }
        List<ChunkRange> ranges = new ArrayList<>();
        int first = 0;
        int start = 0;
        for (int i = 0; i < positions.length; i++) {
            boolean last = i == positions.length - 1;
            BackupEntry entry = entryAt(positions[i], i);
            BackupEntry next = last ? null : entryAt(positions[i + 1], i + 1);
            int end = entry != null ? positions[i] + length(entry) : last ? tableAt : positions[i + 1];
            if (last
                    || (entry == null) != (next == null)
                    || (next != null && end + length(next) - start > rangeBytes)) {
                ranges.add(new ChunkRange(of.chunk().firstIndex() + first, i + 1 - first, start, end - start));
                first = i + 1;
                start = end;
            }
        }
        return ranges.stream().allMatch(range -> range.bytes() > 0) ? ranges : List.of();
    }

    /** @param spare another source of entries by index; returns null for those that it lacks */
    public Rebuilt rebuild(LongFunction<@Nullable BackupEntry> spare) throws IOException {
        Rebuilt rebuilt = rebuild(spare, true);
        // Another partition's object may have intact entries with the same indexes.
        boolean foreign = ChunkFormat.hasMagic(content)
                && !hasOwnHeader()
                && !rebuilt.chunk().equals(of.chunk());
        return foreign ? rebuild(spare, false) : rebuilt;
    }

    private Rebuilt rebuild(LongFunction<@Nullable BackupEntry> spare, boolean useObject) throws IOException {
        Chunk original = of.chunk();
        ChunkWriter writer = new ChunkWriter((int) original.size() + Tombstone.BYTES * positions.length);
        List<EntryRange> lost = new ArrayList<>();
        for (int i = 0; i < positions.length; i++) {
            long index = original.firstIndex() + i;
            BackupEntry entry = useObject && positions[i] != NOT_FOUND ? entryAt(positions[i], i) : spare.apply(index);
            if (entry == null) {
                entry = new BackupEntry(index, original.lastTerm(), BackupEntry.DATA, Tombstone.payload());
            }
            if (Tombstone.is(entry.payload())) {
                EntryRange.append(lost, index);
            }
            if (!writer.add(entry)) {
                throw new IOException("the entries of " + of.key() + " exceed its size");
            }
        }
        ChunkFormat.Encoded encoded = writer.finish(format);
        Chunk chunk = new Chunk(
                original.firstIndex(),
                original.lastIndex(),
                original.lastTerm(),
                encoded.chunk().getSize(),
                encoded.chunk().getSha256().toByteArray(),
                original.origin());
        return new Rebuilt(chunk, encoded.content(), lost);
    }

    private boolean hasOwnHeader() {
        return format.hasLogHeader(content, of.chunk().firstIndex(), positions.length);
    }

    private int listedPosition(int number) {
        int at = tableAt + Integer.BYTES * number;
        return at + Integer.BYTES > content.length
                ? NOT_FOUND
                : ByteBuffer.wrap(content).getInt(at);
    }

    private @Nullable BackupEntry entryAt(int position, int number) {
        if (position < ChunkFormat.HEADER_BYTES || position > content.length) {
            return null;
        }
        try {
            BackupEntry entry = BackupEntry.read(ByteBuffer.wrap(content).position(position));
            return entry != null && entry.index() == of.chunk().firstIndex() + number ? entry : null;
        } catch (MalformedException corrupt) {
            return null;
        }
    }

    private static int length(BackupEntry entry) {
        return BackupEntry.HEADER_BYTES + entry.payload().remaining();
    }
}
