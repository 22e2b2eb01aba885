package io.raftmq.broker.partition.model.ledger;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What became of the offsets that one group has finished with in a partition. Its total changes only by the numbers that it is
 * told, so comparing it with the group's position reveals a message that left without being counted.
 */
public final class Ledger {
    /** Tallies per disposition. Replay depends on both limits, so changing one needs a feature level. */
    public static final int TALLIES = 16;

    private static final int MARKS = 64;

    private final Map<Disposition, Tallies> settled = new EnumMap<>(Disposition.class);
    /** Offsets whose disposition is known before a committed offset passes them. */
    private final Map<Disposition, Tallies> marked = new EnumMap<>(Disposition.class);

    private long unplaced;
    private StaleLetters staleLetters = new StaleLetters(0, Long.MAX_VALUE);
    private long deletedForSpaceMs;

    /** The dead letters whose messages may have been delivered again since, after a reset. */
    public record StaleLetters(long belowNumber, long fromOffset) {}

    /**
     * A ledger's stored form.
     *
     * @param unplaced finished offsets that no tally counts, because it is not known which of several lost a reopened one
     */
    public record Stored(
            List<Tally> settled,
            List<Tally> marked,
            long unplaced,
            StaleLetters staleLetters,
            long deletedForSpaceMs) {}

    public static Ledger of(Stored stored) {
        Ledger ledger = new Ledger();
        stored.settled().forEach(tally -> ledger.settled(tally.disposition()).restore(tally));
        stored.marked().forEach(tally -> ledger.marked(tally.disposition()).restore(tally));
        ledger.unplaced = stored.unplaced();
        ledger.staleLetters = stored.staleLetters();
        ledger.deletedForSpaceMs = stored.deletedForSpaceMs();
        return ledger;
    }

    public Stored stored() {
        return new Stored(all(settled), all(marked), unplaced, staleLetters, deletedForSpaceMs);
    }

    public long count(Disposition disposition) {
        Tallies tallies = settled.get(disposition);
        return (tallies == null ? 0 : tallies.count()) + (disposition == Disposition.UNKNOWN ? unplaced : 0);
    }

    /** Group time of the last deletion for space that took messages from the group, or 0. */
    public long deletedForSpaceMs() {
        return deletedForSpaceMs;
    }

    public void deletedForSpaceAt(long timeMs) {
        deletedForSpaceMs = timeMs;
    }

    /** Counts offsets that were unfinished until now. */
    public void settle(Tally tally) {
        Tallies tallies = settled(tally.disposition());
        tallies.add(tally);
        if (tally.disposition() == Disposition.BEFORE_START && tally.count() > 0) {
            // A group that starts after retained messages would not have read the deleted ones either.
            for (Disposition deleted : List.of(Disposition.DELETED_BY_RETENTION, Disposition.DELETED_FOR_SPACE)) {
                settled(deleted)
                        .takeBelow(Long.MAX_VALUE)
                        .forEach(gone -> tallies.add(
                                new Tally(Disposition.BEFORE_START, gone.first(), gone.end(), gone.count())));
            }
        }
    }

    /** Notes a disposition for the next {@link #pass} or {@link #redeliver}. A repeated mark is ignored. */
    public void mark(Tally tally) {
        if (marked(tally.disposition()).at(tally.first()) == null) {
            marked(tally.disposition()).add(tally);
        }
    }

    public void unmark(Disposition disposition, long offset) {
        Tally mark = marked(disposition).at(offset);
        if (mark != null) {
            marked(disposition).remove(mark, offset);
        }
    }

    /** What a finished offset may be counted as. */
    public List<Disposition> dispositionsAt(long offset) {
        List<Tally> candidates = at(settled, offset);
        boolean exact = candidates.stream().anyMatch(Tally::isDense);
        List<Disposition> found = new ArrayList<>();
        candidates.stream().filter(tally -> !exact || tally.isDense()).forEach(tally -> found.add(tally.disposition()));
        if (!exact && unplaced > 0) {
            found.add(Disposition.UNKNOWN);
        }
        return found;
    }

    public void clearMarks() {
        marked.clear();
    }

    /** Settles all offsets in [from, to): as they were marked, or else with the given disposition. */
    public void pass(long from, long to, Disposition unmarked) {
        List<Tally> marks = new ArrayList<>();
        marked.values().forEach(tallies -> marks.addAll(tallies.takeBelow(to)));
        marks.sort(Comparator.comparingLong(Tally::first));
        boolean disjoint = true;
        long end = from;
        for (Tally mark : marks) {
            disjoint &= mark.first() >= end;
            end = mark.end();
        }
        if (disjoint) {
            long next = from;
            for (Tally mark : marks) {
                settle(Tally.all(unmarked, next, mark.first()));
                settle(mark);
                settle(new Tally(unmarked, mark.first(), mark.end(), mark.end() - mark.first() - mark.count()));
                next = mark.end();
            }
            settle(Tally.all(unmarked, next, to));
            return;
        }
        long left = to - from;
        marks.sort(Comparator.comparing(Tally::disposition));
        for (Tally mark : marks) {
            long count = Math.min(left, mark.count());
            settle(new Tally(mark.disposition(), from, to, count));
            left -= count;
        }
        settle(new Tally(unmarked, from, to, left));
    }

    /**
     * Makes every offset from {@code offset} on unfinished again.
     *
     * @param reopened how many of them were finished, by the group's position
     * @param nextLetter the number of the group's next dead letter
     */
    public void rewind(long offset, long reopened, long nextLetter) {
        long certain = all(settled).stream()
                .mapToLong(tally -> certainFrom(tally, offset))
                .sum();
        long doubtful = Math.max(0, reopened - certain);
        long dropped = 0;
        for (Tallies tallies : settled.values()) {
            Tally spanning = tallies.at(offset);
            dropped += tallies.dropFrom(offset, spanning == null ? 0 : certainFrom(spanning, offset) + doubtful);
        }
        unplaced = Math.max(0, unplaced + dropped - reopened);
        if (reopened > 0) {
            distrustLetters(offset, nextLetter);
        }
    }

    /**
     * Makes some of the finished offsets in [from, to) unfinished again.
     *
     * @param reopened counts them in a part of that range
     */
    public void reopenSome(long from, long to, LongBinaryOperator reopened, long nextLetter) {
        LongBinaryOperator within = (first, end) -> Math.max(from, first) < Math.min(to, end)
                ? reopened.applyAsLong(Math.max(from, first), Math.min(to, end))
                : 0;
        long total = within.applyAsLong(from, to);
        if (total == 0) {
            return;
        }
        List<Tally> tallies = all(settled);
        long dropped = 0;
        for (Tally tally : tallies) {
            long doubtful = within.applyAsLong(tally.first(), tally.end());
            for (Tally other : tallies) {
                if (other.isDense() && other.disposition() != tally.disposition()) {
                    doubtful -= within.applyAsLong(
                            Math.max(tally.first(), other.first()), Math.min(tally.end(), other.end()));
                }
            }
            dropped += settled(tally.disposition()).reduce(tally, doubtful);
        }
        unplaced = Math.max(0, unplaced + dropped - total);
        distrustLetters(from, nextLetter);
    }

    private static long certainFrom(Tally tally, long offset) {
        return tally.end() <= offset ? 0 : Math.max(0, tally.count() - Math.max(0, offset - tally.first()));
    }

    /** The existing dead letters from this offset on no longer prove that their messages are counted as dead-lettered. */
    public void distrustLetters(long offset, long nextLetter) {
        staleLetters = new StaleLetters(nextLetter, Math.min(offset, staleLetters.fromOffset()));
    }

    /** False if no reset has ever made this offset unfinished again. */
    public boolean mayHaveRewound(long offset) {
        return offset >= staleLetters.fromOffset();
    }

    /** Makes a finished message unfinished again, because its dead letter with that number was resent. */
    public void resend(long offset, long letter, long nextLetter) {
        boolean stale = letter < staleLetters.belowNumber() && offset >= staleLetters.fromOffset();
        if (stale) {
            distrustLetters(offset, nextLetter); // the message may have a newer letter too
        }
        reopen(offset, stale ? null : Disposition.DEAD_LETTERED);
    }

    /** Makes a finished message unfinished again. A mark tells what it was counted as. */
    public void redeliver(long offset) {
        reopen(
                offset,
                at(marked, offset).stream().map(Tally::disposition).findFirst().orElse(null));
    }

    /**
     * The mark for the original of a classic copy that was committed once, and may have been acknowledged since. No other mark has this
     * disposition, so entries from below feature level 6 replay as they do on older replicas.
     */
    public static Tally sentBackInDoubt(long offset) {
        return Tally.all(Disposition.COMMITTED, offset, offset + 1);
    }

    /** Makes the original of a classic copy unfinished again. It was counted as committed, unless it has the mark {@link #sentBackInDoubt}. */
    public void reopenSentBack(long offset) {
        Disposition doubt = sentBackInDoubt(offset).disposition();
        boolean inDoubt = marked(doubt).at(offset) != null;
        unmark(doubt, offset);
        reopen(offset, inDoubt ? null : Disposition.COMMITTED);
    }

    /** Makes a finished message unfinished again; {@code known} is what it was counted as. */
    public void reopen(long offset, @Nullable Disposition known) {
        List<Tally> candidates = at(settled, offset);
        if (candidates.stream().anyMatch(Tally::isDense)) {
            candidates.removeIf(tally -> !tally.isDense());
        } else if (known != null && (unplaced > 0 || settled(known).at(offset) != null)) {
            candidates.removeIf(tally -> tally.disposition() != known && tally.disposition() != Disposition.UNKNOWN);
        }
        candidates.forEach(tally -> settled(tally.disposition()).remove(tally, offset));
        unplaced = Math.max(0, unplaced + candidates.size() - 1);
    }

    private Tallies settled(Disposition disposition) {
        return settled.computeIfAbsent(disposition, absent -> new Tallies(TALLIES));
    }

    private Tallies marked(Disposition disposition) {
        return marked.computeIfAbsent(disposition, absent -> new Tallies(MARKS));
    }

    private static List<Tally> at(Map<Disposition, Tallies> byDisposition, long offset) {
        List<Tally> found = all(byDisposition);
        found.removeIf(tally -> offset < tally.first() || offset >= tally.end());
        return found;
    }

    private static List<Tally> all(Map<Disposition, Tallies> byDisposition) {
        List<Tally> all = new ArrayList<>();
        byDisposition.values().forEach(tallies -> all.addAll(tallies.list()));
        return all;
    }
}
