package io.raftmq.broker.partition.decide;

import io.raftmq.broker.filter.Screen;
import io.raftmq.broker.partition.model.QueueEntry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** What is known of a group's filters when one receive is decided, and what that receive found to be missing. */
public final class Sifting {
    /** So many messages that do not pass are worth an entry of their own. */
    private static final int WORTH_AN_ENTRY = 1_000;

    /** Outstanding messages {@code [from, to)} of a batch, for which a filter's result is not known. */
    public record Unchecked(QueueEntry batch, long from, long to) {}

    private final Screen own;
    private final List<Screen> awaited;
    private final List<Screen> others;
    private final long checkedFrom;
    private final boolean settle;
    private final List<Unchecked> unchecked = new ArrayList<>(0);
    private final BitSet setAside = new BitSet(0);
    private long dismissed;
    private boolean leftDue;
    private boolean tableFull;

    /**
     * The screens are those of a {@link io.raftmq.broker.filter.Selection}.
     *
     * @param checkedFrom outstanding messages from this offset on are known to pass the receiver's filter
     * @param settle whether the cursor is to go over what does not pass even if nothing is leased with it and it is little
     */
    public Sifting(Screen own, List<Screen> awaited, List<Screen> retired, long checkedFrom, boolean settle) {
        this.own = own;
        this.awaited = awaited;
        this.others = new ArrayList<>(awaited);
        this.others.addAll(retired);
        this.checkedFrom = checkedFrom;
        this.settle = settle;
    }

    /** For a group that has only ever had this filter. */
    public Sifting(Screen screen, boolean settle) {
        this(screen, List.of(), List.of(), 0, settle);
    }

    /** When the group has not begun. */
    public static Sifting nothingKnown() {
        return new Sifting(new Screen(0), List.of(), List.of(), Long.MAX_VALUE, false);
    }

    /** That of the receiver's filter. */
    public Screen screen() {
        return own;
    }

    public List<Unchecked> unchecked() {
        return unchecked;
    }

    /** How many messages in {@code [from, to)} the cursor did not drop. */
    public long countWanted(long from, long to) {
        return own.countPassing(from, to)
                + (long) setAside.get(index(from), index(to)).cardinality();
    }

    /** How many outstanding messages were dropped because nobody wants them any more. */
    public long dismissed() {
        return dismissed;
    }

    /** Whether messages that are due were left in the table. */
    public boolean hasLeftDue() {
        return leftDue;
    }

    /** Whether the receive was refused because the table is full, while messages for other members were due. */
    public boolean isBlockedByOthers() {
        return tableFull && leftDue && unchecked.isEmpty();
    }

    void noteTableFull() {
        tableFull = true;
    }

    void leaveDue() {
        leftDue = true;
    }

    void dismiss() {
        dismissed++;
    }

    long checkedFrom() {
        return checkedFrom;
    }

    boolean hasOthers() {
        return !others.isEmpty();
    }

    List<Screen> others(boolean withRetired) {
        return withRetired ? others : awaited;
    }

    /** Whether the cursor is to go over so many messages that do not pass, and over nothing else; 0 = there is more to do. */
    boolean isWorthAnEntry(long messages) {
        return messages == 0 || settle || messages >= WORTH_AN_ENTRY;
    }

    boolean knows(long offset) {
        boolean known = offset >= own.first() && offset < own.end();
        for (int i = 0; known && i < others.size(); i++) {
            known = offset < others.get(i).end();
        }
        return known;
    }

    /** Whether any filter matches a known message. */
    boolean isWanted(long offset) {
        return own.passes(offset) || isWantedByOthers(offset, true);
    }

    boolean isWantedByOthers(long offset, boolean withRetired) {
        List<Screen> screens = others(withRetired);
        for (int i = 0; i < screens.size(); i++) {
            if (screens.get(i).passes(offset)) {
                return true;
            }
        }
        return false;
    }

    /** Keeps the results for a known message that enters the table, so that it need not be read again. */
    void remember(long offset) {
        own.outstanding().put(offset, own.passes(offset));
        others.forEach(other -> other.outstanding().put(offset, other.passes(offset)));
        setAside.set(index(offset), !own.passes(offset));
    }

    private int index(long offset) {
        return Math.toIntExact(offset - own.first());
    }
}
