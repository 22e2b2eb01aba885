package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.ReplicaView;
import io.raftmq.store.raft.sim.Commits.Voters;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks Raft's invariants on the private state of one group's replicas. It finds causes, such as a commit that is not on a quorum's
 * disks, long before they lose an entry. It needs nothing but looks at the replicas, so it also serves brokers. Virtual time only.
 */
final class GroupMonitor {
    final Commits commits = new Commits();

    private final String group;
    private final Predicate<PeerId> hasPower;
    private final BiConsumer<Invariant, String> report;
    private final BiConsumer<Moment, PeerId> moments;
    private final Map<PeerId, ReplicaRecord> records = new LinkedHashMap<>();
    private final Map<PeerId, Run> runs = new HashMap<>();
    private final NavigableMap<Long, PeerId> leaders = new TreeMap<>();

    /** One run of a replica, and how far it has been checked. */
    private static final class Run {
        final ReplicaView view;
        long checkedIndex;
        long markIndex;
        long flushCount;
        boolean joined;
        LogId lastLogged = new LogId();
        LogId membershipId = new LogId(-1, 0);

        Run(ReplicaView view) {
            this.view = view;
            this.joined = view.joinPoint() != null;
        }
    }

    /** @param hasPower false for a node whose old store still runs after a power cut */
    GroupMonitor(
            String group,
            Predicate<PeerId> hasPower,
            BiConsumer<Invariant, String> report,
            BiConsumer<Moment, PeerId> moments) {
        this.group = group;
        this.hasPower = hasPower;
        this.report = report;
        this.moments = moments;
    }

    /** Null unless the replica runs. */
    @Nullable
    ReplicaView view(PeerId peer) {
        Node node = hasPower.test(peer) ? NodeManager.getInstance().get(group, peer) : null;
        if (node == null || !node.getNodeState().isActive()) {
            return null;
        }
        Run run = runs.get(peer);
        if (run == null || !run.view.node.equals(node)) {
            run = new Run(new ReplicaView(node));
            runs.put(peer, run);
            record(peer).started(run.view);
        }
        return run.view;
    }

    ReplicaRecord record(PeerId peer) {
        return records.computeIfAbsent(peer, first -> new ReplicaRecord(commits, report));
    }

    /** The highest term that has had a leader. */
    long leaderTerm() {
        return leaders.isEmpty() ? 0 : leaders.lastKey();
    }

    /** Whether {@code peer} has led in {@code term} or later. */
    boolean hasLedSince(PeerId peer, long term) {
        return leaders.tailMap(term, true).containsValue(peer);
    }

    boolean hasLedIn(PeerId peer, long term) {
        return peer.equals(leaders.get(term));
    }

    /** Checks every replica that has ever been looked at. */
    void checkAll() {
        List.copyOf(records.keySet()).forEach(this::check);
    }

    /** Checks one replica, and returns it if it runs. */
    @Nullable
    ReplicaView check(PeerId peer) {
        ReplicaView replica = view(peer);
        if (replica == null) {
            runs.remove(peer);
            record(peer).isAbsent();
            return null;
        }
        Run run = runs.get(peer);
        noteConfigurations(run);
        checkCommits(run);
        checkState(run);
        record(peer).check(replica);
        checkConfiguration(replica);
        checkMembership(run);
        boolean elected = replica.leads() && checkLeader(replica);
        boolean trimmed = run.markIndex > 0 && replica.mark().getIndex() > run.markIndex;
        boolean joined = !run.joined && replica.joinPoint() != null;
        if (((replica.mark().getIndex() != run.markIndex || replica.flushCount() != run.flushCount)
                        && !replica.isMarkFlushed())
                || (joined && !replica.isJoinPointFlushed())) {
            report.accept(Invariant.DURABLE, "it acts on a mark or a join point that is not flushed: " + replica);
        }
        run.flushCount = replica.flushCount();
        run.markIndex = replica.mark().getIndex();
        run.joined |= joined;
        if (elected || trimmed || joined) {
            moments.accept(elected ? Moment.ELECTED : joined ? Moment.JOINED : Moment.TRIMMED, peer);
        }
        return view(peer);
    }

    /** Returns whether this is the first sight of that leader. */
    boolean leads(PeerId peer, long term) {
        PeerId other = leaders.putIfAbsent(term, peer);
        if (other != null && !other.equals(peer)) {
            report.accept(Invariant.ONE_LEADER, other + " and " + peer + " both lead in term " + term);
        }
        return other == null;
    }

    private boolean checkLeader(ReplicaView leader) {
        long needed = commits.indexBefore(leader.term());
        if (needed > leader.mark().getIndex() && leader.termAt(needed) != commits.term(needed)) {
            report.accept(Invariant.COMMITTED_ENTRY, "a leader lacks entry " + needed + ": " + leader);
        }
        if (leader.storedVote().term() < leader.term()) {
            report.accept(Invariant.VOTE, "a leader has not stored its term: " + leader);
        }
        if (leader.membershipSettled()
                && !isReported(Voters.of(leader.configuration()), leader)
                && !leader.isChanging()) {
            report.accept(Invariant.CONFIGURATION, "it reports " + leader.membership() + " as settled: " + leader);
        }
        return leader.leads() && leads(leader.self, leader.term());
    }

    private void noteConfigurations(Run run) {
        List<ConfigurationEntry> logged = run.view.loggedConfigurations();
        if (logged.isEmpty() || logged.get(logged.size() - 1).getId().equals(run.lastLogged)) {
            return;
        }
        for (ConfigurationEntry entry : logged) {
            long inLog = run.view.termAt(entry.getId().getIndex());
            if (inLog != 0 && inLog != entry.getId().getTerm()) {
                report.accept(Invariant.CONFIGURATION, entry + " is not in its log: " + run.view);
            } else if (!commits.note(entry).hasSameMembers(Voters.of(entry))) {
                report.accept(
                        Invariant.CONFIGURATION, entry + " is " + commits.note(entry) + " elsewhere: " + run.view);
            }
            run.lastLogged = entry.getId().copy();
        }
    }

    private void checkCommits(Run run) {
        ReplicaView replica = run.view;
        long index = Math.max(replica.commitIndex(), replica.deliveredIndex());
        for (long at = Math.max(run.checkedIndex + 1, replica.mark().getIndex() + 1);
                at <= Math.min(index, commits.index());
                at++) {
            checkCommitted(replica, at);
        }
        // It may still wait for the disk, where an overwritten entry must not show through.
        long unapplied = Math.max(replica.applied().getIndex(), replica.mark().getIndex()) + 1;
        if (unapplied <= Math.min(index, commits.index())) {
            checkCommitted(replica, unapplied);
            if (unapplied <= replica.last().getIndex() && replica.termAt(unapplied) == 0) {
                report.accept(
                        Invariant.COMMITTED_ENTRY, "entry " + unapplied + " is neither cached nor stored: " + replica);
            }
        }
        run.checkedIndex = index;
        if (index > replica.last().getIndex() && index > replica.mark().getIndex()) {
            report.accept(Invariant.COMMITTED_ENTRY, "it has committed beyond its log: " + replica);
        } else if (index > commits.index()) {
            claims(replica, new LogId(index, replica.termAt(index)));
        }
    }

    private void checkCommitted(ReplicaView replica, long index) {
        if (commits.contradicts(index, replica.termAt(index))) {
            report.accept(
                    Invariant.COMMITTED_ENTRY,
                    "entry " + index + " was committed with term " + commits.term(index) + ": " + replica);
        }
    }

    /** The replica takes the entry for committed. */
    private void claims(ReplicaView replica, LogId entry) {
        if (commits.contradicts(entry.getIndex(), entry.getTerm())) {
            report.accept(
                    Invariant.COMMITTED_ENTRY,
                    entry + " was committed with term " + commits.term(entry.getIndex()) + ": " + replica);
        }
        if (entry.getIndex() <= commits.index()) {
            return;
        }
        commits.advance(replica, entry);
        // A later entry may have committed this one, under its own configuration.
        List<Voters> possible = commits.since(replica, entry.getIndex());
        if (!possible.isEmpty() && possible.stream().noneMatch(each -> each.areQuorum(peer -> mayHave(peer, entry)))) {
            report.accept(Invariant.DURABLE, entry + " is committed under " + possible + " by " + replica);
        }
    }

    private boolean mayHave(PeerId peer, LogId entry) {
        ReplicaView replica = view(peer);
        return replica == null
                || replica.mark().getIndex() >= entry.getIndex()
                || replica.hasStored(entry.getIndex(), entry.getTerm(), replica.syncsBeforeAck());
    }

    private void checkState(Run run) {
        ReplicaView replica = run.view;
        LogId applied = replica.applied();
        LogId mark = replica.mark();
        claims(replica, applied);
        claims(replica, mark);
        if (mark.getIndex() > applied.getIndex() || replica.stored.firstIndex() > mark.getIndex() + 1) {
            report.accept(Invariant.RETENTION, "its log is trimmed beyond its state or its mark: " + replica);
        }
        Voters inForce = mark.getIndex() == run.markIndex ? null : commits.committedAt(mark.getIndex());
        if (inForce != null && !inForce.hasSameMembers(Voters.of(replica.markConfiguration()))) {
            report.accept(
                    Invariant.CONFIGURATION,
                    "its snapshot has " + replica.markConfiguration() + " in place of " + inForce + ": " + replica);
        }
    }

    private void checkConfiguration(ReplicaView replica) {
        ConfigurationEntry acted = replica.configuration();
        Voters latest = acted.getId().getIndex() == 0 ? null : commits.latestOn(replica);
        if (latest != null && !latest.hasSameMembers(Voters.of(acted)) && !replica.isChanging()) {
            report.accept(Invariant.CONFIGURATION, "its last configuration is " + latest + ": " + replica);
        }
    }

    private void checkMembership(Run run) {
        ReplicaView replica = run.view;
        LogId id = replica.membershipId();
        if (id.equals(run.membershipId) || id.getIndex() < 1) {
            return;
        }
        run.membershipId = id;
        Voters committed = commits.committedAt(id.getIndex());
        boolean differs = committed != null && !isReported(committed, replica);
        if (differs || id.getIndex() > commits.index() || commits.contradicts(id.getIndex(), id.getTerm())) {
            report.accept(
                    Invariant.CONFIGURATION,
                    "it reports " + replica.membership() + " of " + id + " as committed: " + replica);
        }
    }

    private static boolean isReported(Voters configuration, ReplicaView replica) {
        return configuration.oldVoters().isEmpty()
                && configuration.voters().equals(peers(replica.membership().voters()))
                && configuration.learners().equals(peers(replica.membership().learners()));
    }

    static PeerId peer(PeerAddress address) {
        return PeerId.parsePeer(address.toString());
    }

    private static Set<PeerId> peers(Set<PeerAddress> addresses) {
        return addresses.stream().map(GroupMonitor::peer).collect(Collectors.toSet());
    }

    /** Where each replica stands, one a line. */
    String describe() {
        return records.keySet().stream()
                .map(peer -> "\n  " + (view(peer) == null ? peer + " does not run" : view(peer)))
                .collect(Collectors.joining());
    }
}
