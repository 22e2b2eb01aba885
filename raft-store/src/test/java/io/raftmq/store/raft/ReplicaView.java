package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.SnapshotExecutor;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import io.raftmq.store.Membership;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.Vote;
import io.raftmq.store.state.FlushedState;
import io.raftmq.store.transport.JraftPatches;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The private state of one run of a replica, for checks of invariants. It takes no lock that a waiting thread could hold, so on virtual
 * time everything that a caller reads is from one instant. It is not safe on real time.
 */
public final class ReplicaView {
    private static final Field TERM = JraftPatches.field(NodeImpl.class, "currTerm");
    private static final Field VOTED_FOR = JraftPatches.field(NodeImpl.class, "votedId");
    private static final Field CONFIGURATION = JraftPatches.field(NodeImpl.class, "conf");
    private static final Field CONFIGURATIONS = JraftPatches.field(NodeImpl.class, "configManager");
    private static final Field LOCK = JraftPatches.field(NodeImpl.class, "writeLock");
    private static final Field SNAPSHOTS = JraftPatches.field(NodeImpl.class, "snapshotExecutor");
    private static final Field BALLOTS = JraftPatches.field(NodeImpl.class, "ballotBox");
    private static final Field COMMITTED = JraftPatches.field(BallotBox.class, "lastCommittedIndex");
    private static final Field LOGGED = JraftPatches.field(ConfigurationManager.class, "configurations");
    private static final Field CACHE = JraftPatches.field(LogManagerImpl.class, "logsInMemory");
    private static final Field FIRST = JraftPatches.field(LogManagerImpl.class, "firstLogIndex");
    private static final Field LAST = JraftPatches.field(LogManagerImpl.class, "lastLogIndex");
    private static final Field SNAPSHOT = JraftPatches.field(LogManagerImpl.class, "lastSnapshotId");
    private static final Field GROUP = JraftPatches.field(GroupLogStorage.class, "group");
    private static final Field LOG = JraftPatches.field(GroupLogStorage.class, "log");
    private static final Field VOTE = JraftPatches.field(JournalVotes.class, "vote");
    private static final Field HOST = JraftPatches.field(RunningGroup.class, "host");
    private static final Field ADMISSION = JraftPatches.field(RunningGroup.class, "admission");
    private static final Field MEMBERSHIP = JraftPatches.field(RunningGroup.class, "membership");
    private static final Field JOIN_POINT = JraftPatches.field(Admission.class, "joinPoint");
    private static final Field KNOWN = JraftPatches.field(CommittedMembership.class, "known");
    private static final Field KNOWN_TERM = JraftPatches.field(CommittedMembership.class, "knownTerm");

    public final Node node;
    public final PeerId self;
    /** What is on this node's disk, or on its way there. */
    public final GroupLog stored;

    private final GroupServices services;
    private final RunningGroup group;
    private final GroupSnapshots snapshots;

    public ReplicaView(Node node) {
        this.node = node;
        this.self = node.getNodeId().getPeerId();
        this.services = (GroupServices) node.getOptions().getServiceFactory();
        this.group = (RunningGroup) read(GROUP, services.log());
        this.stored = (GroupLog) read(LOG, services.log());
        this.snapshots = (GroupSnapshots) services.snapshots();
    }

    /** Whether the node is a replica of a {@link RaftStore}. */
    public static boolean canView(Node node) {
        return node.getOptions().getServiceFactory() instanceof GroupServices;
    }

    public boolean leads() {
        return node.getNodeState() == State.STATE_LEADER || node.getNodeState() == State.STATE_TRANSFERRING;
    }

    public boolean isCandidate() {
        return node.getNodeState() == State.STATE_CANDIDATE;
    }

    public long term() {
        return (long) read(TERM, node);
    }

    /** The term and vote that JRaft acts on. */
    public Vote vote() {
        PeerId votedFor = (PeerId) read(VOTED_FOR, node);
        return new Vote(term(), votedFor.isEmpty() ? "" : votedFor.toString());
    }

    /** The term and vote that the journal has confirmed. */
    public Vote storedVote() {
        return (Vote) read(VOTE, services.votes());
    }

    public long commitIndex() {
        return (long) read(COMMITTED, read(BALLOTS, node));
    }

    /** The last index that JRaft has passed on to be applied. */
    public long deliveredIndex() {
        return services.logManager().lastAppliedIndex();
    }

    public LogId applied() {
        return new LogId(group.state().appliedIndex(), group.state().appliedTerm());
    }

    public LogId mark() {
        return new LogId(snapshots.mark().index(), snapshots.mark().term());
    }

    public ConfigurationEntry markConfiguration() {
        return snapshots.mark().lastIncluded().toConfigurationEntry();
    }

    /** Whether a power cut now would leave this mark or a later one.  */
    public boolean isMarkFlushed() {
        SnapshotMark mark = snapshots.mark();
        byte[] value = FlushedState.readLocal(host().state(), group.id(), LocalKinds.SNAPSHOT);
        SnapshotMark flushed = value == null ? SnapshotMark.NONE : SnapshotMark.decode(value);
        // A later snapshot can bring an earlier state: a leader offers its own before it has replayed its log.
        return flushed.index() > mark.index()
                || (flushed.index() == mark.index() && flushed.importedUpTo() == mark.importedUpTo());
    }

    public boolean isJoinPointFlushed() {
        return FlushedState.readLocal(host().state(), group.id(), LocalKinds.JOIN_POINT) != null;
    }

    public long flushCount() {
        return host().state().flushCount();
    }

    private HostResources host() {
        return (HostResources) read(HOST, group);
    }

    public long importedUpTo() {
        return snapshots.mark().importedUpTo();
    }

    public boolean syncsBeforeAck() {
        return group.syncBeforeAck();
    }

    /** The end of JRaft's log, which may not be on the disk yet. */
    public LogId last() {
        long index = (long) read(LAST, services.logManager());
        return new LogId(index, termAt(index));
    }

    /** The term of an entry in JRaft's log; 0 if it has none there. */
    public long termAt(long index) {
        LogId snapshot = (LogId) read(SNAPSHOT, services.logManager());
        if (index == snapshot.getIndex()) {
            return snapshot.getTerm();
        }
        if (index < (long) read(FIRST, services.logManager()) || index > (long) read(LAST, services.logManager())) {
            return 0;
        }
        SegmentList<?> cache = (SegmentList<?>) read(CACHE, services.logManager());
        long offset = cache.isEmpty()
                ? -1
                : index - ((LogEntry) cache.peekFirst()).getId().getIndex();
        return offset >= 0 && offset < cache.size()
                ? ((LogEntry) cache.get((int) offset)).getId().getTerm()
                : stored.term(index);
    }

    /** Unlike the other methods, this one may wait. */
    public @Nullable LogEntry entry(long index) {
        return services.logManager().getEntry(index);
    }

    /** Whether the entry is in the log on the disk; {@code synced}: and has been fsynced. */
    public boolean hasStored(long index, long term, boolean synced) {
        return stored.term(index) == term && (!synced || index <= stored.syncedIndex());
    }

    /** The configuration that JRaft acts on. */
    public ConfigurationEntry configuration() {
        return (ConfigurationEntry) read(CONFIGURATION, node);
    }

    /** Whether a thread is between changing the log and updating {@link #configuration}. */
    public boolean isChanging() {
        return read(LOCK, node).toString().contains("Locked by")
                || ((SnapshotExecutor) read(SNAPSHOTS, node)).isInstallingSnapshot();
    }

    /** The configuration entries that JRaft knows to be in its log. */
    @SuppressWarnings("unchecked")
    public List<ConfigurationEntry> loggedConfigurations() {
        return (List<ConfigurationEntry>) read(LOGGED, read(CONFIGURATIONS, node));
    }

    /** The membership that the store reports as committed. */
    public Membership membership() {
        return group.membership();
    }

    public boolean membershipSettled() {
        return group.membershipSettled();
    }

    /** The entry from which {@link #membership} was taken; its index is below 1 if there is none. */
    public LogId membershipId() {
        Object membership = read(MEMBERSHIP, group);
        return new LogId((long) read(KNOWN, membership), (long) read(KNOWN_TERM, membership));
    }

    /** Null while the replica is unconfirmed; index 0 for an initial voter. */
    public @Nullable LogId joinPoint() {
        return read(JOIN_POINT, read(ADMISSION, group)) instanceof JoinPoint point
                ? new LogId(point.index(), point.term())
                : null;
    }

    @Override
    public String toString() {
        return "%s %s: %s (stored %s), log %d to %s, fsynced %d, committed %d, applied %s, mark %s, joined at %s, %s"
                .formatted(
                        self,
                        node.getNodeState(),
                        vote(),
                        storedVote(),
                        stored.firstIndex(),
                        last(),
                        stored.syncedIndex(),
                        commitIndex(),
                        applied(),
                        mark(),
                        joinPoint(),
                        configuration());
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
