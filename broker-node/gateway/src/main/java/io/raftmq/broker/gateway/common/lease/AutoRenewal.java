package io.raftmq.broker.gateway.common.lease;

import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.GatewayProgress;
import io.raftmq.client.wire.proto.Lease;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a push consumer's messages invisible while it works on them or on those before them. Clients queue what they receive, and do
 * not say when the listener begins. A message's consume timeout therefore runs from the last outcome of a message that was delivered
 * before it or with it. Outcomes that go through another node are noticed when the partition's leader says that nothing of a lease is
 * left. Owned by the client's event loop.
 */
final class AutoRenewal {
    /** A node that fails may have leased messages that it never delivered. They wait for this long. */
    private static final int FIRST_LEASE_MS = 10_000;

    /** Longer, since the consumer has these messages: an expiry under load would only repeat them. */
    private static final int LEASE_MS = 30_000;

    /** A dead consumer blocks a message group for this long. */
    static final int LANE_LEASE_MS = 10_000;

    /** Most leases are acked by then. */
    private static final int FIRST_RENEWAL_MS = 2_000;

    /** Beyond the consume timeout, for an ack and the next renewal to arrive. */
    private static final int GRACE_MS = 3_000;

    /** A client may queue deliveries that are this close in either order. */
    private static final int REORDER_MS = 5_000;

    /** How long messages may wait behind those of other connections, whose order is unknown. */
    private static final long MAX_FOREIGN_MS = 3 * 3_600_000;

    /** How long before a consume timeout the consumer's other connections are asked. */
    private static final int DOUBT_MS = 15_000;

    /** Deliveries are remembered in steps of this fraction of the consume timeout. */
    private static final int HISTORY_STEPS = 100;

    /** Completes with whether any message of the lease is still leased. */
    interface Renewer {
        CompletableFuture<Boolean> renew(Source source, Lease lease, int invisibleMs);
    }

    /** Tells the partition which messages an expiry may be blamed on. For all others it costs no attempt. */
    interface Attempts {
        /** A suspect may be in the listener. */
        void begun(Source source, AckRun message, int invisibleMs);

        void timedOut(Source source, AckRun message);
    }

    private record Place(Source source, long offset) {}

    private record Key(Source source, long leaseId) {}

    private static final class Held {
        final Key key;
        final Lease lease;
        final int leaseMs;
        final long deliveredMs;
        final IntConsumer released;
        final BitSet settled = new BitSet();
        final BitSet suspects = new BitSet(0);
        int reportedSlot = -1;
        int left;
        /** Until when another connection is taken to have an unfinished message that may be ahead of it. */
        long behindUntilMs = Long.MIN_VALUE;

        long outcomeMs = Long.MIN_VALUE;
        /** When its consume timeout began. */
        long sinceMs;

        long renewedMs;
        int intervalMs;
        boolean renewing;

        Held(Key key, Lease lease, int leaseMs, IntConsumer released, long nowMs) {
            this.key = key;
            this.lease = lease;
            this.leaseMs = leaseMs;
            this.released = released;
            this.left = lease.getCount();
            this.deliveredMs = nowMs;
            this.sinceMs = nowMs;
            this.renewedMs = nowMs;
            this.intervalMs = FIRST_RENEWAL_MS;
        }
    }

    private final Renewer renewer;
    private final Attempts attempts;
    private final Pace pace = new Pace();
    /** In the order of delivery. */
    private final List<Held> held = new ArrayList<>();

    private final Map<Key, List<Held>> byLease = new HashMap<>();
    /** The time of the last outcome, by the time of delivery. */
    private final Map<Long, Long> outcomes = new HashMap<>();

    private long foreignOutcomeMs = Long.MIN_VALUE;

    /** On any connection, as far as is known. */
    private long lastOutcomeMs = Long.MIN_VALUE;

    private final long connection = ThreadLocalRandom.current().nextLong();
    private final SuspectTurn turn = new SuspectTurn();
    private boolean hasSuspects;

    /** The message that has timed out, if the consumer has finished nothing since. It may block the only thread. */
    private @Nullable Place blocker;

    private long blockerDeliveredMs;
    private long blockedMs;

    AutoRenewal(Renewer renewer, Attempts attempts) {
        this.attempts = attempts;
        this.renewer = renewer;
    }

    static int firstLeaseMs(long consumeTimeoutMs) {
        return (int) Math.min(FIRST_LEASE_MS, consumeTimeoutMs + GRACE_MS);
    }

    /** How many more messages the consumer may get; 0 or less if none. */
    int room() {
        return pace.room();
    }

    SuspectTurn turn() {
        return turn;
    }

    long lastOutcomeMs() {
        return lastOutcomeMs;
    }

    /** Whether the consumer has finished all that it got on this connection. */
    boolean isIdle() {
        return blocker == null && oldest() == null;
    }

    boolean isBusyElsewhere(GatewayProgress progress) {
        return progress.getBusyList().stream().anyMatch(busy -> busy.getConnection() != connection);
    }

    private @Nullable Held oldest() {
        return held.stream().filter(each -> each.left > 0).findFirst().orElse(null);
    }

    /** @param suspects none unless the consumer holds nothing on its other connections */
    void add(Source source, Lease lease, List<Long> suspects, boolean lane, IntConsumer released, long nowMs) {
        Held added =
                new Held(new Key(source, lease.getLeaseId()), lease, lane ? LANE_LEASE_MS : LEASE_MS, released, nowMs);
        held.add(added);
        byLease.computeIfAbsent(added.key, key -> new ArrayList<>(1)).add(added);
        pace.delivered(added.left);
        for (long offset : suspects) {
            if (offset >= lease.getFirstOffset() && offset < lease.getFirstOffset() + lease.getCount()) {
                added.suspects.set((int) (offset - lease.getFirstOffset()));
            }
        }
        if (!added.suspects.isEmpty()) {
            hasSuspects = true;
            reportOldestSuspect();
        }
    }

    /** Only when nothing is ahead of it, so that a crash charges no message that was still waiting. */
    private void reportOldestSuspect() {
        Held oldest = hasSuspects && blocker == null ? oldest() : null;
        if (oldest == null) {
            return;
        }
        int slot = oldest.settled.nextClearBit(0);
        if (oldest.suspects.get(slot) && oldest.reportedSlot != slot) {
            oldest.reportedSlot = slot;
            attempts.begun(
                    oldest.key.source,
                    LeaseCalls.runOf(oldest.lease.getFirstOffset() + oldest.reportedSlot, oldest.key.leaseId),
                    oldest.leaseMs);
        }
    }

    /** Only the oldest message of all connections has certainly reached the listener. */
    private void timedOut(Held each, long nowMs) {
        Place oldest = new Place(each.key.source, each.lease.getFirstOffset() + each.settled.nextClearBit(0));
        if (blocker == null) {
            blocker = oldest;
            blockerDeliveredMs = each.deliveredMs;
            blockedMs = nowMs;
        }
        if (blocker.equals(oldest) && nowMs >= each.behindUntilMs) {
            attempts.timedOut(oldest.source, LeaseCalls.runOf(oldest.offset, each.key.leaseId));
        }
        release(each, each.left, false);
    }

    /** The consumer has finished a message, and the partition has answered. */
    void settled(Source source, long position, long leaseId, long nowMs) {
        blocker = null;
        lastOutcomeMs = nowMs;
        for (Held each : byLease.getOrDefault(new Key(source, leaseId), List.of())) {
            long slot = position - each.lease.getFirstOffset();
            if (slot >= 0 && slot < each.lease.getCount()) {
                if (!each.settled.get((int) slot)) {
                    each.settled.set((int) slot);
                    each.outcomeMs = nowMs;
                    release(each, Math.min(1, each.left), true);
                    each.suspects.clear((int) slot);
                    reportOldestSuspect();
                }
                return;
            }
        }
        foreignOutcomeMs = nowMs;
    }

    /** The consumer did not get these messages. */
    void forget(Source source, Lease lease) {
        byLease.getOrDefault(new Key(source, lease.getLeaseId()), List.of())
                .forEach(each -> release(each, each.left, false));
    }

    /** Forgets all leases, and passes on those with messages left. */
    void drain(BiConsumer<Source, Lease> unfinished) {
        for (Held each : held) {
            if (each.left > 0) {
                release(each, each.left, false);
                unfinished.accept(each.key.source, each.lease);
            }
        }
    }

    /** Whether a message has timed out or is about to. It may be waiting behind those of another connection. */
    boolean isInDoubt(long consumeTimeoutMs, long nowMs) {
        long afterMs = Math.max(Math.min(FIRST_RENEWAL_MS, consumeTimeoutMs), consumeTimeoutMs - DOUBT_MS);
        return blocker != null || held.stream().anyMatch(each -> each.left > 0 && nowMs - each.sinceMs >= afterMs);
    }

    /** For {@link #merge} on the consumer's other connections. */
    GatewayProgress progress(long consumeTimeoutMs, long nowMs) {
        noteOutcomes(consumeTimeoutMs, nowMs);
        GatewayProgress.Builder progress = GatewayProgress.newBuilder();
        outcomes.forEach((deliveredMs, outcomeMs) -> progress.addOutcomesBuilder()
                .setDeliveredAgoMs(nowMs - deliveredMs)
                .setAgoMs(nowMs - outcomeMs));
        if (foreignOutcomeMs != Long.MIN_VALUE) {
            progress.addOutcomesBuilder().setForeign(true).setAgoMs(nowMs - foreignOutcomeMs);
        }
        if (!isIdle() || turn.isClaimed()) {
            Held oldest = oldest();
            long heldMs = oldest == null ? nowMs : oldest.deliveredMs;
            progress.addBusyBuilder()
                    .setConnection(connection)
                    .setDeliveredAgoMs(nowMs - (blocker == null ? heldMs : blockerDeliveredMs));
        }
        return progress.build();
    }

    void merge(GatewayProgress elsewhere, long nowMs) {
        for (GatewayProgress.Busy busy : elsewhere.getBusyList()) {
            for (Held each : held) {
                if (busy.getConnection() != connection
                        && nowMs - busy.getDeliveredAgoMs() <= each.deliveredMs + REORDER_MS) {
                    each.behindUntilMs = nowMs + GRACE_MS;
                }
            }
        }
        for (GatewayProgress.Outcome outcome : elsewhere.getOutcomesList()) {
            long outcomeMs = nowMs - outcome.getAgoMs();
            lastOutcomeMs = Math.max(lastOutcomeMs, outcomeMs);
            if (outcomeMs > blockedMs) {
                blocker = null;
            }
            for (Held each : held) {
                if (outcome.getForeign()) {
                    each.sinceMs = Math.max(each.sinceMs, Math.min(outcomeMs, each.deliveredMs + MAX_FOREIGN_MS));
                } else if (nowMs - outcome.getDeliveredAgoMs() <= each.deliveredMs + REORDER_MS) {
                    each.sinceMs = Math.max(each.sinceMs, outcomeMs);
                }
            }
        }
    }

    private void noteOutcomes(long consumeTimeoutMs, long nowMs) {
        long stepMs = Math.max(1_000, consumeTimeoutMs / HISTORY_STEPS);
        for (Held each : held) {
            if (each.outcomeMs != Long.MIN_VALUE) {
                outcomes.merge(each.deliveredMs - Math.floorMod(each.deliveredMs, stepMs), each.outcomeMs, Math::max);
            }
        }
        outcomes.values().removeIf(outcomeMs -> nowMs - outcomeMs > consumeTimeoutMs + GRACE_MS);
    }

    /** Called once a second. */
    void tick(long consumeTimeoutMs, long nowMs) {
        pace.tick(consumeTimeoutMs);
        noteOutcomes(consumeTimeoutMs, nowMs);
        long outcomeMs = Long.MIN_VALUE;
        int next = 0;
        for (Held each : held) {
            for (; next < held.size() && held.get(next).deliveredMs <= each.deliveredMs + REORDER_MS; next++) {
                outcomeMs = Math.max(outcomeMs, held.get(next).outcomeMs);
            }
            long foreignMs = Math.min(foreignOutcomeMs, each.deliveredMs + MAX_FOREIGN_MS);
            each.sinceMs = Math.max(each.sinceMs, Math.max(outcomeMs, foreignMs));
        }
        held.removeIf(each -> each.left == 0);
        byLease.values().forEach(runs -> runs.removeIf(each -> each.left == 0));
        byLease.values().removeIf(List::isEmpty);
        hasSuspects = hasSuspects && held.stream().anyMatch(each -> !each.suspects.isEmpty());
        reportOldestSuspect();
        // Without room the consumer may be waiting for the node to notice acks that went elsewhere.
        int maxIntervalMs = room() > 0 ? LEASE_MS : FIRST_RENEWAL_MS;
        for (Held each : held) {
            long leftMs = each.sinceMs + consumeTimeoutMs + GRACE_MS - nowMs;
            if (leftMs <= GRACE_MS / 2) { // while the lease still holds
                timedOut(each, nowMs);
            } else if (!each.renewing && nowMs - each.renewedMs >= Math.min(each.intervalMs, maxIntervalMs)) {
                // In whole seconds, so that several leases can share a request.
                renew(each, (int) Math.min(each.leaseMs, (leftMs + 999) / 1_000 * 1_000), nowMs);
            }
        }
    }

    private void renew(Held each, int invisibleMs, long nowMs) {
        each.renewing = true;
        var unused = renewer.renew(each.key.source, each.lease, invisibleMs).whenComplete((leased, thrown) -> {
            each.renewing = false;
            if (thrown == null && leased) {
                each.renewedMs = nowMs;
                each.intervalMs = invisibleMs / 3;
            } else if (thrown == null || LeaseCalls.isGone(thrown)) {
                each.outcomeMs = Math.max(each.outcomeMs, nowMs);
                blocker = each.left > 0 ? null : blocker;
                release(each, each.left, true);
            }
        });
    }

    private void release(Held each, int messages, boolean done) {
        each.left -= messages;
        pace.released(messages, done);
        each.released.accept(messages);
    }
}
