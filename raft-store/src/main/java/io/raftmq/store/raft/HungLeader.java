package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import io.raftmq.store.GroupListener;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.transport.RaftNodeOptions;
import io.raftmq.store.transport.liveness.NodeLiveness;
import io.raftmq.store.transport.net.NodeAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Transfers one group's leadership away from a node whose disk hangs.
 *
 * <p>The listener is told to stop leading first, ahead of the calls that wait for the disk. That fails the requests that
 * wait, so clients look for the new leader. It also ends proposals: once JRaft sees the successor's term it holds the group's lock
 * while it writes that term to the hung disk, and a proposal would block its event loop on that lock.
 */
final class HungLeader {
    /** Longer than JRaft waits for a successor. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** For the last proposals to reach the followers. */
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GroupContext group;
    private final HostResources host;
    private final Node node;
    private final RaftNodeOptions nodeOptions;
    private final Leadership leadership;
    private final Delivery delivery;
    private final GroupListener listener;
    private final AtomicBoolean trying = new AtomicBoolean();
    private volatile long triedNanos = System.nanoTime() - RETRY_NANOS;

    HungLeader(
            GroupContext group,
            HostResources host,
            Node node,
            RaftNodeOptions nodeOptions,
            Leadership leadership,
            Delivery delivery,
            GroupListener listener) {
        this.group = group;
        this.host = host;
        this.node = node;
        this.nodeOptions = nodeOptions;
        this.leadership = leadership;
        this.delivery = delivery;
        this.listener = listener;
    }

    /** Begins a transfer if this replica leads and a majority can do better without it. Does not block. */
    void resign(Set<PeerAddress> voters) {
        // JRaft's own state: a leader that was elected just before the disk hung has not told its listener yet.
        if (node.getNodeState() != State.STATE_LEADER || System.nanoTime() - triedNanos < RETRY_NANOS) {
            return;
        }
        List<PeerAddress> faster = fasterOf(voters);
        if (faster.size() > voters.size() / 2 && trying.compareAndSet(false, true)) {
            triedNanos = System.nanoTime();
            host.pool().execute(() -> {
                try {
                    mostUpToDate(faster).ifPresent(this::transferTo);
                } finally {
                    trying.set(false);
                }
            });
        }
    }

    private List<PeerAddress> fasterOf(Set<PeerAddress> voters) {
        NodeLiveness liveness = host.transport().liveness();
        return voters.stream()
                .filter(voter -> {
                    NodeAddress at = new NodeAddress(voter.host(), voter.port());
                    return !voter.equals(host.options().self())
                            && !liveness.isSuspect(at)
                            && liveness.disks().shouldYieldTo(at);
                })
                .toList();
    }

    /** Ties are broken at random, which spreads the groups over the other nodes. */
    private Optional<PeerAddress> mostUpToDate(List<PeerAddress> voters) {
        record Candidate(PeerAddress peer, long nextIndex) {}
        List<Candidate> candidates = new ArrayList<>();
        for (PeerAddress voter : voters) {
            nodeOptions.nextIndex(Peers.toJraft(voter)).ifPresent(next -> candidates.add(new Candidate(voter, next)));
        }
        Collections.shuffle(candidates);
        return candidates.stream()
                .max(Comparator.comparingLong(Candidate::nextIndex))
                .map(Candidate::peer);
    }

    private void transferTo(PeerAddress successor) {
        long term = leadership.term();
        delivery.postFirst(() -> {
            if (leadership.leadsIn(term)) {
                leadership.ended();
                listener.onLeaderStop();
            }
        });
        LockSupport.parkNanos(DRAIN_NANOS);
        // If an accepted transfer times out, JRaft itself reports that this replica leads again.
        if (!nodeOptions.transfer(node, Peers.toJraft(successor)).isOk()) {
            delivery.post(() -> resume(term));
        }
    }

    private void resume(long term) {
        if (term > 0 && node.getNodeState() == State.STATE_LEADER && !leadership.leads() && leadership.hasLedIn(term)) {
            group.leadAgain(term);
        }
    }
}
