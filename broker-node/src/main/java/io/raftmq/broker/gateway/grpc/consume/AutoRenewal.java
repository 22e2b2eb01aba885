package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.client.wire.proto.Lease;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a push consumer's messages invisible while its connection stands, up to the group's consume timeout. It holds whole leases
 * and never hears of acks, which may go through another node: the partition's leader says when nothing of a lease is left.
 * Owned by the client's event loop.
 */
final class AutoRenewal {
    static final int LEASE_MS = 60_000;
    /** A dead consumer blocks a message group for this long. */
    static final int LANE_LEASE_MS = 10_000;

    /** Most leases are acked by then, and can be forgotten. */
    private static final int FIRST_RENEWAL_MS = 2_000;

    private final LeaseCalls calls;
    private final List<Held> held = new ArrayList<>();

    private static final class Held {
        final Source source;
        final Lease lease;
        final int leaseMs;
        final long giveUpAtMs;
        long renewAtMs;
        boolean over;

        Held(Source source, Lease lease, int leaseMs, long giveUpAtMs, long renewAtMs) {
            this.source = source;
            this.lease = lease;
            this.leaseMs = leaseMs;
            this.giveUpAtMs = giveUpAtMs;
            this.renewAtMs = renewAtMs;
        }
    }

    AutoRenewal(LeaseCalls calls) {
        this.calls = calls;
    }

    /** @param timeoutMs the group's consume timeout */
    void add(Source source, Lease lease, boolean lane, long timeoutMs, long nowMs) {
        held.add(new Held(source, lease, lane ? LANE_LEASE_MS : LEASE_MS, nowMs + timeoutMs, nowMs + FIRST_RENEWAL_MS));
    }

    void tick(long nowMs) {
        held.removeIf(each -> each.over);
        for (Held each : held) {
            if (each.renewAtMs <= nowMs) {
                renew(each, nowMs);
            }
        }
    }

    private void renew(Held each, long nowMs) {
        // In whole seconds, so that the last renewals of several leases can share a request.
        long leftMs = (each.giveUpAtMs - nowMs + 999) / 1_000 * 1_000;
        if (leftMs <= 0) {
            each.over = true;
            return;
        }
        each.renewAtMs = Long.MAX_VALUE;
        var unused = calls.submit(
                        each.source,
                        LeaseCalls.Kind.RENEW_REST,
                        (int) Math.min(each.leaseMs, leftMs),
                        LeaseCalls.runOf(each.lease))
                .whenComplete((leased, thrown) -> {
                    each.over = thrown == null && !leased;
                    each.renewAtMs = thrown == null ? nowMs + each.leaseMs / 3 : nowMs;
                });
    }

    /** The consumer has shut down, so what it has not acked goes to the others at once. */
    void handBackAll() {
        held.stream().filter(each -> !each.over).forEach(each -> calls.handBack(each.source, List.of(each.lease)));
        held.clear();
    }
}
