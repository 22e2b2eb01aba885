package io.raftmq.store.raft;

import io.raftmq.store.CopyLag;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.GroupView;
import io.raftmq.store.transport.RaftNodeOptions;
import io.raftmq.store.transport.StandbyReplicator;
import io.raftmq.store.transport.liveness.NodeLiveness;
import java.util.Optional;

/** Measures the lag of a group's learners in the other site. Followers sample too, since they may lead later. */
final class StandbyProgress {
    private final GroupView log;
    private final RaftNodeOptions node;
    private final NodeLiveness peers;
    private final AppendTimes times;

    StandbyProgress(GroupView log, RaftNodeOptions node, NodeLiveness peers) {
        this.log = log;
        this.node = node;
        this.peers = peers;
        this.times = new AppendTimes(log.lastIndex());
    }

    /** Whether an append must be followed by a tick soon. Otherwise one a second is enough. */
    boolean needsTicks() {
        return peers.hasOtherSite();
    }

    synchronized void tick() {
        if (peers.hasOtherSite()) {
            times.logEndsAt(log.lastIndex(), System.nanoTime());
        } else {
            times.skipTo(log.lastIndex());
        }
    }

    Optional<CopyLag> lag(PeerAddress learner) {
        StandbyReplicator replicator = node.standby(Peers.toJraft(learner));
        long next = replicator == null ? 0 : replicator.nextIndex();
        if (replicator == null || next == 0) {
            return Optional.empty();
        }
        long end = Math.max(next, log.lastIndex() + 1);
        return Optional.of(new CopyLag(
                end - next,
                log.bytes(next, end),
                times.ageMillis(next, System.nanoTime()),
                next > replicator.completeAt() && next >= log.firstIndex()));
    }
}
