package io.raftmq.store.raft.sim;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The safety checker of one group: what any replica has applied, and who led in which term. Keeps the first violation. */
final class Ledger {
    /**
     * A committed entry.
     *
     * @param checksum of its payload
     * @param stateHash of the state that ends with it
     */
    record Entry(long index, long term, long checksum, long stateHash) {
        static final Entry NONE = new Entry(0, 0, 0, 0);

        Entry next(long nextIndex, long nextTerm, long nextChecksum) {
            long hash = ((stateHash * 1_000_003 + nextIndex) * 1_000_003 + nextTerm) * 1_000_003 + nextChecksum;
            return new Entry(nextIndex, nextTerm, nextChecksum, hash);
        }
    }

    private final NavigableMap<Long, Entry> entries = new TreeMap<>(Map.of(0L, Entry.NONE));
    private final Map<Long, Character> leaders = new HashMap<>();
    private long lastTerm;
    private volatile @Nullable AssertionError violation;

    synchronized void leads(char node, long term) {
        Character other = leaders.putIfAbsent(term, node);
        if (other != null && other != node) {
            report(Invariant.ONE_LEADER, other + " and " + node + " both lead in term " + term);
        }
        lastTerm = Math.max(lastTerm, term);
    }

    /** {@code node} begins to serve as the leader, with a state that ends with {@code last}. */
    synchronized void serves(char node, long term, Entry last) {
        leads(node, term);
        holds(node, last);
        Map.Entry<Long, Entry> missing = entries.higherEntry(last.index());
        if (missing != null && missing.getValue().term() < term) {
            report(Invariant.COMMITTED_ENTRY, node + " leads in term " + term + " without " + missing.getValue());
        }
    }

    /** {@code node} uses a state that ends with {@code last}. */
    synchronized void holds(char node, Entry last) {
        Entry known = entries.get(last.index());
        if (!last.equals(known)) {
            report(Invariant.STATE_HASH, node + " uses a state that ends with " + last + ", the others have " + known);
        }
    }

    /** {@code node} applies {@code entry} to a state that ends with {@code previous}. */
    synchronized void applies(char node, Entry previous, Entry entry) {
        holds(node, previous);
        Map.Entry<Long, Entry> known = entries.higherEntry(previous.index());
        if (known == null) {
            entries.put(entry.index(), entry);
        } else if (!known.getValue().equals(entry)) {
            report(Invariant.COMMITTED_ENTRY, node + " applies " + entry + " in place of " + known.getValue());
        }
    }

    /** A majority has lost the entries after {@code index}, which Raft does not survive: they count as never committed. */
    synchronized void forgetAfter(long index) {
        entries.tailMap(index, false).clear();
    }

    synchronized NavigableMap<Long, Entry> from(long index) {
        return new TreeMap<>(entries.tailMap(Math.max(1, index), true));
    }

    synchronized long lastIndex() {
        return entries.lastKey();
    }

    /** The highest term that has had a leader. */
    synchronized long lastTerm() {
        return lastTerm;
    }

    synchronized void report(Invariant invariant, String detail) {
        if (violation == null) {
            violation = invariant.violated(detail);
        }
    }

    void throwIfViolated() {
        AssertionError first = violation;
        if (first != null) {
            throw first;
        }
    }
}
