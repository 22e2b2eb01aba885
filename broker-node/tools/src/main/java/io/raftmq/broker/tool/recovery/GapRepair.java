package io.raftmq.broker.tool.recovery;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.proto.RecoveryCopy;
import io.raftmq.client.wire.proto.RecoveryEntries;
import io.raftmq.client.wire.proto.RecoveryEntry;
import io.raftmq.client.wire.proto.RecoveryGap;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.store.GroupId;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.LogGap;
import io.raftmq.store.raft.LogGaps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Repairs the survivors' logs from each other, as running nodes would, so that a plan gives up only what none of them has. */
final class GapRepair {
    /** A position in this list is the code on the wire. */
    private static final List<LogRecord.Kind> KINDS =
            List.of(LogRecord.Kind.DATA, LogRecord.Kind.CONFIGURATION, LogRecord.Kind.NO_OP);

    private static final int ENTRIES_AT_ONCE = 1_000;

    private GapRepair() {}

    /** Copies what {@code donor} has for the gaps in the survey of {@code target}; returns the number of entries. */
    static long copy(Survivor donor, Survivor target, RecoverySurvey survey) {
        long copied = 0;
        for (RecoveryCopy copy : survey.getCopiesList()) {
            if (copy.getMissingEntries() == 0) { // a preview must leave an incomplete copy to its leader
                for (RecoveryGap gap : copy.getGapsList()) {
                    copied += copy(donor, target, gap);
                }
            }
        }
        return copied;
    }

    /** The same from the tier's store, with the chunks that the donor's usable replicas know of. It may be the target itself. */
    static long copyArchived(Survivor donor, RecoverySurvey ofDonor, Survivor target, RecoverySurvey survey) {
        Set<GroupId> usable = ofDonor.getCopiesList().stream()
                .filter(Copies::isUsable)
                .map(copy -> new GroupId(copy.getTopicUid(), copy.getPartition()))
                .filter(id -> !id.equals(GroupId.METADATA))
                .collect(Collectors.toSet());
        long copied = 0;
        for (RecoveryCopy copy : survey.getCopiesList()) {
            if (copy.getMissingEntries() == 0
                    && usable.contains(new GroupId(copy.getTopicUid(), copy.getPartition()))) {
                copied += copyArchived(donor, target, copy);
            }
        }
        return copied;
    }

    static long copyArchived(Survivor donor, Survivor target, RecoveryCopy copy) {
        long copied = 0;
        for (RecoveryGap gap : copy.getGapsList()) {
            copied += copy(donor, target, gap.toBuilder().setFromArchive(true).build());
        }
        return copied;
    }

    /**
     * Replaces the target's entries after {@code common} by the donor's, with tombstones for those that the donor cannot read.
     * Returns the number of entries copied.
     */
    static long copyTail(Survivor donor, RecoveryCopy log, Survivor target, long common) {
        GroupId id = new GroupId(log.getTopicUid(), log.getPartition());
        target.fill(entriesFrom(id, common + 1).setTruncate(true).build());
        long copied = 0;
        for (long first = common + 1; first <= log.getLastIndex(); ) {
            long term = Copies.termAt(log, first);
            long last = endOfRun(log, first);
            if (Copies.isLost(log, first)) {
                RecoveryEntry tombstone = RecoveryEntry.newBuilder()
                        .setPayload(ByteString.copyFrom(Tombstone.payload()))
                        .build();
                target.fill(entriesFrom(id, first)
                        .setTerm(term)
                        .addAllEntries(Collections.nCopies((int) (last - first + 1), tombstone))
                        .build());
            } else {
                copied += copy(donor, target, describe(id, new LogGap(first, last, term, term, last)));
            }
            first = last + 1;
        }
        return copied;
    }

    /** The last of the following entries that have the same term, and are all readable or all lost. */
    private static long endOfRun(RecoveryCopy log, long first) {
        long last = first;
        while (last < Math.min(log.getLastIndex(), first + ENTRIES_AT_ONCE - 1)
                && Copies.termAt(log, last + 1) == Copies.termAt(log, first)
                && Copies.isLost(log, last + 1) == Copies.isLost(log, first)) {
            last++;
        }
        return last;
    }

    private static RecoveryEntries.Builder entriesFrom(GroupId id, long first) {
        return RecoveryEntries.newBuilder()
                .setTopicUid(id.topicUid())
                .setPartition(id.partition())
                .setFirstIndex(first);
    }

    private static long copy(Survivor donor, Survivor target, RecoveryGap gap) {
        long copied = 0;
        RecoveryEntries found = donor.read(gap);
        while (found.getEntriesCount() > 0) {
            target.fill(found);
            copied += found.getEntriesCount();
            found = donor.read(gap.toBuilder()
                    .setFirstIndex(found.getFirstIndex() + found.getEntriesCount())
                    .build());
        }
        return copied;
    }

    static RecoveryGap describe(GroupId id, LogGap gap) {
        return RecoveryGap.newBuilder()
                .setTopicUid(id.topicUid())
                .setPartition(id.partition())
                .setFirstIndex(gap.first())
                .setLastIndex(gap.last())
                .setMinTerm(gap.minTerm())
                .setMaxTerm(gap.maxTerm())
                .setAnchor(gap.anchor())
                .build();
    }

    static RecoveryEntries read(BiFunction<GroupId, LogGap, List<LogRecord>> from, RecoveryGap gap) {
        List<LogRecord> records = from.apply(
                new GroupId(gap.getTopicUid(), gap.getPartition()),
                new LogGap(
                        gap.getFirstIndex(), gap.getLastIndex(), gap.getMinTerm(), gap.getMaxTerm(), gap.getAnchor()));
        RecoveryEntries.Builder entries =
                RecoveryEntries.newBuilder().setTopicUid(gap.getTopicUid()).setPartition(gap.getPartition());
        if (!records.isEmpty()) {
            entries.setFirstIndex(records.get(0).index()).setTerm(records.get(0).term());
        }
        records.forEach(record -> entries.addEntriesBuilder()
                .setKind(KINDS.indexOf(record.kind()))
                .setPayload(ByteString.copyFrom(record.payload())));
        return entries.build();
    }

    static void fill(LogGaps into, RecoveryEntries entries) {
        GroupId id = new GroupId(entries.getTopicUid(), entries.getPartition());
        if (entries.getTruncate()) {
            into.truncateSuffix(id, entries.getFirstIndex() - 1);
        }
        List<LogRecord> records = new ArrayList<>();
        for (RecoveryEntry entry : entries.getEntriesList()) {
            long index = entries.getFirstIndex() + records.size();
            if (index < 1 || entry.getKind() < 0 || entry.getKind() >= KINDS.size() || into.isReadable(id, index)) {
                throw new RecoveryException(
                        "entry " + index + " of " + id + " does not fill a gap: repeat the command");
            }
            records.add(new LogRecord(
                    KINDS.get(entry.getKind()),
                    index,
                    entries.getTerm(),
                    entry.getPayload().asReadOnlyByteBuffer()));
        }
        if (!records.isEmpty()) {
            into.fill(id, records);
        }
    }
}
