package io.raftmq.store.raft.sim;

import io.raftmq.store.GroupOptions;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for what the broker's metadata holds of one group, and for its rules of moving: a newcomer is a learner until it has caught
 * up, and a replica is erased only once a leader has reported a committed configuration without it. Virtual time only.
 */
final class Placement {
    final Group group;
    /** Whether it gets so few entries that commit notices and idle timers matter. */
    final boolean quiet;

    Set<Character> targets;
    /** The first index that retention keeps. */
    long firstKept = 1;

    private final Network network;
    private final boolean syncs;
    private final boolean onLoop;
    private final @Nullable Character firstLeader;
    /** The voters of the last report, and those of every change that has begun since. */
    private final Set<Set<Character>> possibleVoters = new HashSet<>();
    /** The leaders whose change of members has not ended. */
    private final Set<Replica> changing = new HashSet<>();

    private Set<Character> voters;
    private Set<Character> learners = Set.of();
    private boolean hasInitialVoters = true;
    private long reportedTerm;
    private long reportedIndex;

    Placement(
            Group group,
            Set<Character> voters,
            @Nullable Character firstLeader,
            boolean syncs,
            boolean onLoop,
            boolean quiet) {
        this.group = group;
        this.network = group.cluster.network;
        this.voters = voters;
        this.targets = voters;
        this.firstLeader = firstLeader;
        this.syncs = syncs;
        this.onLoop = onLoop;
        this.quiet = quiet;
        possibleVoters.add(voters);
        group.note("create on " + voters + (syncs ? "" : ", flush=async") + (onLoop ? "" : ", off the event loop"));
    }

    Set<Character> voters() {
        return new TreeSet<>(voters);
    }

    boolean hasPlaceOn(char node) {
        return voters.contains(node) || learners.contains(node) || targets.contains(node);
    }

    boolean isAtTargets() {
        return voters.equals(targets) && learners.isEmpty() && possibleVoters.size() == 1;
    }

    /** Whether these nodes are a quorum, whichever configuration is in force. */
    boolean canCommitOn(Set<Character> nodes) {
        return possibleVoters.stream()
                .allMatch(each -> 2 * each.stream().filter(nodes::contains).count() > each.size());
    }

    List<Replica> replicas() {
        return group.cluster.running().stream()
                .map(boot -> boot.replicas.get(group.id))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Those that believe they lead. */
    List<Replica> leaders() {
        return replicas().stream().filter(each -> each.leaderTerm > 0).toList();
    }

    GroupOptions optionsOn(Boot boot) {
        boolean initial = hasInitialVoters && voters.contains(boot.name);
        return new GroupOptions(
                group.id,
                initial ? network.addresses(voters) : Set.of(),
                initial && firstLeader != null ? network.address(firstLeader) : null,
                syncs,
                onLoop ? boot.loop() : null,
                network.addresses(voters));
    }

    /** Takes a leader's next step: it reports its configuration, or changes it toward the targets. May wait for the group's lock. */
    void move(Replica leader) {
        RaftGroup raft = leader.raft();
        long term = leader.leaderTerm;
        long index =
                term == 0 || changing.contains(leader) || !raft.membershipSettled() ? -1 : raft.membershipIndex(term);
        if (index < 0 || term < reportedTerm || index < reportedIndex || !leader.counts()) {
            return;
        }
        if (term != reportedTerm || index != reportedIndex) {
            report(leader, term, index);
            return;
        }
        Set<Character> wanted = targets;
        Set<Character> newcomers = new TreeSet<>(wanted);
        newcomers.removeAll(voters);
        Set<PeerAddress> joining = network.addresses(newcomers);
        if (voters.equals(wanted)) {
            if (!learners.isEmpty()) {
                begin(leader, () -> raft.removeLearners(network.addresses(learners)));
            }
        } else if (!learners.containsAll(newcomers)) {
            begin(leader, () -> raft.addLearners(joining));
        } else if (joining.stream().allMatch(peer -> raft.isCaughtUp(peer) && raft.isReachable(peer))
                && term == reportedTerm
                && wanted.equals(targets)) {
            possibleVoters.add(wanted);
            group.note(leader.node + " changes the voters to " + wanted);
            begin(leader, () -> raft.changeVoters(network.addresses(wanted)));
        }
    }

    private void report(Replica leader, long term, long index) {
        Set<Character> reported = network.nodes(leader.raft().membership().voters());
        if (!reported.equals(voters)) {
            hasInitialVoters = false;
            group.cluster.coverage.count(Event.VOTER_CHANGE);
        }
        reportedTerm = term;
        reportedIndex = index;
        voters = reported;
        learners = network.nodes(leader.raft().membership().learners());
        possibleVoters.clear();
        possibleVoters.add(voters);
        group.note(leader.node + " reports the voters " + voters + " and learners " + learners + " at " + index);
    }

    private void begin(Replica leader, Supplier<CompletableFuture<Void>> change) {
        changing.add(leader);
        var unused = change.get().whenComplete((done, failure) -> changing.remove(leader));
    }

    @Override
    public String toString() {
        return "voters " + voters + ", learners " + learners + ", targets " + targets + ", possible " + possibleVoters;
    }
}
