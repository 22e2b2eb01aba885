package io.raftmq.store.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a replica may become a candidate. JRaft lets it whenever the last configuration in its log names it, which is
 * wrong in two cases:
 *
 * <ul>
 *   <li>A replica that is still copying the log must not, whatever the old configurations say ({@link Admission}).
 *   <li>A voter whose removal is not yet committed must: it may be the only one with the entry that removes it, and the others may
 *       need its vote. It does not count itself, and steps down after the commit (Raft dissertation, section 4.2.2).
 * </ul>
 */
final class Candidacy {
    private final PeerId self;
    private final Admission admission;
    private final ConfigurationHistory history;
    private final CommittedMembership membership;
    private final Runnable admitted;
    private final ConfigurationEntry none = new ConfigurationEntry();

    /** @param admitted run when the replica has become a member */
    Candidacy(
            PeerId self,
            Admission admission,
            ConfigurationHistory history,
            CommittedMembership membership,
            Runnable admitted) {
        this.self = self;
        this.admission = admission;
        this.history = history;
        this.membership = membership;
        this.admitted = admitted;
    }

    /**
     * The configuration that JRaft is to act on. Called under the node's lock, at the start and after each change to the log.
     *
     * @param current what it acts on now
     * @param latest the last one in the log, or {@code current} if that is the same
     */
    @SuppressWarnings("ReferenceEquality")
    ConfigurationEntry effective(ConfigurationEntry current, ConfigurationEntry latest, LogManager log) {
        if (!admission.isMember()) {
            LogId last = log.getLastLogId(false);
            if (!admission.logEndsAt(last.getTerm(), last.getIndex())) {
                return none;
            }
            admitted.run();
        }
        if (latest == current || latest.contains(self)) {
            return latest;
        }
        return new ConfigurationEntry(latest.getId(), latest.getConf(), latest.getOldConf()) {
            @Override
            public boolean contains(PeerId peer) {
                return super.contains(peer) || (peer.equals(self) && isBeingRemoved());
            }
        };
    }

    /** The replicas that may become candidates, as far as this one knows. */
    List<PeerId> candidates() {
        Optional<GroupConfiguration> latest = history.latest();
        if (latest.isEmpty() || !admission.isMember()) {
            return List.of();
        }
        List<PeerId> voters = latest.get().allVoters();
        return !voters.contains(self) && isBeingRemoved()
                ? Stream.concat(voters.stream(), Stream.of(self)).toList()
                : voters;
    }

    /**
     * Whether the last change began with this replica as a voter, and is not known to be complete. Earlier changes are, because a
     * leader makes one at a time. That matters after a crash, which loses the commit index: a former voter that is now a learner
     * would be elected, replicate to itself and step down without telling its followers.
     */
    private boolean isBeingRemoved() {
        List<GroupConfiguration> all = history.all();
        // Every new leader appends the last configuration again, so the joint one may lie further back.
        for (int i = all.size() - 1; i >= 0; i--) {
            GroupConfiguration each = all.get(i);
            if (!each.toMembership().equals(all.get(all.size() - 1).toMembership())) {
                return false;
            }
            if (!each.oldVoters().isEmpty()) {
                return each.index() > membership.index() && each.oldVoters().contains(self);
            }
        }
        return false;
    }
}
