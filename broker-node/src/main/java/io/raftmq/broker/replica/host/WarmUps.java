package io.raftmq.broker.replica.host;

import io.raftmq.meta.placement.LeaderBalance.Transfer;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Spreads the return of leaderships to a restarted node over a period, since it is slow until its JIT has compiled the hot paths.
 * Only traffic warms it up, so nothing is delayed without. Used by one thread.
 */
final class WarmUps {
    private static final long BUSY_MESSAGES_PER_SECOND = 20;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The cold node may itself stall the producers for a moment. */
    private static final long LULL_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** When each partition may return to one run of a node. Transfers that became due later are not in it. */
    private record Schedule(long registration, Map<GroupId, Long> dueNanos) {}

    private final long periodNanos;
    private final LongSupplier storedMessages;
    private final Map<PeerAddress, Schedule> schedules = new HashMap<>();
    private long sampledNanos;
    private long sampledMessages;
    private long busyUntilNanos;

    /** @param storedMessages counts the messages that this node has stored as a leader */
    WarmUps(Duration period, LongSupplier storedMessages, long nowNanos) {
        periodNanos = period.toNanos();
        this.storedMessages = storedMessages;
        sampledNanos = nowNanos;
        busyUntilNanos = nowNanos;
    }

    /**
     * To be called every few seconds. A node's period begins once it has registered anew and may lead.
     *
     * @param registrations the epochs of all nodes
     */
    void update(
            Map<PeerAddress, Long> registrations, Predicate<PeerAddress> mayLead, List<Transfer> due, long nowNanos) {
        sampleTraffic(nowNanos);
        schedules.keySet().retainAll(registrations.keySet());
        registrations.forEach((peer, registration) -> {
            Schedule known = schedules.get(peer);
            if (known == null) {
                schedules.put(peer, new Schedule(registration, Map.of()));
            } else if (known.registration != registration && mayLead.test(peer)) {
                schedules.put(peer, new Schedule(registration, spread(peer, due, nowNanos)));
            }
        });
    }

    boolean delays(Transfer transfer, long nowNanos) {
        Schedule schedule = schedules.get(transfer.to());
        return schedule != null
                && nowNanos - busyUntilNanos < 0
                && nowNanos - schedule.dueNanos.getOrDefault(transfer.group(), nowNanos) < 0;
    }

    /** The first round is not delayed. */
    private Map<GroupId, Long> spread(PeerAddress peer, List<Transfer> due, long nowNanos) {
        List<Transfer> later = due.stream()
                .filter(transfer -> transfer.to().equals(peer))
                .skip(TransferRound.SIZE)
                .toList();
        long stepNanos = periodNanos / (later.size() + TransferRound.SIZE);
        Map<GroupId, Long> times = new HashMap<>();
        for (int i = 0; i < later.size(); i++) {
            times.put(later.get(i).group(), nowNanos + (i + 1) * stepNanos);
        }
        return times;
    }

    private void sampleTraffic(long nowNanos) {
        long seconds = (nowNanos - sampledNanos) / SECOND_NANOS;
        if (seconds > 0) {
            long messages = storedMessages.getAsLong();
            if (messages - sampledMessages >= seconds * BUSY_MESSAGES_PER_SECOND) {
                busyUntilNanos = nowNanos + LULL_NANOS;
            }
            sampledMessages = messages;
            sampledNanos = nowNanos;
        }
    }
}
