package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.util.Describer;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.LogSlice;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One group: the steps that can be taken on it, and the liveness checks. It changes members as the broker does: a newcomer is a
 * learner first, and a replica is erased only once the committed configuration excludes it. A step that cannot be taken now does
 * nothing. One thread at a time takes steps.
 */
final class History {
    private static final int LARGE_BYTES = 128 << 10;
    private static final long POLL_MILLIS = 50;
    /** How long a step waits for an effect that no invariant promises. */
    private static final long PATIENCE_MILLIS = 3_000;

    final Group group;
    final Ledger ledger;
    private final Tap tap;
    private final Cluster cluster;
    private final GroupId id;
    private final Semaphore changed = new Semaphore(0);
    private final Map<Character, Copy> copies = new ConcurrentSkipListMap<>();
    private final Set<Character> erased = new TreeSet<>();
    /** The entries chosen for corruption, each on one node only. */
    private final Set<Long> doomed = new HashSet<>();
    /** The voters of the last configuration known to be committed, and those of any change since. */
    private final Set<Set<Character>> possibleVoters = ConcurrentHashMap.newKeySet();

    private Set<Character> voters = Set.of();
    private Set<Character> learners = Set.of();
    private @Nullable Change change;
    /** A replica may have decided on this topology just before a fault changed it. */
    private volatile Topology resumedIn = Topology.HEALTHY;

    private volatile boolean readsAtInstall;

    private long boundMillis;
    private boolean onLoop;
    /** What replicas are told at their start; unknown unless a schedule says. */
    private Set<PeerAddress> committedVoters = Set.of();

    /** A membership change whose outcome is not known yet. */
    private record Change(Replica leader, CompletableFuture<Void> done) {}

    History(Cluster cluster, long boundMillis) {
        this.cluster = cluster;
        this.group = cluster.newGroup();
        this.ledger = group.ledger;
        this.tap = group.tap;
        this.id = group.id;
        this.boundMillis = boundMillis;
    }

    Set<Character> voters() {
        return new TreeSet<>(voters);
    }

    Set<Character> learners() {
        return new TreeSet<>(learners);
    }

    /** From now on replicas start as in a broker whose metadata has the present voters. */
    void reportVoters() {
        committedVoters = addresses(voters);
        copies.values().forEach(copy -> copy.initialVoters = Set.of());
    }

    /** The nodes that have data of this group. */
    Set<Character> holders() {
        return new TreeSet<>(copies.keySet());
    }

    Topology topology() {
        return cluster.topology();
    }

    /** Starts the group; {@code onLoop} as a partition runs, else as the metadata group does. */
    void create(Set<Character> founders, char firstLeader, boolean onLoop) {
        note("create on " + founders + (onLoop ? "" : ", off the event loop"));
        this.onLoop = onLoop;
        voters = Set.copyOf(founders);
        possibleVoters.add(voters);
        for (char node : founders) {
            copies.put(node, new Copy(addresses(founders)));
            start(node, cluster.network.address(firstLeader));
        }
        send(3);
    }

    /** After a fault of the nodes: starts the replicas of nodes that are back, ends all stalls, and checks liveness. */
    void resume() {
        resumedIn = topology();
        tap.heal();
        startReplicas();
        send(1);
        settle();
    }

    void startReplicas() {
        copies.forEach((node, copy) -> {
            if (copy.running() == null && topology().isUp(node)) {
                start(node, null);
            }
        });
    }

    /** Takes the steps with another bound. */
    void within(long millis, Runnable steps) {
        long usual = boundMillis;
        boundMillis = millis;
        steps.run();
        boundMillis = usual;
    }

    /** Commits small entries; answers the last index, or 0 if no majority is live. */
    long send(int count) {
        long index = commit(count, Replica.SMALL_BYTES);
        note("send " + count + (index == 0 ? ": no live majority" : ", committed at " + index));
        return index;
    }

    void sendBulk(int mebibytes) {
        note("send " + mebibytes + " MiB");
        cluster.coverage.count(Event.BULK_SEND);
        for (int i = 0; i < mebibytes; i++) {
            commit((1 << 20) / LARGE_BYTES, LARGE_BYTES);
        }
    }

    /** Proposes to every replica that believes it leads, without waiting. */
    void sendAndForget(int count) {
        note("send " + count + " without waiting");
        running().stream()
                .filter(each -> each.leaderTerm > 0)
                .forEach(each -> each.propose(each.leaderTerm, count, Replica.SMALL_BYTES));
    }

    /** A probe from the leader, which brings its commit index without waiting for the disk of {@code node}. */
    void probe(char node) {
        leader().ifPresent(leader -> group.strays.probe(leader.node, leader.leaderTerm, node, ledger.lastId()));
    }

    /** Gives the leader on {@code node}, which is cut off, entries and then a learner. Waits a while for its log to have them. */
    void appendUncommitted(char node, int count, char learner) {
        RaftGroup raft = replica(node).raft();
        long bytes = raft.logBytes();
        sendAndForget(count);
        await(PATIENCE_MILLIS, () -> raft.logBytes() >= bytes + (long) count * Replica.SMALL_BYTES);
        long withEntries = raft.logBytes();
        var unused = raft.addLearners(Set.of(cluster.network.address(learner)));
        await(PATIENCE_MILLIS, () -> raft.logBytes() > withEntries && !raft.membershipSettled());
    }

    Set<PeerAddress> learnersKnownTo(char node) {
        return replica(node).raft().membership().learners();
    }

    /** From now on a replica reads its log at the moment when a snapshot has replaced its state. */
    void readAtInstall() {
        readsAtInstall = true;
    }

    /** Until {@link #resume}, the replica on {@code node} receives no entry after {@code index}. */
    void stall(char node, long index) {
        note("stall " + node + " after " + index);
        cluster.coverage.count(Event.STALL);
        tap.stall(node, index);
    }

    /** As {@link #stall}, but the replica receives no request at all. */
    void deafen(char node) {
        note(node + " receives nothing");
        tap.stall(node, -1);
    }

    /** From now on no successor hears that it is to take over. */
    void loseHandovers() {
        note("handovers are lost");
        tap.losesHandovers = true;
    }

    void unstall(char node) {
        if (tap.stalled().contains(node)) {
            tap.unstall(node);
            note("unstall " + node);
        }
    }

    /** Starts an empty replica, unless the node still has its data, and makes it a learner. */
    void addLearner(char node) {
        if (!settle()
                || voters.contains(node)
                || learners.contains(node)
                || !topology().isUp(node)) {
            return;
        }
        if (!copies.containsKey(node)) {
            boolean returns = erased.remove(node);
            note(node + (returns ? " returns empty" : " starts empty"));
            if (returns) {
                cluster.coverage.count(Event.RETURN);
            }
            copies.put(node, new Copy(Set.of()));
            start(node, null);
        }
        begin("add learner " + node, raft -> raft.addLearners(addresses(Set.of(node))));
        settle();
    }

    void removeLearner(char node) {
        if (settle() && learners.contains(node)) {
            begin("remove learner " + node, raft -> raft.removeLearners(addresses(Set.of(node))));
            settle();
        }
    }

    /** Begins to change the voters, if all newcomers are live learners; {@link #settle} waits for the outcome. */
    void beginVoterChange(Set<Character> next) {
        if (!settle() || next.equals(voters) || next.size() < (doomed.isEmpty() ? 1 : 3)) {
            return;
        }
        Set<Character> live = liveSide().map(this::live).orElse(Set.of());
        boolean newcomersLearn = next.stream()
                .allMatch(node -> voters.contains(node) || (learners.contains(node) && live.contains(node)));
        if (newcomersLearn && isMajority(live, next)) {
            possibleVoters.add(Set.copyOf(next));
            cluster.coverage.count(Event.VOTER_CHANGE);
            begin("change voters to " + new TreeSet<>(next), raft -> raft.changeVoters(addresses(next)));
        }
    }

    /** Begins to change the voters, and waits a while for all replicas to be stalled before the first such entry. */
    void changeVotersUntil(Set<Character> next, Predicate<EntryMeta> entry) {
        tap.stallsBefore = entry;
        beginVoterChange(next);
        await(PATIENCE_MILLIS, () -> tap.stallsBefore == null);
        tap.stallsBefore = null;
    }

    void changeVoters(Set<Character> next) {
        beginVoterChange(next);
        settle();
    }

    /** Replaces the voter {@code from} by {@code to}. */
    void move(char from, char to) {
        addLearner(to);
        Set<Character> next = voters();
        if (next.remove(from) && next.add(to)) {
            changeVoters(next);
        }
    }

    void erase(char node) {
        if (copies.containsKey(node)
                && topology().isUp(node)
                && settle()
                && !voters.contains(node)
                && !learners.contains(node)) {
            note("erase " + node);
            cluster.coverage.count(Event.ERASE);
            cluster.node(node).running().store().erase(id);
            copies.remove(node);
            erased.add(node);
        }
    }

    /** Every running replica trims its log to begin at {@code firstKept}. */
    void trim(long firstKept) {
        note("trim below " + firstKept);
        cluster.coverage.count(Event.TRIM);
        running().forEach(each -> each.raft().trim(firstKept));
        leader().ifPresent(leader -> await(PATIENCE_MILLIS, () -> leader.raft().firstIndex() >= firstKept));
    }

    /** Asks the leader once to hand over, without waiting. */
    void transferLeadership(char node) {
        note("transfer leadership to " + node);
        leader().ifPresent(leader -> {
            var unused = leader.raft().transferLeadership(cluster.network.address(node));
        });
    }

    /** Transfers leadership until {@code node} leads. */
    void lead(char node) {
        require(Invariant.MAJORITY_COMMITS, node + " does not take over as the leader", () -> {
            Optional<Replica> leader = leader();
            if (leader.isPresent() && leader.get().node != node) {
                transferLeadership(node);
            }
            return leader.isPresent() && leader.get().node == node;
        });
    }

    /** Returns once the replica on {@code node} has applied {@code index}, or is quarantined. */
    void awaitApplied(char node, long index) {
        Replica replica = replica(node);
        require(
                Invariant.CATCHES_UP,
                node + " does not reach entry " + index,
                () -> replica.quarantine != null || replica.applied() >= index);
    }

    /** Waits a while for {@code leader} to have entries that it cannot commit, as in a change of voters with a stalled newcomer. */
    void awaitJointConfiguration(char leader) {
        RaftGroup raft = replica(leader).raft();
        await(PATIENCE_MILLIS, () -> raft.membership().learners().isEmpty() && !raft.membershipSettled());
    }

    /** The change in flight is on a side that cannot commit it, and no longer keeps the other side from changing its voters. */
    void abandonChange() {
        change = null;
        possibleVoters.retainAll(Set.of(voters));
    }

    void idle(long millis) {
        await(millis, () -> false);
    }

    void awaitNoLeaderOn(char node) {
        require(Invariant.STEPS_DOWN, node + " does not step down", () -> replica(node).leaderTerm == 0);
    }

    /** Waits a while for every leader to step down. */
    void awaitNoLeader() {
        await(PATIENCE_MILLIS, () -> running().stream().allMatch(each -> each.leaderTerm == 0));
    }

    /** Where no majority is live: waits until {@code count} pre-votes in a row have led to no election, and returns their senders. */
    Set<Character> awaitFailedPreVotes(int count) {
        tap.candidates.clear();
        tap.preVotesInARow.set(0);
        await(boundMillis, () -> tap.preVotesInARow.get() >= count);
        return Set.copyOf(tap.candidates);
    }

    /** Commits an entry on all voters, which {@code node} corrupts when it is next down with that segment sealed. */
    void corrupt(char node) {
        if (!settle() || voters.size() < 3 || !voters.contains(node) || !allVotersAreLive()) {
            return;
        }
        long index = send(1);
        voters.forEach(voter -> awaitApplied(voter, index));
        Copy copy = copy(node);
        try (LogSlice slice = replica(node).raft().slice(index)) {
            doomed.add(index);
            group.stopWatching();
            cluster.node(node).corruptLater(slice.position(), Reads.bytes(slice), () -> {
                note("entry " + index + " is corrupt on " + node);
                cluster.coverage.count(Event.CORRUPT_ENTRY);
                copy.corrupt.add(index);
            });
        } catch (EntryGoneException trimmed) {
            note("entry " + index + " is not in the log of " + node);
        }
    }

    /**
     * The leader applies {@code count} entries that the two others then lose, as with a restored backup, and returns after they
     * have gone on without it. For a new group of three, while all nodes are well.
     */
    void majorityForgets(int count) {
        Replica victim = leader().orElse(null);
        long term = victim == null ? 0 : victim.leaderTerm;
        if (victim == null || term == 0) {
            return;
        }
        List<Character> others = new ArrayList<>(voters());
        others.remove(Character.valueOf(victim.node));
        char behind = others.get(0);
        char amnesiac = others.get(1);
        long kept = send(1);
        awaitApplied(behind, kept);
        stall(behind, kept);
        send(count);
        tap.mutedTerm = ledger.lastTerm();
        group.stopWatching();
        List.of(behind, amnesiac, victim.node).forEach(this::stop);
        unstall(behind);
        if (ledger.lastTerm() == term) {
            note(amnesiac + " loses its data, so only " + victim.node + " has the entries after " + kept);
            cluster.coverage.count(Event.MAJORITY_FORGETS);
            cluster.node(amnesiac).running().store().erase(id);
            ledger.forgetAfter(kept);
            copy(victim.node).diverged = true;
            others.forEach(node -> start(node, null));
            send(1);
        }
        resume();
        awaitApplied(victim.node, send(count + 1));
    }

    /** Removes a quarantined member, erases it and adds it again, as far as that can be done now. */
    void rebuildQuarantined() {
        for (char node : holders()) {
            if (copy(node).isQuarantined()) {
                Set<Character> rest = voters();
                boolean voted = rest.remove(node);
                if (voted && rest.size() < 3 && !doomed.isEmpty()) {
                    continue;
                }
                changeVoters(rest);
                removeLearner(node);
                erase(node);
                if (voted && !copies.containsKey(node)) {
                    addLearner(node);
                    rest.add(node);
                    changeVoters(rest);
                }
            }
        }
    }

    /** With all nodes well: every member must reach the same state, and have every committed entry that it has not trimmed. */
    void finish() {
        resume();
        require(Invariant.MAJORITY_COMMITS, "a membership change does not end", this::changeHasEnded);
        rebuildQuarantined();
        long last = send(1);
        if (last == 0) {
            throw Invariant.MAJORITY_COMMITS.violated("all nodes are well, but quarantines have left no majority");
        }
        settle();
        Set<Character> members = voters();
        members.addAll(learners);
        members.forEach(node -> awaitApplied(node, last));
        for (char node : members) {
            Replica replica = replica(node);
            if (replica.quarantine == null) {
                ledger.holds(node, replica.last());
                ledger.from(replica.raft().firstIndex()).values().forEach(entry -> checkLog(replica, entry));
            }
        }
        ledger.throwIfViolated();
        cluster.coverage.count(Event.HISTORY);
    }

    private void checkLog(Replica replica, Ledger.Entry entry) {
        require(Invariant.COMMITTED_ENTRY, entry + " stays unreadable on " + replica.node, () -> {
            try (LogSlice slice = replica.raft().slice(entry.index())) {
                if (Replica.checksum(Reads.bytes(slice)) != entry.checksum()) {
                    throw Invariant.COMMITTED_ENTRY.violated(replica.node + " has other bytes for " + entry);
                }
                return true;
            } catch (EntryGoneException e) {
                return entry.index() < replica.raft().firstIndex();
            } catch (DamagedEntryException e) {
                // What all other voters have trimmed cannot be repaired, and is due to be trimmed here too.
                return replica.quarantine != null
                        || voters.stream()
                                .filter(node -> node != replica.node)
                                .allMatch(node -> replica(node).raft().firstIndex() > entry.index());
            }
        });
    }

    /** Waits a while for the membership change in flight, if any; answers whether the committed members are known. */
    boolean settle() {
        if (change != null && liveSide().isPresent() && await(PATIENCE_MILLIS, this::changeHasEnded)) {
            // A committed entry supersedes any configuration that an earlier leader left behind.
            require(Invariant.MAJORITY_COMMITS, "the membership does not settle", this::learnMembers);
        }
        return change == null && liveSide().isPresent();
    }

    private boolean changeHasEnded() {
        return change == null || change.done().isDone() || !running().contains(change.leader());
    }

    private boolean learnMembers() {
        if (commit(1, Replica.SMALL_BYTES) == 0) {
            return true;
        }
        RaftGroup leader = leader().map(Replica::raft).orElse(null);
        if (leader == null || leader.state().appliedIndex() < ledger.lastIndex() || !leader.membershipSettled()) {
            return false;
        }
        Membership members = leader.membership();
        voters = cluster.network.nodes(members.voters());
        learners = cluster.network.nodes(members.learners());
        possibleVoters.add(voters);
        possibleVoters.retainAll(Set.of(voters));
        change = null;
        note("voters " + voters + ", learners " + learners);
        return true;
    }

    private void begin(String what, Function<RaftGroup, CompletableFuture<Void>> request) {
        if (leader().isEmpty()) {
            commit(1, Replica.SMALL_BYTES);
        }
        Replica leader = leader().orElse(null);
        if (leader == null) {
            possibleVoters.retainAll(Set.of(voters));
            return;
        }
        note(what + ", asked of " + leader.node);
        change = new Change(leader, request.apply(leader.raft()).whenComplete((done, failure) -> {
            if (failure != null) {
                note(what + " failed: " + failure.getMessage());
            }
            changed.release();
        }));
    }

    /** Proposes as a client does, again after each failure or change of leader; answers 0 if no majority is live. */
    private long commit(int count, int bytes) {
        var attempt = new Object() {
            @Nullable
            Replica leader;

            Replica.@Nullable Ack ack;

            long index() {
                return ack == null ? 0 : ack.index;
            }
        };
        require(Invariant.MAJORITY_COMMITS, "nothing is committed", () -> {
            if (attempt.index() > 0 || liveSide().isEmpty()) {
                return true;
            }
            Replica leader = leader().orElse(null);
            if (leader != null && (attempt.ack == null || attempt.ack.failed || !leader.equals(attempt.leader))) {
                attempt.leader = leader;
                attempt.ack = leader.propose(leader.leaderTerm, count, bytes);
            }
            return false;
        });
        return attempt.index();
    }

    /** The side of the network that must be able to commit, whichever of the possible configurations is in effect. */
    private Optional<Set<Character>> liveSide() {
        return topology().sides().stream().filter(side -> canCommit(live(side))).findFirst();
    }

    private Set<Character> live(Set<Character> side) {
        Set<Character> live = new TreeSet<>(side);
        live.removeIf(node -> {
            Copy copy = copies.get(node);
            return copy == null || !copy.isLive() || tap.stalled().contains(node);
        });
        return live;
    }

    private boolean canCommit(Set<Character> live) {
        return possibleVoters.stream().allMatch(each -> isMajority(live, each))
                && live.stream().allMatch(node -> hasIntactPeer(node, live));
    }

    /** Whether each entry that is corrupt on {@code node} can be had from a live voter. */
    private boolean hasIntactPeer(char node, Set<Character> live) {
        Copy copy = copies.get(node);
        return copy == null
                || copy.corrupt.stream()
                        .allMatch(index -> running().stream()
                                .anyMatch(peer -> peer.node != node
                                        && live.contains(peer.node)
                                        && possibleVoters.stream().allMatch(each -> each.contains(peer.node))
                                        && peer.applied() >= index));
    }

    private boolean allVotersAreLive() {
        return liveSide().map(this::live).orElse(Set.of()).containsAll(voters);
    }

    private static boolean isMajority(Set<Character> live, Set<Character> of) {
        return of.stream().filter(live::contains).count() > of.size() / 2;
    }

    private Optional<Replica> leader() {
        Set<Character> side = liveSide().orElse(Set.of());
        return running().stream()
                .filter(each -> each.leaderTerm > 0 && side.contains(each.node))
                .max(Comparator.comparingLong(each -> each.leaderTerm));
    }

    private List<Replica> running() {
        return copies.values().stream()
                .map(Copy::running)
                .filter(Objects::nonNull)
                .toList();
    }

    private Copy copy(char node) {
        return Objects.requireNonNull(copies.get(node), "no data on " + node);
    }

    private Replica replica(char node) {
        return Objects.requireNonNull(copy(node).running(), "no replica runs on " + node);
    }

    private void start(char name, @Nullable PeerAddress firstLeader) {
        Boot boot = cluster.node(name).running();
        Copy copy = copy(name);
        Replica replica = new Replica(group, boot, new Observer(name, copy));
        replica.start(new GroupOptions(
                id, copy.initialVoters, firstLeader, true, onLoop ? boot.loop() : null, committedVoters));
        copy.replica = replica;
    }

    /** Stops the replica until {@link #startReplicas}. Its node stays well. */
    void stop(char node) {
        note("stop the replica on " + node);
        replica(node).stop();
    }

    private void require(Invariant invariant, String otherwise, BooleanSupplier condition) {
        if (!await(boundMillis, condition)) {
            throw invariant.violated(otherwise + " within " + boundMillis + " ms");
        }
    }

    /** Time in which this thread could not run does not count, so a busy machine stretches the deadline. */
    private boolean await(long millis, BooleanSupplier condition) {
        long left = TimeUnit.MILLISECONDS.toNanos(millis);
        long poll = TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
        try {
            while (left > 0) {
                long before = System.nanoTime();
                ledger.throwIfViolated();
                if (condition.getAsBoolean()) {
                    return true;
                }
                if (changed.tryAcquire(poll, TimeUnit.NANOSECONDS)) {
                    changed.drainPermits();
                }
                left -= Math.min(System.nanoTime() - before, poll);
            }
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private Set<PeerAddress> addresses(Set<Character> nodes) {
        return cluster.network.addresses(nodes);
    }

    void note(String step) {
        group.note(step);
    }

    /** The steps so far, and where each replica stands. */
    String describe() {
        StringBuilder text = new StringBuilder(group.describe());
        text.append("\n  possible voters ").append(possibleVoters);
        // A node that shuts down locks this list while it holds the lock that describe takes.
        List.copyOf(NodeManager.getInstance().getNodesByGroupId(id.toString()))
                .forEach(node -> text.append(jraftState(node)));
        return text.toString();
    }

    /** One line with JRaft's own view: a failure may not repeat, so its message must show the cause. */
    private static String jraftState(Describer node) {
        StringWriter all = new StringWriter();
        node.describe(new Describer.DefaultPrinter(new PrintWriter(all)));
        return "\n  "
                + all.toString()
                        .replace("127.0.0.1:", "")
                        .replaceAll("timeout=\\S+|, timeoutMs=[^}]+", "")
                        .replaceAll("\\s+", " ");
    }

    private final class Observer implements Replica.Events {
        private final char node;
        private final Copy copy;

        Observer(char node, Copy copy) {
            this.node = node;
            this.copy = copy;
        }

        @Override
        public void changed() {
            changed.release();
        }

        @Override
        public void installedSnapshot() {
            if (readsAtInstall) {
                replica(node).reads.lastEntries(Integer.MAX_VALUE);
            }
        }

        @Override
        public void quarantined(String why) {
            if (copy.diverged) {
                return;
            }
            if (copy.corrupt.isEmpty()) {
                ledger.report(Invariant.HEALTHY_STAYS, node + ": " + why);
            } else if (!othersAreAMajority(topology()) && !othersAreAMajority(resumedIn)) {
                ledger.report(Invariant.LAST_MAJORITY, node + " is quarantined: " + why);
            }
        }

        private boolean othersAreAMajority(Topology topology) {
            return topology.sides().stream().anyMatch(side -> {
                Set<Character> others = new TreeSet<>(side);
                others.remove(node);
                running().stream().filter(each -> each.quarantine != null).forEach(each -> others.remove(each.node));
                return possibleVoters.stream().anyMatch(each -> isMajority(others, each));
            });
        }
    }
}
