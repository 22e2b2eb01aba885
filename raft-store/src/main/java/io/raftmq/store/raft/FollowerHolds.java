package io.raftmq.store.raft;

import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.commitlog.api.GroupLog;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Delays a leader's trims for replicas that are catching up, which would otherwise need one snapshot after another. A standby counts only
 * while this node has space to spare. Used by one thread.
 */
final class FollowerHolds {
    /** A replica that makes no progress for this long gets a snapshot later. */
    private static final long MAX_STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final HostResources host;
    private final RaftGroup group;
    private final GroupLog log;
    private final GroupSnapshots snapshots;

    // Separate, so that a stalled standby does not hide the progress of a local replica.
    private final Hold local = new Hold();
    private final Hold remote = new Hold();

    FollowerHolds(HostResources host, RaftGroup group, GroupLog log, GroupSnapshots snapshots) {
        this.host = host;
        this.group = group;
        this.log = log;
        this.snapshots = snapshots;
    }

    /** Whether the entries up to {@code target} must stay for now. */
    boolean holds(long target) {
        Membership members = group.membership();
        List<PeerAddress> standbys = members.learners().stream()
                .filter(peer -> host.transport().liveness().isInOtherSite(peer.host(), peer.port()))
                .toList();
        List<PeerAddress> others = Stream.concat(members.voters().stream(), members.learners().stream())
                .filter(peer -> !standbys.contains(peer) && !peer.equals(group.self()))
                .toList();
        boolean allCount = standbys.isEmpty() || host.keepsLogForStandby().get();
        return (snapshots.isOffered() && (allCount || others.stream().anyMatch(this::mayNeedSnapshot)))
                || local.holds(others, target)
                || (allCount && remote.holds(standbys, target));
    }

    private boolean mayNeedSnapshot(PeerAddress peer) {
        return group.isReachable(peer) && nextIndex(peer) <= log.firstIndex();
    }

    /** 0 if it is unknown. */
    private long nextIndex(PeerAddress peer) {
        return group.lag(peer).map(entries -> log.lastIndex() + 1 - entries).orElse(0L);
    }

    private final class Hold {
        private volatile long lastNeeded;
        private volatile long sinceNanos;

        boolean holds(List<PeerAddress> peers, long target) {
            OptionalLong needed = peers.stream()
                    .filter(group::isReachable)
                    .mapToLong(FollowerHolds.this::nextIndex)
                    .filter(next -> next >= log.firstIndex())
                    .min();
            if (needed.isEmpty() || needed.getAsLong() > target) {
                return false;
            }
            long now = System.nanoTime();
            if (needed.getAsLong() != lastNeeded) {
                lastNeeded = needed.getAsLong();
                sinceNanos = now;
            }
            return now - sinceNanos < MAX_STALL_NANOS;
        }
    }
}
