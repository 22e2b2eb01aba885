package io.raftmq.store.commitlog;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.index.EntryPlace;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.Checksums;
import io.raftmq.store.commitlog.segment.DamageReasons;
import io.raftmq.store.commitlog.segment.KindCode;
import io.raftmq.store.commitlog.segment.RecordHeader;
import io.raftmq.store.commitlog.segment.SalvagedSegment;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentHeader;
import io.raftmq.store.commitlog.segment.Sidecar;
import io.raftmq.store.commitlog.write.ExclusiveTask;
import io.raftmq.store.commitlog.write.MarkerRequest;
import io.raftmq.store.commitlog.write.Submitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes a damaged log usable again while no group runs. Entries may be gone without a trace, so this is safe only for replicas that
 * never vote in their old terms again. Not thread-safe.
 */
public final class LogSalvage {
    private static final int CRC32C_POLYNOMIAL = 0x82F63B78;

    /** Up to this size, random damage looks like one flipped bit in at most one of 2^15 cases. */
    private static final int MAX_CORRECTED_BYTES = 16 << 10;

    private final CommitLog log;
    private final LogAssembly parts;
    private final Submitter writer;
    private boolean accepted;
    private boolean hadPermanentDamage;

    LogSalvage(CommitLog log, LogAssembly parts, Submitter writer) {
        this.log = log;
        this.parts = parts;
        this.writer = writer;
    }

    /** Before the log is opened: rewrites each segment header of which both copies are corrupt, if its salt can be found. */
    public static void restoreHeaders(Path directory) {
        try {
            for (long start : segmentsIn(directory)) {
                SegmentHeader header = SalvagedSegment.readHeader(directory, start);
                try (FileChannel file = FileChannel.open(
                        directory.resolve(Segment.name(start)), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    ByteBuffer stored = ByteBuffer.allocate(SegmentHeader.BYTES);
                    file.read(stored, 0);
                    if (header != null && SegmentHeader.decode(stored.flip()) == null) {
                        file.write(header.encode(), 0);
                        file.force(false);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the segments in " + directory + " cannot be checked: " + e, e);
        }
    }

    private static List<Long> segmentsIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("00\\d{18}\\.log"))
                    .map(name -> Long.parseLong(name.substring(0, name.indexOf('.'))))
                    .toList();
        }
    }

    /** Reads every live entry, segment by segment. */
    public void readAll(BiConsumer<GroupId, LogRecord> intact, Consumer<CorruptEntry> corrupt) {
        for (Segment segment : parts.files().all()) {
            for (GroupIndex index : parts.groups().all()) {
                log.repair().readAll(index, segment, record -> intact.accept(index.group(), record), corrupt);
            }
        }
    }

    /** Whether the group may have had entries of which the log has no trace. */
    public boolean mayHaveLostEntries(GroupId group) {
        return DamageReasons.isPermanent(parts.groups().of(group).damage());
    }

    /** A small corrupt entry as it was written, if its checksum shows that one bit of its payload has flipped. */
    public Optional<LogRecord> withBitCorrected(CorruptEntry entry) {
        GroupIndex index = parts.groups().of(entry.group());
        RecordHeader header = parts.reader().header(index, entry.index());
        LogRecord.Kind kind = header == null ? null : KindCode.kind(header.kind());
        ByteBuffer payload = parts.reader().unverified(index, entry.index());
        if (header == null || kind == null || payload == null || payload.limit() > MAX_CORRECTED_BYTES) {
            return Optional.empty();
        }
        // A CRC is linear: what a flipped bit does to it depends only on the bit's distance from the end.
        int difference = Checksums.of(payload) ^ header.payloadCrc();
        int effect = 1;
        for (int bit = payload.limit() * Byte.SIZE - 1; bit >= 0; bit--) {
            effect = (effect >>> 1) ^ ((effect & 1) * CRC32C_POLYNOMIAL);
            if (effect == difference) {
                payload.put(bit / Byte.SIZE, (byte) (payload.get(bit / Byte.SIZE) ^ (1 << (bit % Byte.SIZE))));
                return Optional.of(new LogRecord(kind, entry.index(), entry.term(), payload));
            }
        }
        return Optional.empty();
    }

    /** Durably stores consecutive entries of one term in place of corrupt or missing ones, also beyond the log's end. */
    public void put(GroupId group, List<LogRecord> records) {
        GroupIndex index = log.view(group).index();
        long last = records.get(records.size() - 1).index();
        if (last > index.last()) {
            if (!accepted) { // otherwise a start could no longer tell that the log lost its end
                index.damage("its last entries were lost");
            }
            writer.run(MarkerRequest.bounds(index, index.first(), last, true));
        }
        writer.run(new ExclusiveTask("rewriting lost entries", () -> {
            for (LogRecord record : records) {
                EntryPlace place = index.find(record.index());
                if (place != null) {
                    log.repair().close(place.segment());
                }
            }
            parts.relocation().put(index, records, parts.writer().settledPosition());
        }));
    }

    /** Durably removes the entries above {@code lastKept}, also from a damaged log. */
    public void truncateSuffix(GroupId group, long lastKept) {
        GroupIndex index = log.view(group).index();
        if (lastKept < index.last()) {
            writer.run(MarkerRequest.bounds(index, index.first(), lastKept, true));
        }
    }

    /** Lets all groups be written to again. It lasts beyond this process once {@link #retireDamagedSegments} has returned. */
    public void acceptDamage() {
        hadPermanentDamage |= parts.groups().hasPermanentDamage();
        accepted = true;
        parts.groups().forgetDamage();
    }

    /** The room that {@link #retireDamagedSegments} needs. Each segment is deleted before the next is copied. */
    public long bytesToRetire() {
        return !hadPermanentDamage && !parts.groups().hasPermanentDamage()
                ? 0
                : 2
                        * parts.files().all().stream()
                                .filter(segment -> isDamaged(segment) || !segment.isSettled())
                                .mapToLong(Segment::liveBytes)
                                .max()
                                .orElse(0);
    }

    /**
     * Empties and deletes the segments in which a start would find the accepted damage again. Corrupt entries that are still in
     * them become tombstones. A segment without a readable header is renamed.
     *
     * @throws LogFullException if there is no room for their entries
     */
    public void retireDamagedSegments() {
        if (!hadPermanentDamage) {
            return;
        }
        List<Segment> all = List.copyOf(parts.files().all());
        writer.run(new ExclusiveTask("closing the open segment", () -> {
            for (Segment segment : all) {
                parts.writer().close(segment);
            }
        }));
        log.reclaim(0); // waits until it is sealed, and so known to be damaged or not
        for (Segment segment : all) {
            if (isDamaged(segment)) {
                retire(segment);
            }
        }
        try {
            renameUnreadableSegments();
            parts.disk().syncDirectory();
        } catch (IOException e) {
            throw new UncheckedIOException("a corrupt segment cannot be renamed: " + e, e);
        }
        hadPermanentDamage = false;
    }

    private void retire(Segment segment) {
        for (GroupIndex index : parts.groups().all()) {
            log.repair()
                    .readAll(
                            index,
                            segment,
                            record -> {},
                            entry -> put(entry.group(), List.of(LogRecord.tombstone(entry.index(), entry.term()))));
        }
        log.repair().evacuate(segment);
        log.reclaim(Double.MIN_VALUE);
        if (parts.files().at(segment.start()) != null) {
            throw new LogFullException("replacing the corrupt segment " + Segment.name(segment.start()) + " needs "
                    + 2 * segment.liveBytes() + " bytes, and " + parts.writer().left()
                    + " are left: free some space and repeat the command");
        }
    }

    private void renameUnreadableSegments() throws IOException {
        for (String name : parts.unreadableSegments()) {
            parts.disk().rename(name, name + ".corrupt");
        }
    }

    private static boolean isDamaged(Segment segment) {
        Sidecar sidecar = segment.sidecar();
        return segment.tellsOfDamage()
                || segment.hadCorruptEntries()
                || (sidecar != null && sidecar.end() > segment.end());
    }
}
