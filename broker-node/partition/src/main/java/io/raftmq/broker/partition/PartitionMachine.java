package io.raftmq.broker.partition;

import io.raftmq.broker.partition.decide.PartitionLeader;
import io.raftmq.broker.partition.decide.TailAllowance;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.decide.common.QueueReaders;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.model.OffsetReuse;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.StateSizes;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.partition.query.DeadLetterQueues;
import io.raftmq.broker.partition.query.GroupLedgers;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.query.MessageStories;
import io.raftmq.broker.partition.query.OwedMessages;
import io.raftmq.broker.partition.query.ProducerProgress;
import io.raftmq.broker.partition.query.StoredMessages;
import io.raftmq.broker.partition.query.WaitingMessages;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.Producers;
import io.raftmq.broker.partition.state.StateUsage;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a partition. {@link #replay} is the only thing that changes its state. The order of use on a
 * partition's thread:
 *
 * <ol>
 *   <li>{@link #load} at the start and after a snapshot was installed;
 *   <li>for each run of committed entries: a new batch, {@link #replay} each into it, {@link #answerSettled()}, commit the
 *       batch, then {@link #tellSettled()}; nothing else is called between the first replay and the commit;
 *   <li>while leading: {@link #startLeading}, requests to the {@link PartitionLeader}, {@link #stopLeading}.
 * </ol>
 *
 * Not thread-safe.
 */
public final class PartitionMachine {
    private final PartitionLimits limits;
    private final Function<String, GroupSettings> settings;
    private final IntSupplier featureLevel;
    private final Deque<ProposedEntry> settled = new ArrayDeque<>();
    private @Nullable LoadedState loaded;
    private @Nullable PartitionLeader leader;
    private long lastTerm;
    /** Leases given in that term, so that none of their ids is given twice. */
    private long lastLeases;

    /** A machine for groups whose settings are the defaults. */
    public PartitionMachine(PartitionLimits limits) {
        this(limits, group -> GroupSettings.DEFAULT);
    }

    /** A machine in a cluster at the highest feature level. */
    public PartitionMachine(PartitionLimits limits, Function<String, GroupSettings> settings) {
        this(limits, settings, () -> FeatureLevel.SUPPORTED);
    }

    /**
     * A machine that remembers nothing yet; {@link #load} comes next.
     *
     * @param settings of a consumer group as they are now; asked by the leader only, replay needs none
     * @param featureLevel the cluster's; also asked by the leader only
     */
    public PartitionMachine(
            PartitionLimits limits, Function<String, GroupSettings> settings, IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
        this.limits = limits;
        this.settings = settings;
    }

    /**
     * Reads the state. The reader is kept: queue entries are read from it when asked for, so it must go on showing the
     * state as last committed. Ends a leadership that was not stopped.
     *
     * @throws UnreadableEntryException if the state is of a newer format or damaged
     */
    public void load(StateReader reader) {
        stopLeading();
        loaded = new LoadedState(reader);
    }

    /**
     * Replays one committed entry.
     *
     * @param payload the entry's bytes between position and limit; not kept
     * @param out where the changes go; its batch is committed before anything else is asked of this machine
     * @return false if the entry was without effect: it was decided on top of one that never made it into the log, or a
     *     snapshot that holds it overtook it
     * @throws UnreadableEntryException if it is of a newer format or damaged; the replica must stop, and what was put
     *     into {@code out} must not be committed
     */
    public boolean replay(long raftIndex, long term, ByteBuffer payload, StateWriter out) {
        LoadedState to = loaded();
        PartitionHead head = to.state.head;
        if (raftIndex <= head.lastIndex()) {
            return false;
        }
        EntryReader entry = new EntryReader(payload);
        boolean effective = entry.ordinal() == head.chainNextIn(term);
        if (effective) {
            to.apply(entry, raftIndex, term, out, to.state::apply);
        }
        if (leader != null && leader.term() == term) {
            leader.pipeline().replayed(entry.ordinal(), effective);
        }
        return effective;
    }

    /**
     * Tells those who wait for nothing but the outcome of what has settled. What was replayed is on the disks of a majority, so they
     * need not wait until this replica's state is written, too.
     */
    public void answerSettled() {
        settled.forEach(ProposedEntry::answer);
    }

    /** Tells those who waited for entries that have settled since the last call. Called after each commit or failure. */
    public void tellSettled() {
        if (loaded != null) {
            loaded.state.overlay.committed();
            loaded.state.groups.dormant().committed();
        }
        for (ProposedEntry entry = settled.poll(); entry != null; entry = settled.poll()) {
            entry.tell();
        }
    }

    /**
     * This replica leads from now on; every entry of earlier terms that was committed has been replayed. It may lead twice
     * in one term, when it was to hand leadership over and nobody took it; then every entry handed out in that term must
     * have been replayed, or have failed, before.
     *
     * @throws IllegalArgumentException if it led in a later term before
     */
    public PartitionLeader startLeading(long term) {
        if (term < lastTerm) {
            throw new IllegalArgumentException("term " + term + " after term " + lastTerm);
        }
        stopLeading();
        long leases = term == lastTerm ? lastLeases : 0;
        lastTerm = term;
        LoadedState over = loaded();
        Pipeline pipeline = new Pipeline(term, leases, limits, featureLevel, over.state, settled::add);
        leader = new PartitionLeader(
                pipeline, over.state, over.queue, over.reader, over.checkpoints, settings, featureLevel);
        return leader;
    }

    /** Leadership ended: entries in flight settle as UNKNOWN, decided ones never handed out as WITHOUT_EFFECT. */
    public void stopLeading() {
        if (leader != null) {
            lastLeases = leader.pipeline().leases();
            leader.pipeline().end();
            state().lite.dropReady();
            leader = null;
        }
    }

    /** The leader's side, or null when this replica does not lead. */
    public @Nullable PartitionLeader leader() {
        return leader;
    }

    /** The offset the next stored message gets. */
    public long endOffset() {
        return state().head.endOffset();
    }

    /** Where recent recoveries cut the history. */
    public OffsetReuse reuse() {
        return state().head.reuse();
    }

    /** The oldest retained offset; equal to {@link #endOffset()} when nothing is retained. */
    public long logStartOffset() {
        return state().head.logStart();
    }

    /** Bytes of the retained batches. */
    public long retainedBytes() {
        return state().head.storedBytes() - state().head.trimmedBytes();
    }

    /** How group time maps to the clocks. */
    public Timeline timeline() {
        return leader == null ? state().head.timeline() : leader.time().timeline();
    }

    /** Group time of the last entry, ms; never goes back. 0 before the first. */
    public long groupTimeMs() {
        return state().head.groupTimeMs();
    }

    /**
     * The lowest Raft index this partition still refers to, in the log or in the archive. The one that its queue needs,
     * or that of the lowest body.
     */
    public long trimmableRaftIndex() {
        return archive().trimmableRaftIndex();
    }

    /** Where the local log may be cut. */
    public long localRaftIndex() {
        return archive().localRaftIndex();
    }

    public Archive archive() {
        return loaded().archive;
    }

    /**
     * The lowest Raft index the queue needs for what was stored there: that of the first retained messages; with none, the
     * one after the last entry that took effect.
     */
    public long queueRaftIndex() {
        return state().head.queueRaftIndex();
    }

    /**
     * What a full disk may take: all but the newest batch, or with an archive only what is archived. Bodies that lie in front of the queue
     * stay until they are carried.
     */
    public SpareEntries spareEntries() {
        long queue = queueRaftIndex();
        if (!archive().isEmpty()) {
            long local = localRaftIndex();
            return new SpareEntries(
                    local, Math.max(local, queue), Math.max(queue, archive().archivedTo() + 1));
        }
        QueueEntry newest = messages().floor(endOffset() - 1);
        return new SpareEntries(trimmableRaftIndex(), queue, newest == null ? queue : newest.queuedIndex());
    }

    /** At most {@code most} of the producers with ids above {@code id}, by id. */
    public List<ProducerProgress> producersAbove(long id, int most) {
        return state().producers instanceof Producers.Applied applied
                ? applied.above(id, most).stream()
                        .map(known -> new ProducerProgress(
                                known.id(), known.epoch(), known.nextSequence(), known.unqueued(), known.lastTimeMs()))
                        .toList()
                : List.of();
    }

    /** How many producers are remembered. */
    public int producers() {
        return state().producers.size();
    }

    /** Dedupe keys remembered. */
    public long dedupeKeys() {
        return StateUsage.dedupeKeys(state());
    }

    /** Claims held, those kept as succeeded included. */
    public long claims() {
        return StateUsage.claims(state());
    }

    public StateSizes stateSizes() {
        return StateUsage.sizes(state());
    }

    /** The messages in the queue. */
    public StoredMessages messages() {
        return loaded().messages;
    }

    /** The messages that are to join the queue later. */
    public WaitingMessages waiting() {
        return loaded().waiting;
    }

    /** The messages before the queue's start that groups are still owed. */
    public OwedMessages owed() {
        LoadedState from = loaded();
        return new OwedMessages(from.state, new MessagePlaces(from.reader, from.state, from.queue));
    }

    /** The groups that have more parked messages than a trim keeps, and the offset from which each may lose some. */
    public Map<String, Long> unprotectedOffsets() {
        return TailAllowance.unprotectedOffsets(state(), limits);
    }

    /** Where the consumer groups stand. */
    public GroupStandings groups() {
        return loaded().groups;
    }

    /** What the reader of a group that commits offsets has taken from this leader; null if there is no such reader. */
    public QueueReaders.@Nullable Holding holding(String group, long nowMs) {
        PartitionLeader leading = leader();
        CommittedOffset committed = Objects.requireNonNullElse(groups().committed(group), CommittedOffset.NOTHING);
        return leading == null || groups().takesLeases(group)
                ? null
                : leading.reads().readers().holding(group, committed, logStartOffset(), endOffset(), nowMs);
    }

    /** What became of each group's messages. */
    public GroupLedgers ledgers() {
        return new GroupLedgers(state());
    }

    /** What the groups' dead letter queues hold. */
    public DeadLetterQueues deadLetters() {
        return loaded().deadLetters;
    }

    /** Tells messages' stories. */
    public MessageStories stories() {
        LoadedState from = loaded();
        return new MessageStories(from.reader, from.state, from.queue);
    }

    private PartitionState state() {
        return loaded().state;
    }

    private LoadedState loaded() {
        if (loaded == null) {
            throw new IllegalStateException("the partition's state was not loaded");
        }
        return loaded;
    }
}
