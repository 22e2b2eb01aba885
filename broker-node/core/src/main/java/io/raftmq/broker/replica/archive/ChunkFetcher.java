package io.raftmq.broker.replica.archive;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.store.Tombstone;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Fetches and verifies parts of chunks. An {@link IOException} is a failure or refusal of the store, and a {@link MalformedException} a missing
 * or damaged object. Thread-safe.
 */
final class ChunkFetcher {
    private static final int MAX_RANGES = 1_024;

    /**
     * @param positions of each entry within {@code bytes}, and the end of the last
     * @param lost the indexes of entries that were given up
     */
    record Content(ByteBuffer bytes, ByteBuffer positions, Set<Long> lost) {}

    private final ObjectStore store;
    private final int rangeBytes;
    private final TierCounters counters;

    ChunkFetcher(ObjectStore store, int rangeBytes, TierCounters counters) {
        this.store = store;
        this.rangeBytes = rangeBytes;
        this.counters = counters;
    }

    /** Whether the chunk is a single range, so that {@link #ranges} need not be read. */
    boolean isSmall(ArchivedChunk of) {
        return of.chunk().size() <= rangeBytes;
    }

    static ChunkRange whole(ArchivedChunk of) {
        return new ChunkRange(of.chunk().firstIndex(), of.entries(), 0, tableAt(of));
    }

    /** Divides a chunk by its offset table. A range is larger than intended only if it is one entry. Blocks. */
    List<ChunkRange> ranges(ArchivedChunk of) throws IOException {
        checkHeader(of, get(of, 0, ChunkFormat.HEADER_BYTES));
        int count = of.entries();
        int[] bounds = ChunkFormat.offsets(
                get(of, tableAt(of), Integer.BYTES * count), of.chunk().size(), count);
        bounds[0] = 0;
        List<ChunkRange> ranges = new ArrayList<>();
        int first = 0;
        for (int end = 1; end <= count; end++) {
            if (end == count || bounds[end + 1] - bounds[first] > rangeBytes) {
                ranges.add(new ChunkRange(
                        of.chunk().firstIndex() + first, end - first, bounds[first], bounds[end] - bounds[first]));
                first = end;
            }
        }
        return List.copyOf(ranges);
    }

    /** Reads the whole object, and divides it around its damage. Empty if that does not help. Blocks; holds one object at a time. */
    synchronized List<ChunkRange> aroundDamage(ArchivedChunk of) throws IOException {
        counters.readRequests.increment();
        byte[] content = store.get(of.key(), 0, (int) of.chunk().size());
        if (content == null) {
            return List.of();
        }
        counters.readBytes.add(content.length);
        List<ChunkRange> ranges = new DamagedChunk(of, content).ranges(rangeBytes);
        return ranges.size() > MAX_RANGES ? List.of() : ranges;
    }

    /** Checks the CRC and the index of each entry. Blocks. */
    Content fetch(ArchivedChunk of, ChunkRange range) throws IOException {
        byte[] bytes = get(of, range.start(), range.bytes());
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (range.start() == 0) {
            checkHeader(of, bytes);
            in.position(ChunkFormat.HEADER_BYTES);
        }
        ByteBuffer positions = ByteBuffer.allocate(range.cachedBytes() - range.bytes());
        Set<Long> lost = new HashSet<>();
        for (long index = range.firstIndex(); index <= range.lastIndex(); index++) {
            positions.putInt(in.position());
            BackupEntry entry = BackupEntry.read(in);
            if (entry == null || entry.index() != index) {
                throw new MalformedException("log entry " + index + " is not at its position");
            }
            if (Tombstone.is(entry.payload())) {
                lost.add(index);
            }
        }
        positions.putInt(in.position());
        return new Content(in.clear(), positions.flip(), Set.copyOf(lost));
    }

    private static int tableAt(ArchivedChunk of) {
        return ChunkFormat.offsetsAt(of.chunk().size(), of.entries());
    }

    private static void checkHeader(ArchivedChunk of, byte[] start) {
        if (!TierStore.format(of.group(), of.chunk())
                .hasLogHeader(start, of.chunk().firstIndex(), of.entries())) {
            throw new MalformedException("its header is corrupt or belongs to another chunk");
        }
    }

    private byte[] get(ArchivedChunk of, int start, int length) throws IOException {
        counters.readRequests.increment();
        byte[] bytes = store.get(of.key(), start, length);
        if (bytes == null) {
            throw new MalformedException("it is missing");
        }
        counters.readBytes.add(bytes.length);
        if (bytes.length < length) {
            throw new MalformedException("it is truncated");
        }
        return bytes;
    }
}
