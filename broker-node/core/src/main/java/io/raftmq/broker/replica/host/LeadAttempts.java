package io.raftmq.broker.replica.host;

import io.raftmq.meta.placement.LeaderBalance.Transfer;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * When a partition's lead may be handed to the node that should have it. A transfer that nobody takes stops the partition
 * for a second, so one that failed is not tried again soon, unless that node has started anew since; nor is one that came back,
 * for a node that stutters would lose it again and again. And a lead that
 * came here just now stays a while: it may come from the very node that should have it, which is about to stop.
 */
final class LeadAttempts {
    private static final Duration REST = Duration.ofSeconds(1);
    private static final Duration AGAIN_AFTER = Duration.ofMinutes(5);

    /**
     * A lead, and the last attempt to hand it over.
     *
     * @param sinceNanos when this node was first seen to have it
     * @param tried null if there was none
     */
    private record Lead(
            long term, long sinceNanos, @Nullable Transfer tried, long triedNanos) {}

    private final Map<GroupId, Lead> leads = new HashMap<>();

    /**
     * Whether to hand it over now; if so, that counts as an attempt.
     *
     * @param term in which this node leads it
     */
    boolean begin(Transfer transfer, long term, long nowNanos) {
        GroupId id = transfer.group();
        Lead lead = leads.get(id);
        if (lead == null || lead.term != term) {
            leads.put(
                    id,
                    lead == null
                            ? new Lead(term, nowNanos, null, nowNanos)
                            : new Lead(term, nowNanos, lead.tried, lead.triedNanos));
            return false;
        }
        boolean triedSoonBefore = transfer.equals(lead.tried) && nowNanos - lead.triedNanos < AGAIN_AFTER.toNanos();
        if (nowNanos - lead.sinceNanos < REST.toNanos() || triedSoonBefore) {
            return false;
        }
        leads.put(id, new Lead(term, lead.sinceNanos, transfer, nowNanos));
        return true;
    }

    void forget(Predicate<GroupId> gone) {
        leads.keySet().removeIf(gone);
    }

    void reset(GroupId id) {
        leads.remove(id);
    }
}
