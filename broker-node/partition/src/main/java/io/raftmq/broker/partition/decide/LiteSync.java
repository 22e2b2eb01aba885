package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.LiteRecord.SubscribeLite;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.lite.LiteSubscribers;
import io.raftmq.broker.partition.model.lite.LiteSubscription;
import io.raftmq.broker.partition.state.LiteSubscriptions;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyHash;
import io.raftmq.client.wire.proto.SyncLiteResponse;
import io.raftmq.meta.model.LiteBinding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What one SYNC_LITE request changes. It is planned whole, so that a refusal leaves the subscriptions as they were. */
final class LiteSync {
    /** A complete set may have been taken before a single change that arrived this much earlier. */
    static final long RACE_MS = 10_000;

    static final int MAX_SUBSCRIBERS = 1_000;
    static final int MAX_GROUP_SUBSCRIPTIONS = 250_000;

    private final LiteSubscriptions stored;
    private final ConsumerGroup group;
    private final String member;
    private final LiteBinding binding;
    private final List<SubscribeLite> changes = new ArrayList<>();
    private final SyncLiteResponse.Builder response = SyncLiteResponse.newBuilder();
    private final Set<Long> addedLanes = new HashSet<>();
    private int moreRows;
    private int moreActive;
    private Decision.@Nullable Refused<SyncLiteResponse> refused;

    LiteSync(LiteSubscriptions stored, ConsumerGroup group, String member, LiteBinding binding) {
        this.stored = stored;
        this.group = group;
        this.member = member;
        this.binding = binding;
    }

    void add(String name) {
        add(name, true);
    }

    private void add(String name, boolean mayTakeOver) {
        long lane = KeyHash.of(name);
        LiteSubscribers current = stored.ofLane(group.number(), lane);
        boolean held = !current.members().isEmpty();
        if (!addedLanes.add(lane) || (held && !current.name().equals(name))) {
            refused = Checks.refusal(
                    "lite topic " + name + " has the same hash as another subscribed one; use another name");
        } else if (current.members().contains(member)) {
            return;
        } else if (held && binding.exclusive() && !mayTakeOver) {
            evicted(member, name);
        } else if (held && binding.exclusive()) {
            current.members().forEach(other -> evicted(other, name));
            subscribe(name, LiteRecord.Change.TAKE_OVER);
        } else if (current.members().size() >= MAX_SUBSCRIBERS) {
            refused = overLimit(
                    "lite topic " + name + " may have at most " + MAX_SUBSCRIBERS + " subscribers in a group");
        } else {
            subscribe(name, LiteRecord.Change.ADD);
        }
    }

    void remove(String name) {
        LiteSubscription own = stored.find(group.number(), member, KeyHash.of(name));
        if (own != null && own.name().equals(name)) {
            unsubscribe(own);
        }
    }

    void removeAll() {
        stored.of(group.number(), member).forEach(this::unsubscribe);
    }

    void replace(Set<String> names, Predicate<String> justRemoved, long time) {
        Set<String> missing = new LinkedHashSet<>(names);
        for (LiteSubscription own : stored.of(group.number(), member)) {
            boolean listed = missing.remove(own.name());
            if (listed && own.evicted()) {
                evicted(member, own.name());
            } else if (!listed && time - own.sinceMs() >= RACE_MS) {
                unsubscribe(own);
            }
        }
        missing.stream().filter(justRemoved.negate()).forEach(name -> add(name, false));
    }

    Decision.@Nullable Refused<SyncLiteResponse> refusal() {
        if (moreActive > 0 && stored.countActive(group.number(), member) + moreActive > binding.quota()) {
            return overLimit("a member of group " + group.name() + " may subscribe to at most " + binding.quota()
                    + " lite topics");
        }
        if (moreRows > 0 && stored.count(group.number()) + moreRows > MAX_GROUP_SUBSCRIPTIONS) {
            return overLimit("group " + group.name() + " may have at most " + MAX_GROUP_SUBSCRIPTIONS
                    + " lite subscriptions in a partition");
        }
        return refused;
    }

    List<SubscribeLite> changes() {
        return changes;
    }

    SyncLiteResponse response() {
        return response.build();
    }

    private void subscribe(String name, LiteRecord.Change change) {
        changes.add(new SubscribeLite(group.number(), member, name, change));
        moreRows += stored.find(group.number(), member, KeyHash.of(name)) == null ? 1 : 0;
        moreActive++;
    }

    private void unsubscribe(LiteSubscription own) {
        changes.add(new SubscribeLite(group.number(), member, own.name(), LiteRecord.Change.REMOVE));
        moreRows--;
        moreActive -= own.evicted() ? 0 : 1;
    }

    private void evicted(String loser, String name) {
        response.addEvictionsBuilder().setMember(loser).setLiteTopic(name);
    }

    private static Decision.Refused<SyncLiteResponse> overLimit(String limit) {
        return Decision.Refused.lasting(ErrorCode.QUOTA_EXCEEDED, limit + "; unsubscribe from those that are finished");
    }
}
