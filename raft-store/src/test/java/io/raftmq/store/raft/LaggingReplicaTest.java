package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.Message;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import io.raftmq.store.transport.JraftPatches;
import io.raftmq.store.transport.RaftNodeOptions;
import io.raftmq.store.transport.RequestGate;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Replicas that lag, miss a membership change, return empty or diverge: the group stays safe, and a live majority commits. */
@Tag("cluster")
@SuppressWarnings("NullAway.Init")
class LaggingReplicaTest {
    private static final GroupId GROUP = new GroupId(1, 0);
    private static final String LARGE = "x".repeat(256 << 10);

    @TempDir
    Path directory;

    private Cluster cluster;
    private StoreNode a;
    private StoreNode b;
    private StoreNode c;

    @BeforeEach
    void threeVoters() {
        cluster = new Cluster(directory, 3);
        cluster.start(GROUP);
        cluster.awaitApplied(GROUP, cluster.propose(GROUP, 5, "first "));
        a = cluster.leader(GROUP);
        b = cluster.nodes.stream().filter(node -> node != a).findFirst().orElseThrow();
        c = cluster.nodes.stream()
                .filter(node -> node != a && node != b)
                .findAny()
                .orElseThrow();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aMajorityCommitsThoughItsSecondMemberLagsByMoreThanItsCache() {
        b.close();
        cluster.propose(GROUP, 24, LARGE);
        c.close();
        a.close();
        b.tuning = options -> options.withGroups(new RaftStoreOptions.GroupLimits(32 << 20, 1 << 20));
        restart(a, b);

        cluster.awaitApplied(GROUP, cluster.propose(GROUP, 1, "again "));
        assertThat(hash(b)).isEqualTo(hash(a));
    }

    @Test
    void aFollowerThatTrimmedWhatItNeverAcknowledgedCatchesUp() {
        Runnable acknowledgeAgain = loseAcknowledgementsOfB();
        long last = cluster.propose(GROUP, 20, "unacknowledged ");
        Cluster.awaitApplied(b, GROUP, last);
        b.group(GROUP).trim(last - 5);
        Await.until("the trim", () -> ((RunningGroup) b.group(GROUP)).firstInLog() >= last - 6);
        acknowledgeAgain.run();
        c.close();

        Cluster.awaitApplied(b, GROUP, cluster.propose(GROUP, 1, "again "));
        Await.until("equal states", () -> hash(b) == hash(a));
    }

    @Test
    void aFollowerThatIsOfferedASnapshotOfWhatItHasAppliedCatchesUp() {
        loseAcknowledgementsOfB();
        long last = cluster.propose(GROUP, 20, "unacknowledged ");
        Cluster.awaitApplied(b, GROUP, last);
        b.close();
        a.group(GROUP).trim(last - 5);
        Await.until("the trim", () -> ((RunningGroup) a.group(GROUP)).firstInLog() >= last - 6);
        restart(b);

        Cluster.awaitApplied(b, GROUP, cluster.propose(GROUP, 1, "again "));
        Await.until("equal states", () -> hash(b) == hash(a));
    }

    /** Returns what ends it. */
    private Runnable loseAcknowledgementsOfB() {
        Node follower = NodeManager.getInstance().get(GROUP.toString(), Peers.toJraft(b.self));
        RaftNodeOptions options = (RaftNodeOptions) follower.getOptions();
        RequestGate gate = options.gate();
        options.gate(request -> {
            if (!(request instanceof AppendEntriesRequest append) || append.getEntriesCount() == 0) {
                return gate.refusal(request);
            }
            ((RaftServerService) follower).handleAppendEntriesRequest(append, new RpcRequestClosure(null) {
                @Override
                public void sendResponse(Message lost) {}
            });
            return "the acknowledgement is lost";
        });
        return () -> options.gate(gate);
    }

    @Test
    void aVoterThatMissedAMembershipChangeElectsTheNewcomer() {
        b.close();
        StoreNode d = replace(c, a, b);
        cluster.propose(GROUP, 5, "late ");
        closeWithoutHandover(a, d);
        restart(b, d);

        assertThat(cluster.leader(GROUP)).isSameAs(d);
        Cluster.awaitApplied(b, GROUP, cluster.propose(GROUP, 1, "again "));
        assertThat(Applier.entries(b.group(GROUP).state())).contains("late 4");
    }

    @Test
    void anInitialVoterThatStartsLateVotesAtOnce() {
        b.store().erase(GROUP); // as if it had never run
        StoreNode d = replace(c, a, b);
        closeWithoutHandover(a, d);
        restart(d);
        b.start(new GroupOptions(GROUP, Set.of(), null, true, null, addresses(a, b, d)));

        cluster.propose(GROUP, 1, "again ");
        assertThat(cluster.leader(GROUP)).isSameAs(d);
    }

    @Test
    void aLeaderStepsDownIfAVoterThatItNeedsReturnsEmpty() {
        b.close();
        c.store().erase(GROUP);
        c.start(GROUP, Set.of());
        Cluster.propose(a, GROUP, "never committed");

        Await.until("the leader steps down", () -> !a.group(GROUP).isLeader());
    }

    @Test
    void aLeaderStaysWhileAVoterThatItNeedsHasNoRoom() {
        b.close();
        long term = a.applier(GROUP).leaderTerm;
        AtomicInteger refused = new AtomicInteger();
        c.store().appendGate((group, bytes, committed) -> refused.incrementAndGet() > 5);

        cluster.propose(GROUP, 1, "delayed ");

        assertThat(refused).hasValueGreaterThan(5);
        assertThat(a.applier(GROUP).leaderTerm).isEqualTo(term);
    }

    @Test
    void aReplicaThatReturnsEmptyDoesNotElectAStaleVoter() {
        b.close();
        StoreNode d = replace(c, a, b);
        cluster.propose(GROUP, 5, "late ");
        closeWithoutHandover(a, d);
        c.start(GROUP, Set.of());
        restart(b);

        assertNeverLeads(b, c);
        restart(d);
        cluster.propose(GROUP, 1, "again ");
        assertThat(Applier.entries(cluster.leader(GROUP).group(GROUP).state())).contains("late 4");
    }

    @Test
    void aCopyThatAnEarlierReleaseBeganDoesNotElectAStaleVoter() throws RocksDBException {
        // c keeps the first entries only, in which it is a voter, and has no join point.
        b.close();
        cluster.awaitApplied(GROUP, cluster.propose(GROUP, 1, "copied "));
        Path halfCopied = directory.resolve("half-copied");
        c.close();
        c.copyDiskTo(halfCopied);
        restart(c);
        StoreNode d = replace(c, a, b);
        closeWithoutHandover(a, d);
        c.close();
        try (StateStore state = StateStore.open(
                new StateOptions(halfCopied.resolve("state"), 1 << 20, 1 << 20), (what, cause) -> {}, () -> {})) {
            state.writeLocal(GROUP, changes -> changes.delete(LocalKinds.JOIN_POINT, 0, 1));
        }
        try (RocksDB state = RocksDB.open(halfCopied.resolve("state").toString())) {
            state.delete(("\0marker." + Joining.ORIGINS_NOTED).getBytes(StandardCharsets.US_ASCII));
        }
        StoreNode returned = cluster.add(c.self, halfCopied);
        returned.start(new GroupOptions(GROUP, Set.of(), null, true, null, addresses(a, b, d)));
        restart(b);

        assertNeverLeads(b, returned);
        restart(d);
        cluster.askLeader(GROUP, leader -> leader.changeVoters(addresses(b, d, returned)));
        Cluster.awaitApplied(returned, GROUP, cluster.propose(GROUP, 1, "again "));
    }

    @Test
    void aHalfCopiedReplicaDoesNotElectItselfByAnOldConfiguration() {
        GroupId alone = new GroupId(2, 0);
        c.start(alone, Set.of(c.self));
        cluster.propose(alone, 80, LARGE);
        a.close();
        a.tuning = options -> options.withTransport(options.transport().withCopyBytesPerSecond(1));
        a.open().start(alone, Set.of());
        cluster.askLeader(alone, leader -> leader.changeVoters(Set.of(a.self)));
        c.store().erase(alone);
        c.start(alone, Set.of());
        cluster.askLeader(alone, leader -> leader.addLearners(Set.of(c.self)));
        Cluster.awaitApplied(c, alone, 3);
        assertThat(a.group(alone).isCaughtUp(c.self))
                .as("few entries behind, but 20 MiB")
                .isFalse();

        c.group(alone).stop();
        c.start(alone, Set.of());
        assertThat(c.group(alone).state().appliedIndex()).as("rate limited").isLessThan(80);
        // A sole voter is elected within its start.
        c.close();
        try (CommitLog log = CommitLog.open(
                CommitLogOptions.of(c.directory.resolve("log")).withSegments(16 << 20, 1 << 20), (what, cause) -> {})) {
            assertThat(log.votes().read(alone).votedFor()).isEmpty();
        }
    }

    @Test
    void aVoterWhoseRemovalOnlyItKnowsGetsTheChangeCommitted() {
        // The entry that ends the change reaches only the voter that it removes; then the leader is lost.
        StoreNode d = cluster.addNode();
        d.start(GROUP, Set.of());
        cluster.askLeader(GROUP, leader -> leader.addLearners(Set.of(d.self)));
        long last = cluster.propose(GROUP, 1, "before ");
        cluster.awaitApplied(GROUP, last);
        cluster.closeWithoutElection(GROUP);
        appendChange(b, last, 1, d);
        appendChange(d, last, 1, d);
        appendChange(c, last, 3, d);
        restart(b, c, d);

        Await.until(
                "a voter of the new configuration leads",
                () -> b.group(GROUP).isLeader() || d.group(GROUP).isLeader());
        cluster.propose(GROUP, 1, "again ");
        assertThat(cluster.leader(GROUP).group(GROUP).membership().voters()).isEqualTo(addresses(a, b, d));
    }

    @Test
    void aLearnerOfOneVoterDoesNotTakeItsLogForCommittedAtTheStart() throws IllegalAccessException {
        GroupId alone = new GroupId(2, 0);
        a.start(alone, Set.of(a.self));
        b.start(alone, Set.of());
        cluster.askLeader(alone, leader -> leader.addLearners(Set.of(b.self)));
        long last = cluster.propose(alone, 5, "entry ");
        Cluster.awaitApplied(b, alone, last);
        a.close();
        b.group(alone).stop();

        b.start(alone, Set.of());
        Node learner = NodeManager.getInstance().get(alone.toString(), Peers.toJraft(b.self));
        assertThat(learner.getLastLogIndex()).isEqualTo(last);
        BallotBox ballots =
                (BallotBox) JraftPatches.field(NodeImpl.class, "ballotBox").get(learner);
        assertThat(ballots.getLastCommittedIndex())
                .as("until a leader tells it")
                .isZero();
    }

    /** Appends the joint configuration that replaces c by {@code newcomer}, then the final one, repeated as each new leader does. */
    private void appendChange(StoreNode node, long after, int entries, StoreNode newcomer) {
        try (CommitLog commitLog = CommitLog.open(
                CommitLogOptions.of(node.directory.resolve("log")).withSegments(16 << 20, 1 << 20),
                (what, cause) -> {})) {
            var log = commitLog.group(GROUP);
            var voters = Peers.toJraft(addresses(a, b, newcomer));
            long term = log.term(after);
            for (int i = 1; i <= entries; i++) {
                var old = Peers.toJraft(i == 1 ? addresses(a, b, c) : Set.<PeerAddress>of());
                var entry = new GroupConfiguration(after + i, term, voters, List.of(), old, List.of());
                ByteBuffer bytes = ByteBuffer.wrap(ConfigurationCodec.encode(entry));
                log.append(List.of(new LogRecord(LogRecord.Kind.CONFIGURATION, after + i, term, bytes)), true);
            }
        }
    }

    @Test
    void aReplicaWhoseEntriesAMajorityLostIsQuarantinedForGood() {
        b.close();
        cluster.awaitApplied(GROUP, cluster.propose(GROUP, 20, "forgotten "));
        c.store().erase(GROUP);
        a.close();
        restart(b);
        c.start(GROUP, cluster.addresses());
        cluster.propose(GROUP, 40, "other ");

        restart(a);
        Await.until("the quarantine", () -> !a.applier(GROUP).quarantines.isEmpty());
        assertThat(a.applier(GROUP).quarantines.get(0)).contains("diverged");
        assertThat(Applier.entries(a.group(GROUP).state())).doesNotContain("other 39");
        cluster.close();
        restart(a);
        assertThat(a.applier(GROUP).quarantines).singleElement().asString().contains("diverged");

        a.store().erase(GROUP);
        assertThat(a.start(GROUP, Set.of()).quarantines).isEmpty();
    }

    /** Moves the replica of {@code leaving} to a new node, and erases it. */
    private StoreNode replace(StoreNode leaving, StoreNode one, StoreNode other) {
        StoreNode newcomer = cluster.addNode();
        newcomer.start(GROUP, Set.of());
        cluster.askLeader(GROUP, leader -> leader.changeVoters(addresses(one, other, newcomer)));
        leaving.store().erase(GROUP);
        return newcomer;
    }

    /** A leader that is closed tells a follower to start an election without a pre-vote, so the follower goes first. */
    private void closeWithoutHandover(StoreNode one, StoreNode other) {
        StoreNode leader = cluster.leader(GROUP);
        (leader == one ? other : one).close();
        leader.close();
    }

    /** Waits until {@code candidate} has asked {@code voter} three times, once more than an election takes. */
    private static void assertNeverLeads(StoreNode candidate, StoreNode voter) {
        Node node = NodeManager.getInstance().get(GROUP.toString(), Peers.toJraft(voter.self));
        RaftNodeOptions options = (RaftNodeOptions) node.getOptions();
        RequestGate gate = options.gate();
        AtomicInteger asked = new AtomicInteger();
        options.gate(request -> {
            asked.addAndGet(request instanceof RequestVoteRequest ? 1 : 0);
            return gate.refusal(request);
        });
        BooleanSupplier leads =
                () -> Stream.of(candidate, voter).map(each -> each.group(GROUP)).anyMatch(RaftGroup::isLeader);
        Await.until("three requests for a vote", () -> asked.get() >= 3 || leads.getAsBoolean());
        assertThat(leads.getAsBoolean()).as("one of them leads").isFalse();
    }

    private static void restart(StoreNode... nodes) {
        Stream.of(nodes).forEach(node -> node.open().start(GROUP, Set.of()));
    }

    private static long hash(StoreNode node) {
        return Applier.hash(node.group(GROUP).state());
    }

    private static Set<PeerAddress> addresses(StoreNode... nodes) {
        return Stream.of(nodes).map(node -> node.self).collect(Collectors.toSet());
    }
}
