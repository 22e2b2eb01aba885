package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.LiteRecord.SubscribeLite;
import io.raftmq.broker.partition.format.layout.LiteLayout;
import io.raftmq.broker.partition.format.layout.LiteLayout.MemberTotals;
import io.raftmq.broker.partition.model.lite.LiteSubscribers;
import io.raftmq.broker.partition.model.lite.LiteSubscription;
import io.raftmq.client.wire.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The subscriptions of lite groups, by lane and by member. */
public final class LiteSubscriptions {
    private final StateOverlay rows;

    LiteSubscriptions(StateOverlay rows) {
        this.rows = rows;
    }

    public LiteSubscribers ofLane(int group, long lane) {
        byte[] value = rows.get(LiteLayout.subscribersKey(group, lane));
        return value == null ? LiteSubscribers.NONE : LiteLayout.subscribers(value);
    }

    public List<String> subscribers(int group, long lane) {
        return ofLane(group, lane).members();
    }

    public @Nullable LiteSubscription find(int group, String member, long lane) {
        byte[] value = rows.get(LiteLayout.subscriptionKey(group, member, lane));
        return value == null ? null : LiteLayout.subscription(value);
    }

    /** Evicted ones included. */
    public List<LiteSubscription> of(int group, String member) {
        List<LiteSubscription> found = new ArrayList<>();
        rows.scan(
                LiteLayout.subscriptionKey(group, member, 0),
                LiteLayout.after(LiteLayout.subscriptionKey(group, member, -1)),
                (key, value) -> found.add(LiteLayout.subscription(value)));
        return found;
    }

    /** Evicted ones included. */
    public long count(int group) {
        return LiteLayout.number(rows.get(LiteLayout.subscriptionCountKey(group)), 0);
    }

    /** Without evicted ones. */
    public long countActive(int group, String member) {
        return MemberTotals.decode(rows.get(LiteLayout.memberKey(group, member)))
                .active();
    }

    public boolean hasMember(int group, String member) {
        return rows.get(LiteLayout.memberKey(group, member)) != null;
    }

    /** A page of the members that have subscriptions. The first page is after "". */
    public List<String> members(int group, String after, int max) {
        List<String> found = new ArrayList<>();
        rows.scan(
                LiteLayout.after(LiteLayout.memberKey(group, after)),
                LiteLayout.memberKey(group + 1, ""),
                (key, value) -> found.add(LiteLayout.memberOf(key)) && found.size() < max);
        return found;
    }

    /** A page of the lanes that have subscribers. The first page is after 0. */
    List<Long> lanes(int group, long after, int max) {
        List<Long> found = new ArrayList<>();
        rows.scan(
                LiteLayout.after(LiteLayout.subscribersKey(group, after)),
                LiteLayout.subscribersKey(group + 1, 0),
                (key, value) -> found.add(LiteLayout.laneOf(key)) && found.size() < max);
        return found;
    }

    void apply(SubscribeLite record, long timeMs) {
        int group = record.group();
        long lane = KeyHash.of(record.name());
        LiteSubscribers before = ofLane(group, lane);
        List<String> members = new ArrayList<>(before.members());
        members.remove(record.member());
        if (record.change() == LiteRecord.Change.TAKE_OVER) {
            for (String other : members) {
                LiteSubscription lost = Objects.requireNonNull(find(group, other, lane));
                set(group, other, lane, new LiteSubscription(lost.name(), lost.sinceMs(), true));
            }
            members.clear();
        }
        String name = members.isEmpty() ? record.name() : before.name();
        if (record.change() == LiteRecord.Change.REMOVE) {
            set(group, record.member(), lane, null);
        } else {
            set(group, record.member(), lane, new LiteSubscription(record.name(), timeMs, false));
            members.add(record.member());
        }
        write(
                LiteLayout.subscribersKey(group, lane),
                members.isEmpty() ? null : LiteLayout.subscribers(new LiteSubscribers(name, members)));
    }

    private void set(int group, String member, long lane, @Nullable LiteSubscription after) {
        LiteSubscription before = find(group, member, lane);
        write(LiteLayout.subscriptionKey(group, member, lane), after == null ? null : LiteLayout.subscription(after));
        int added = (after == null ? 0 : 1) - (before == null ? 0 : 1);
        byte[] key = LiteLayout.memberKey(group, member);
        MemberTotals old = MemberTotals.decode(rows.get(key));
        MemberTotals totals = new MemberTotals(old.rows() + added, old.active() + active(after) - active(before));
        write(key, totals.rows() == 0 ? null : totals.encode());
        rows.put(LiteLayout.subscriptionCountKey(group), LiteLayout.number(count(group) + added));
    }

    private static int active(@Nullable LiteSubscription subscription) {
        return subscription == null || subscription.evicted() ? 0 : 1;
    }

    private void write(byte[] key, byte @Nullable [] value) {
        if (value == null) {
            rows.delete(key);
        } else {
            rows.put(key, value);
        }
    }
}
