package io.raftmq.store.transport.liveness;

import io.raftmq.store.transport.net.NodeAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Judges peers by what is heard of them. Pure: time comes in as nanoseconds of one monotonic clock. Thread-safe; all
 * answers come from memory.
 *
 * <p>It also notices that this process was paused (SIGSTOP, a stalled virtual machine, a long collection) for longer than a peer may be
 * silent. That says nothing about the peers, so each gets the usual time again. If only {@link #judge} is late, its peer is suspect.
 */
public final class FailureDetector {
    private static final long NANOS_A_MILLI = 1_000_000;

    private static final long AGREES_MILLIS = 5_000;

    /** A change of judgement. */
    public record Change(NodeAddress peer, boolean suspect) {}

    private final long silenceNanos;
    private final long unreadNanos;
    private final TimeoutScale scale;
    private final Map<NodeAddress, PeerHealth> peers = new ConcurrentHashMap<>();
    private volatile long lastTickNanos;
    private volatile long pauses;

    /**
     * @param silenceNanos a peer not heard for longer is suspect
     * @param unreadNanos a peer that is neither heard nor judged for longer is suspect
     * @param scale lengthens both
     */
    public FailureDetector(long silenceNanos, long unreadNanos, TimeoutScale scale, long nowNanos) {
        this.scale = scale;
        this.silenceNanos = silenceNanos;
        this.unreadNanos = unreadNanos;
        this.lastTickNanos = nowNanos;
    }

    /** Judges {@code peer} from now on; it has the usual time to be heard. False if it was watched already. */
    public synchronized boolean watch(NodeAddress peer, long nowNanos) {
        return peers.putIfAbsent(peer, new PeerHealth(nowNanos)) == null;
    }

    /** Judges {@code peer} no longer. */
    public synchronized void forget(NodeAddress peer) {
        peers.remove(peer);
    }

    /** Whether {@code peer} seems dead. One that is not watched does not. */
    public boolean isSuspect(NodeAddress peer) {
        PeerHealth health = peers.get(peer);
        return health != null && health.isSuspect();
    }

    boolean isAnySuspect() {
        return peers.values().stream().anyMatch(PeerHealth::isSuspect);
    }

    /** A connection with {@code peer} stands. */
    public synchronized List<Change> onUp(NodeAddress peer, long nowNanos) {
        PeerHealth health = peers.computeIfAbsent(peer, p -> new PeerHealth(nowNanos));
        return change(peer, health, health.onUp(nowNanos));
    }

    /** A connection with {@code peer} is gone. */
    public synchronized List<Change> onDown(NodeAddress peer) {
        PeerHealth health = peers.get(peer);
        return health == null ? List.of() : change(peer, health, health.onDown());
    }

    /** Something came from {@code peer}. */
    public synchronized List<Change> onHeard(NodeAddress peer, long nowNanos) {
        PeerHealth health = peers.get(peer);
        return health == null ? List.of() : change(peer, health, health.onHeard(nowNanos));
    }

    /**
     * {@code peer} told its wall clock.
     *
     * @param nowNanos this node's monotonic clock when the answer came
     */
    public synchronized void onClock(NodeAddress peer, long roundTripNanos, long peerClockMillis, long nowNanos) {
        PeerHealth health = peers.get(peer);
        if (health != null) {
            health.onClock(roundTripNanos, peerClockMillis + (roundTripNanos / 2 - nowNanos) / NANOS_A_MILLI);
        }
    }

    /** How often this process has been paused. Whichever thread runs first after a pause notices it. */
    public long pauses(long nowNanos) {
        if (nowNanos - lastTickNanos > silenceNanos) {
            noticePause(nowNanos);
        }
        return pauses;
    }

    private synchronized void noticePause(long nowNanos) {
        if (nowNanos - lastTickNanos > scale.ofNanos(silenceNanos)) {
            peers.values().forEach(health -> health.onResume(nowNanos));
            pauses++; // first, for a thread that sees the new time and takes no lock
            lastTickNanos = nowNanos;
        }
    }

    /** To be called regularly: a gap between two calls is a pause. */
    public synchronized List<Change> tick(long nowNanos) {
        noticePause(nowNanos);
        lastTickNanos += Math.max(0, nowNanos - lastTickNanos);
        List<Change> changes = new ArrayList<>();
        peers.forEach((peer, health) -> {
            if (health.isUnread(nowNanos, scale.ofNanos(unreadNanos)) && health.onUnread()) {
                changes.add(new Change(peer, true));
            }
        });
        return changes;
    }

    /**
     * Looks whether {@code peer} was silent for too long. To be called regularly by who has just read all that had come from it, since
     * otherwise a reader that was held up would take its own silence for the peer's.
     */
    public List<Change> judge(NodeAddress peer, long nowNanos) {
        return judge(peer, nowNanos, 0);
    }

    synchronized List<Change> judge(NodeAddress peer, long nowNanos, long extraSilenceNanos) {
        PeerHealth health = peers.get(peer);
        return health == null
                ? List.of()
                : change(peer, health, health.onTurn(nowNanos, scale.ofNanos(silenceNanos) + extraSilenceNanos));
    }

    /**
     * The median of the wall clocks of {@code voters} now, milliseconds. What peers told is carried on by the monotonic clock and
     * not by this node's own wall clock, which counts only as one of them: it may have been set since. So may a suspect's clock:
     * until the next pong, it is left out if the others are a majority and one of them agrees with {@code near}.
     *
     * @param ownClockMillis this node's wall clock, which is the answer where no voter's is known
     * @param near of an even number of clocks the two middle ones count, and what lies between them is this if it does
     */
    public synchronized long medianClockMillis(
            Collection<NodeAddress> voters, NodeAddress self, long ownClockMillis, long nowNanos, long near) {
        long elapsedMillis = nowNanos / NANOS_A_MILLI;
        List<Long> clocks = new ArrayList<>();
        List<Long> outdated = new ArrayList<>();
        for (NodeAddress voter : voters) {
            PeerHealth health = peers.get(voter);
            if (voter.equals(self)) {
                clocks.add(ownClockMillis);
            } else if (health != null && health.hasClock()) {
                (health.isClockOutdated() ? outdated : clocks).add(health.clockMillis(elapsedMillis, ownClockMillis));
            }
        }
        if (clocks.size() <= voters.size() / 2
                || clocks.stream().noneMatch(clock -> Math.abs(clock - near) <= AGREES_MILLIS)) {
            clocks.addAll(outdated);
        }
        if (clocks.isEmpty()) {
            return ownClockMillis;
        }
        Collections.sort(clocks);
        // Never an average with a clock that is a day off.
        return Math.max(clocks.get((clocks.size() - 1) / 2), Math.min(near, clocks.get(clocks.size() / 2)));
    }

    /**
     * How far this node's wall clock is ahead of the median of the peers that seem alive, milliseconds; 0 if there is none. Of
     * two middle clocks the nearer counts, so one wrong clock among three shows on its own node alone.
     */
    public synchronized long clockOffsetMillis(NodeAddress self, long ownClockMillis, long nowNanos) {
        List<NodeAddress> alive = peers.keySet().stream()
                .filter(peer -> !peer.equals(self) && !isSuspect(peer))
                .toList();
        return ownClockMillis - medianClockMillis(alive, self, ownClockMillis, nowNanos, ownClockMillis);
    }

    private static List<Change> change(NodeAddress peer, PeerHealth health, boolean changed) {
        return changed ? List.of(new Change(peer, health.isSuspect())) : List.of();
    }
}
