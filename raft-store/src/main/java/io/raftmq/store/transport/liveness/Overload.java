package io.raftmq.store.transport.liveness;

import io.raftmq.store.transport.net.NodeAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Turns the delays that a node measures into slack, which is added to its timeouts. With fixed timeouts an overloaded cluster
 * suspects live leaders and discards every vote as too late, and the retries keep it overloaded.
 *
 * <p>The node's own delays count, and those of the peers that it needs for a majority. So a node that alone is slow gets no slack
 * from the others. Time is given, in nanoseconds. Thread-safe.
 */
public final class Overload {
    /** The fixed timeouts allow for this much. */
    private static final long NORMAL_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long MAX_SLACK_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final int MARGIN = 2;

    /** A vote waits for the write in progress, for the new term and for the vote itself. */
    private static final int FSYNCS_PER_VOTE = 3;

    private record Peer(RecentDelay pings, RecentDelay votes, RecentDelay disk) {
        long voteDelay(long nowNanos) {
            return Math.max(votes.longest(nowNanos), FSYNCS_PER_VOTE * disk.longest(nowNanos));
        }
    }

    private final RecentDelay own = new RecentDelay();
    private final Map<NodeAddress, Peer> peers = new HashMap<>();
    private volatile long detectionSlackNanos;
    private volatile long requestSlackNanos;
    private long toleratedNanos;
    private Set<NodeAddress> ignored = Set.of();

    /** Sets the peers that no majority needs. */
    synchronized void ignore(Set<NodeAddress> others) {
        ignored = others;
    }

    /** Sets the least slack for failure detection. Elections are not slowed. */
    synchronized void tolerate(long pauseNanos) {
        toleratedNanos = pauseNanos;
    }

    /** A timer of this node ran late. */
    synchronized void onLate(long delayNanos, long nowNanos) {
        own.add(delayNanos, nowNanos);
    }

    synchronized void onPing(NodeAddress peer, long roundTripNanos, long nowNanos) {
        of(peer).pings.add(roundTripNanos, nowNanos);
    }

    synchronized void onVote(NodeAddress peer, long roundTripNanos, long nowNanos) {
        of(peer).votes.add(roundTripNanos, nowNanos);
    }

    /** Predicts slow votes. Otherwise each voter would learn of them only by losing several elections. */
    synchronized void onDiskStall(NodeAddress peer, long stalledNanos, long nowNanos) {
        of(peer).disk.add(stalledNanos, nowNanos);
    }

    synchronized void forget(NodeAddress peer) {
        peers.remove(peer);
    }

    /** Recomputes the slack; to be called regularly. */
    synchronized void update(Predicate<NodeAddress> isSuspect, long nowNanos) {
        long delay = Math.max(own.longest(nowNanos), ofMajority(peer -> peer.pings.longest(nowNanos), isSuspect));
        detectionSlackNanos = Math.max(toleratedNanos, slack(delay));
        requestSlackNanos = slack(Math.max(delay, ofMajority(peer -> peer.voteDelay(nowNanos), isSuspect)));
    }

    /** For failure detection. */
    long detectionSlackNanos() {
        return detectionSlackNanos;
    }

    /** For elections and Raft requests, which unlike pings also wait for thread pools and disks. */
    public long requestSlackNanos() {
        return requestSlackNanos;
    }

    /** For the connections with one peer. Keeping them open delays no failover, so a peer that alone is slow gets it too. */
    synchronized long connectionSlackNanos(NodeAddress peer, long nowNanos) {
        Peer known = peers.get(peer);
        return Math.max(detectionSlackNanos, known == null ? 0 : slack(known.pings.longest(nowNanos)));
    }

    /** The delay within which half of the peers respond. Suspects count only if too few others are left. */
    private long ofMajority(ToLongFunction<Peer> delayOf, Predicate<NodeAddress> isSuspect) {
        long[] live = new long[peers.size()];
        int count = 0;
        int all = 0;
        long slowest = 0;
        for (Map.Entry<NodeAddress, Peer> peer : peers.entrySet()) {
            if (ignored.contains(peer.getKey())) {
                continue;
            }
            all++;
            long delay = delayOf.applyAsLong(peer.getValue());
            slowest = Math.max(slowest, delay);
            if (!isSuspect.test(peer.getKey())) {
                live[count++] = delay;
            }
        }
        Arrays.sort(live, 0, count);
        int median = (all - 1) / 2;
        return median < count ? live[median] : slowest;
    }

    private Peer of(NodeAddress peer) {
        return peers.computeIfAbsent(peer, first -> new Peer(new RecentDelay(), new RecentDelay(), new RecentDelay()));
    }

    private static long slack(long delayNanos) {
        return Math.min(MAX_SLACK_NANOS, MARGIN * Math.max(0, delayNanos - NORMAL_DELAY_NANOS));
    }
}
