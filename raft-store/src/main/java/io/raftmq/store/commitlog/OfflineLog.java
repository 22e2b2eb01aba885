package io.raftmq.store.commitlog;

import io.raftmq.store.GroupId;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.disk.ReadOnlyFile;
import io.raftmq.store.commitlog.segment.Checksums;
import io.raftmq.store.commitlog.segment.KindCode;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.SalvagedSegment;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of a stopped node without changing it, past any corruption. The entries' positions are kept in a table that the
 * caller provides, so the heap does not grow with the log. Not thread-safe.
 */
public final class OfflineLog implements AutoCloseable {
    private final Path directory;
    private final StateReader positions;
    private final StateWriter newPositions;
    private final Map<GroupId, Bounds> bounds = new HashMap<>();
    private long syncedUpTo;
    private boolean corrupt;
    private long openStart = -1;
    private @Nullable ReadOnlyFile open;

    /** A group's log is [first, last]. Entries that were trimmed can still be read until their segment is deleted. */
    public record Bounds(long first, long last) {
        private static final Bounds EMPTY = new Bounds(1, 0);
    }

    /**
     * @param isData false for Raft's own entries, and the store's empty ones
     * @param intact whether the payload's checksum matches, and it is no tombstone
     */
    public record Entry(long index, long term, boolean isData, boolean intact, ByteBuffer payload) {}

    private record Position(long segment, long offset, int length, int crc, long term, byte kind) {
        byte[] encode() {
            return ByteBuffer.allocate(33)
                    .putLong(segment)
                    .putLong(offset)
                    .putInt(length)
                    .putInt(crc)
                    .putLong(term)
                    .put(kind)
                    .array();
        }

        static Position decode(byte[] value) {
            ByteBuffer in = ByteBuffer.wrap(value);
            return new Position(in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getLong(), in.get());
        }
    }

    /** @param positions an empty table that shows at once what is written to {@code newPositions} */
    public OfflineLog(Path directory, StateReader positions, StateWriter newPositions) {
        this.directory = directory;
        this.positions = positions;
        this.newPositions = newPositions;
    }

    /**
     * Walks all segments, and notes the entries of the wanted groups. Call it once.
     *
     * @param gaps is told of each part of the log that cannot be read
     */
    public void index(Predicate<GroupId> wanted, Consumer<String> gaps) throws IOException {
        Consumer<String> noted = gap -> {
            corrupt = true;
            gaps.accept(gap);
        };
        List<SegmentHeader> segments = segments(noted);
        try (OfflineStream main = new OfflineStream(
                        directory,
                        segments.stream().filter(each -> !each.cold()).toList(),
                        noted);
                OfflineStream cold = new OfflineStream(
                        directory, segments.stream().filter(SegmentHeader::cold).toList(), noted)) {
            OfflineStream.Write moved = cold.next();
            for (OfflineStream.Write write = main.next(); write != null; write = main.next()) {
                for (SalvagedSegment.Found record : write.records()) {
                    for (;
                            moved != null && moved.orderKey() <= write.segment().start() + record.offset();
                            moved = cold.next()) {
                        apply(moved, wanted);
                    }
                    apply(write.segment(), record, wanted);
                }
            }
            for (; moved != null; moved = cold.next()) {
                apply(moved, wanted);
            }
            syncedUpTo = main.syncedUpTo();
        }
    }

    private List<SegmentHeader> segments(Consumer<String> gaps) throws IOException {
        Set<Long> starts = new TreeSet<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.map(file -> file.getFileName().toString())
                        .filter(name -> name.matches("00\\d{18}\\.(log|index)"))
                        .forEach(name -> starts.add(Long.parseLong(name.substring(0, name.indexOf('.')))));
            }
        }
        if (starts.isEmpty()) {
            gaps.accept(directory + " has no segment");
        }
        List<SegmentHeader> segments = new ArrayList<>();
        for (long start : starts) {
            String name = Segment.name(start);
            if (!Files.exists(directory.resolve(name))) { // a deletion removes the index file first
                gaps.accept("segment " + name + " is missing");
                continue;
            }
            try {
                SegmentHeader header = SalvagedSegment.readHeader(directory, start);
                if (header != null) {
                    segments.add(header);
                } else if (!SalvagedSegment.isUnused(directory, start)) {
                    gaps.accept("segment " + name + " cannot be read: its header is corrupt");
                }
            } catch (IOException e) {
                gaps.accept("segment " + name + " cannot be read: " + e);
            }
        }
        return segments;
    }

    private void apply(OfflineStream.Write write, Predicate<GroupId> wanted) {
        write.records().forEach(record -> apply(write.segment(), record, wanted));
    }

    private void apply(SegmentHeader segment, SalvagedSegment.Found found, Predicate<GroupId> wanted) {
        RecordHeader record = found.header();
        GroupId group = new GroupId(record.topicUid(), record.partition());
        if (!wanted.test(group)) {
            return;
        }
        Bounds before = bounds(group);
        if (record.type() != RecordHeader.BOUNDS) {
            boolean appended = record.type() == RecordHeader.ENTRY;
            if (appended) {
                truncate(group, record.index() - 1);
            }
            Position position = new Position(
                    segment.start(),
                    found.offset(),
                    record.length(),
                    record.payloadCrc(),
                    record.term(),
                    record.kind());
            newPositions.put(key(group, record.index()), position.encode());
            bounds.put(
                    group,
                    new Bounds(before.first(), appended ? record.index() : Math.max(before.last(), record.index())));
        } else if (record.kind() == RecordHeader.ERASED) {
            truncate(group, 0);
            bounds.remove(group);
        } else {
            // A log that was reset for a snapshot may have had entries that were never committed.
            truncate(group, record.index() > record.term() ? 0 : record.term());
            bounds.put(group, new Bounds(record.index(), record.term()));
        }
    }

    private void truncate(GroupId group, long lastKept) {
        if (lastKept < bounds(group).last()) {
            newPositions.deleteRange(key(group, lastKept + 1), key(group, Long.MAX_VALUE));
        }
    }

    public Set<GroupId> groups() {
        return Set.copyOf(bounds.keySet());
    }

    public Bounds bounds(GroupId group) {
        return bounds.getOrDefault(group, Bounds.EMPTY);
    }

    /** The lowest index from {@code index} on whose record was found; {@link Long#MAX_VALUE} if there is none. */
    public long firstFound(GroupId group, long index) {
        long[] found = {Long.MAX_VALUE};
        positions.scan(key(group, index), key(group, Long.MAX_VALUE), (key, value) -> {
            found[0] = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
            return false;
        });
        return found[0];
    }

    /** Whether an unreadable entry lies behind the last fsync that the log proves, so that a crash may have torn its write. */
    public boolean mayBeTorn(GroupId group, long index) {
        return mayBeUnsynced(group, index) && (index <= 1 || positions.get(key(group, index - 1)) != null);
    }

    private boolean mayBeUnsynced(GroupId group, long index) {
        byte[] next = corrupt ? null : positions.get(key(group, firstFound(group, index)));
        if (next == null) {
            return false;
        }
        Position position = Position.decode(next);
        return position.segment() + position.offset() >= syncedUpTo;
    }

    /** The group's last index before any entry that a crash has torn. Later entries of that write may be intact. */
    public long lastBeforeTornWrite(GroupId group) {
        long last = bounds(group).last();
        for (long index = last; index >= bounds(group).first() && mayBeUnsynced(group, index); index--) {
            Entry entry = read(group, index);
            if ((entry == null || !entry.intact()) && mayBeTorn(group, index)) {
                last = index - 1;
            }
        }
        return last;
    }

    /** Null if the entry's record was not found, or cannot be read. */
    public @Nullable Entry read(GroupId group, long index) {
        byte[] value = positions.get(key(group, index));
        if (value == null) {
            return null;
        }
        Position position = Position.decode(value);
        ByteBuffer payload = ByteBuffer.allocate(position.length());
        try {
            file(position.segment()).read(payload, position.offset() + RecordHeader.BYTES);
        } catch (IOException unreadable) {
            return null;
        }
        boolean intact = Checksums.of(payload.flip()) == position.crc() && !Tombstone.is(payload);
        return new Entry(
                index,
                position.term(),
                KindCode.kind(position.kind()) == LogRecord.Kind.DATA && payload.hasRemaining(),
                intact,
                payload);
    }

    private ReadOnlyFile file(long start) throws IOException {
        if (open == null || openStart != start) {
            close();
            open = new ReadOnlyFile(directory.resolve(Segment.name(start)));
            openStart = start;
        }
        return open;
    }

    private static byte[] key(GroupId group, long index) {
        return ByteBuffer.allocate(20)
                .putLong(group.topicUid())
                .putInt(group.partition())
                .putLong(index)
                .array();
    }

    @Override
    public void close() throws IOException {
        ReadOnlyFile file = open;
        open = null;
        if (file != null) {
            file.close();
        }
    }
}
