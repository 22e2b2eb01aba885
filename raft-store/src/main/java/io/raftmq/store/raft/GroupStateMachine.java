package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftmq.store.CommittedEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupListener;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.api.GroupLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** JRaft's state machine of one group: turns what JRaft calls into the listener's calls, through the {@link Delivery}. */
final class GroupStateMachine extends StateMachineAdapter {
    private final GroupContext group;
    private final GroupListener listener;
    private final StepExecutor whereabouts;
    private final Delivery delivery;
    private final ResumePoint resume;
    private final Leadership leadership;
    private final GroupLog log;
    private final GroupSnapshots snapshots;
    private final LongAdder replayed;
    private final long lastAtStart;

    /** @param replayed counts entries that were in the log at the start and that JRaft hands over again */
    GroupStateMachine(
            GroupContext group,
            GroupListener listener,
            StepExecutor whereabouts,
            Delivery delivery,
            ResumePoint resume,
            Leadership leadership,
            GroupLog log,
            GroupSnapshots snapshots,
            LongAdder replayed) {
        this.group = group;
        this.listener = listener;
        this.whereabouts = whereabouts;
        this.delivery = delivery;
        this.resume = resume;
        this.leadership = leadership;
        this.log = log;
        this.snapshots = snapshots;
        this.replayed = replayed;
        this.lastAtStart = log.lastIndex();
    }

    @Override
    public void onApply(Iterator entries) {
        while (entries.hasNext()) {
            Entries call = new Entries(CommittedEntries.next(entries));
            delivery.add(call.lastIndex(), call.lastTerm(), call);
            whereabouts.applied(call.lastIndex());
            if (call.lastIndex() >= lastAtStart) {
                whereabouts.replayed();
            }
        }
        group.membershipMayHaveChanged();
    }

    @Override
    public void onLeaderStart(long term) {
        // The configuration that every leader appends first is committed now.
        group.membershipMayHaveChanged();
        delivery.add(() -> {
            if (leadership.leadsIn(term)) {
                return; // told twice
            }
            if (leadership.hasLedIn(term)) {
                group.leadAgain(term);
            } else {
                beginToLead(term);
            }
        });
    }

    private void beginToLead(long term) {
        resume.checkAgainstLeadersLog(log);
        leadership.began(term);
        listener.onLeaderStart(term);
    }

    @Override
    public void onLeaderStop(Status status) {
        announce(() -> {
            group.leadsNoMore();
            // JRaft also tells of the end of a leadership whose beginning was never committed.
            if (leadership.leads()) {
                leadership.ended();
                listener.onLeaderStop();
            }
        });
    }

    @Override
    public void onStartFollowing(LeaderChangeContext change) {
        PeerAddress leader = Peers.fromJraft(change.getLeaderId());
        long term = change.getTerm();
        leadership.follows(leader);
        announce(() -> listener.onFollow(leader, term));
    }

    /** Entries that wait for disk space must not hide a change of leader. The call is then made twice: at once, and in its turn. */
    private void announce(Delivery.Call call) {
        if (group.waitsForRoom()) {
            delivery.postFirst(call);
        }
        delivery.add(call);
    }

    @Override
    public void onStopFollowing(LeaderChangeContext change) {
        leadership.follows(null);
        // Only a TimeoutNow request makes a replica start an election while it has a leader. JRaft's status code is
        // that of a timeout.
        boolean asked = String.valueOf(change.getStatus()).contains("as it begins to request_vote");
        delivery.add(asked ? listener::onAskedToLead : listener::onLeaderLost);
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        // JRaft tells only of joint changes, without learners and without the index: the history knows better.
        group.membershipMayHaveChanged();
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        snapshots.save((SaveSnapshotClosure) done);
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        if (!(reader instanceof FetchedSnapshot fetched)) {
            return true;
        }
        try {
            return delivery.addAndWait(() -> replaceState(fetched));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            whereabouts.fetched();
        }
    }

    @Override
    public void onError(RaftException error) {
        group.fail("Raft stopped: " + error.getStatus(), error);
    }

    private void replaceState(FetchedSnapshot fetched) {
        listener.beforeStateReplaced();
        snapshots.replaceStateWith(fetched);
        resume.moveTo(fetched.state().appliedIndex(), fetched.state().appliedTerm());
        listener.onStateReplaced();
        group.configurationChanged();
        group.membershipMayHaveChanged();
    }

    /** Committed entries on their way to the listener. */
    private final class Entries implements Delivery.Call {
        private final List<CommittedEntries.Arrived> arrived;

        Entries(List<CommittedEntries.Arrived> arrived) {
            this.arrived = arrived;
        }

        long lastIndex() {
            return arrived.get(arrived.size() - 1).index();
        }

        long lastTerm() {
            return arrived.get(arrived.size() - 1).term();
        }

        @Override
        public void make() {
            List<CommittedEntry> entries = new ArrayList<>(arrived.size());
            for (CommittedEntries.Arrived each : arrived) {
                if (each.again() != null && group.leadsOn(each.again())) {
                    handOver(entries);
                    beginToLead(each.again().term());
                }
                if (!each.payload().hasRemaining()) {
                    // The store's own: see MembershipChanges, LeadAgain and the state check.
                    Runnable task = group.taskAtEmptyEntries();
                    if (task != null) {
                        handOver(entries);
                        listener.afterApplied(task);
                    }
                    continue;
                }
                if (each.index() <= lastAtStart) {
                    replayed.increment();
                }
                if (!resume.covers(each.index(), each.term())) {
                    if (Tombstone.is(each.payload())) {
                        throw new DamagedEntryException(
                                "entry " + each.index() + " was given up before this replica had applied it");
                    }
                    entries.add(each.handedOver());
                }
            }
            handOver(entries);
        }

        private void handOver(List<CommittedEntry> entries) {
            if (!entries.isEmpty()) {
                listener.onCommitted(List.copyOf(entries));
                entries.clear();
            }
        }

        @Override
        public void dropped() {
            for (CommittedEntries.Arrived each : arrived) {
                if (each.proposal() != null) {
                    each.proposal().lost("the replica stopped before it could hand the entry over");
                }
            }
        }
    }
}
