package io.raftmq.broker.partition.model.ledger;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded summary of a set of offsets with one disposition, as disjoint tallies in order. At the limit two neighbors are merged,
 * which keeps the count and loses which offsets of their range are meant.
 */
public final class Tallies {
    private final List<Tally> tallies = new ArrayList<>();
    private final int limit;

    public Tallies(int limit) {
        this.limit = limit;
    }

    public List<Tally> list() {
        return Collections.unmodifiableList(tallies);
    }

    long count() {
        return tallies.stream().mapToLong(Tally::count).sum();
    }

    /** Adds offsets that are not in the set yet. */
    public void add(Tally tally) {
        if (tally.count() <= 0) {
            return;
        }
        int at = tallies.size();
        while (at > 0 && tallies.get(at - 1).first() > tally.first()) {
            at--;
        }
        tallies.add(at, tally);
        while (joinsNext(at) || joinsNext(at - 1)) {
            at = joinsNext(at) ? at : at - 1;
            mergeWithNext(at);
        }
        if (tallies.size() > limit) {
            mergeWithNext(narrowestPair());
        }
    }

    /** Appends a stored tally as it is. */
    void restore(Tally tally) {
        tallies.add(tally);
    }

    /** The tally whose range contains the offset, or null. */
    @Nullable
    Tally at(long offset) {
        return tallies.stream()
                .filter(tally -> tally.first() <= offset && offset < tally.end())
                .findFirst()
                .orElse(null);
    }

    /** Removes one offset from the tally whose range contains it. */
    void remove(Tally tally, long offset) {
        tallies.remove(tally);
        if (tally.isDense()) {
            add(Tally.all(tally.disposition(), tally.first(), offset));
            add(Tally.all(tally.disposition(), offset + 1, tally.end()));
        } else {
            add(tally.withCount(tally.count() - 1));
        }
    }

    /** Lowers a tally's count by up to so much, and returns by how much. */
    long reduce(Tally tally, long by) {
        if (by >= tally.count()) {
            tallies.remove(tally);
            return tally.count();
        }
        tallies.set(tallies.indexOf(tally), tally.withCount(tally.count() - by));
        return by;
    }

    /** Removes and returns what is certain to lie below the offset. */
    public List<Tally> takeBelow(long offset) {
        return take(tallies.subList(0, split(offset, Long.MAX_VALUE)));
    }

    /** Removes what may lie at or above the offset, and returns its count. */
    public long dropFrom(long offset) {
        return dropFrom(offset, Long.MAX_VALUE);
    }

    /** As {@link #dropFrom(long)}, knowing that a tally that spans the offset has no more than {@code most} from there on. */
    long dropFrom(long offset, long most) {
        int from = split(offset, most);
        long dropped = 0;
        while (tallies.size() > from) {
            dropped += tallies.remove(tallies.size() - 1).count();
        }
        return dropped;
    }

    /** Returns the index of the first tally at or above the offset. In doubt an offset goes to the upper part. */
    private int split(long offset, long most) {
        int at = tallies.size();
        while (at > 0 && tallies.get(at - 1).first() >= offset) {
            at--;
        }
        if (at == 0 || tallies.get(at - 1).end() <= offset) {
            return at;
        }
        Tally whole = tallies.remove(--at);
        long above = Math.min(most, Math.min(whole.count(), whole.end() - offset));
        if (above < whole.count()) {
            tallies.add(at++, new Tally(whole.disposition(), whole.first(), offset, whole.count() - above));
        }
        tallies.add(at, new Tally(whole.disposition(), offset, whole.end(), above));
        return at;
    }

    private static List<Tally> take(List<Tally> part) {
        List<Tally> taken = List.copyOf(part);
        part.clear();
        return taken;
    }

    private boolean joinsNext(int at) {
        if (at < 0 || at + 1 >= tallies.size()) {
            return false;
        }
        Tally left = tallies.get(at);
        Tally right = tallies.get(at + 1);
        return left.end() > right.first() || (left.end() == right.first() && left.isDense() && right.isDense());
    }

    private void mergeWithNext(int at) {
        Tally next = tallies.remove(at + 1);
        tallies.set(at, tallies.get(at).plus(next));
    }

    private int narrowestPair() {
        int best = 0;
        long narrowest = Long.MAX_VALUE;
        for (int at = 0; at + 1 < tallies.size(); at++) {
            long width = tallies.get(at + 1).end() - tallies.get(at).first();
            if (width < narrowest) {
                narrowest = width;
                best = at;
            }
        }
        return best;
    }
}
