package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.layout.LiteLayout;
import io.raftmq.broker.partition.format.layout.LiteLayout.CursorTotals;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.LaneCursors;
import java.util.function.LongBinaryOperator;

/** The cursors of lite groups. Only a lane with retained messages has one. The totals are exact only in the applied state. */
public final class LiteCursors implements LaneCursors {
    private final StateOverlay rows;

    LiteCursors(StateOverlay rows) {
        this.rows = rows;
    }

    @Override
    public long of(ConsumerGroup group, long lane) {
        return LiteLayout.number(rows.get(key(group, lane)), group.cursor());
    }

    @Override
    public void discard(ConsumerGroup group) {
        rows.abandon(key(group, 0), end(group));
        rows.delete(totalsKey(group));
    }

    public long count(ConsumerGroup group) {
        return totals(group).cursors();
    }

    CursorTotals totals(ConsumerGroup group) {
        return CursorTotals.decode(rows.get(totalsKey(group)));
    }

    /** Returns whether the cursor is new. */
    boolean put(ConsumerGroup group, long lane, long offset) {
        byte[] key = key(group, lane);
        boolean added = rows.get(key) == null;
        rows.put(key, LiteLayout.number(offset));
        return added;
    }

    /** Returns whether there was one. */
    boolean remove(ConsumerGroup group, long lane) {
        byte[] key = key(group, lane);
        boolean present = rows.get(key) != null;
        if (present) {
            rows.delete(key);
        }
        return present;
    }

    void addToTotals(ConsumerGroup group, long cursors, long ahead) {
        CursorTotals before = totals(group);
        rows.put(totalsKey(group), new CursorTotals(before.cursors() + cursors, before.ahead() + ahead).encode());
    }

    /** Adds up a function of each lane and its cursor. */
    long sum(ConsumerGroup group, LongBinaryOperator term) {
        long[] sum = {0};
        rows.scan(key(group, 0), end(group), (key, value) -> {
            sum[0] += term.applyAsLong(LiteLayout.laneOf(key), LiteLayout.number(value, 0));
            return true;
        });
        return sum[0];
    }

    private static byte[] key(ConsumerGroup group, long lane) {
        return LiteLayout.cursorKey(group.number(), group.liteGeneration(), lane);
    }

    private static byte[] end(ConsumerGroup group) {
        return LiteLayout.cursorKey(group.number(), group.liteGeneration() + 1, 0);
    }

    private static byte[] totalsKey(ConsumerGroup group) {
        return LiteLayout.cursorTotalsKey(group.number(), group.liteGeneration());
    }
}
