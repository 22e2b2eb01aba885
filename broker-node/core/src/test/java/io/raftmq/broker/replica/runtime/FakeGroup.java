package io.raftmq.broker.replica.runtime;

import io.raftmq.store.CommittedEntry;
import io.raftmq.store.CopyLag;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupListener;
import io.raftmq.store.LentPayload;
import io.raftmq.store.LogSlice;
import io.raftmq.store.Membership;
import io.raftmq.store.NotLeaderException;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.Proposal;
import io.raftmq.store.RaftGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** A group of one replica whose commits the test makes happen, or fail, one by one. Thread-safe. */
public final class FakeGroup implements RaftGroup {
    record Proposed(ByteBuffer payload, long term, Proposal proposal) {}

    public static final PeerAddress SELF = new PeerAddress("127.0.0.1", 1, 0);

    private final @Nullable GroupListener listener;
    private final FakeState state = new FakeState();
    private final List<Proposed> proposed = new ArrayList<>();
    /** The changes of the membership that were begun and not ended, and their names. */
    public final Map<String, CompletableFuture<Void>> changes = new LinkedHashMap<>();

    /** Payloads of entries that memory has, by their index. */
    public final Map<Long, ByteBuffer> inMemory = new HashMap<>();

    /** Payloads of entries that the log lends, by their index; one that is given back is gone from here. */
    public final Map<Long, ByteBuffer> lendable = new HashMap<>();

    public final Map<Long, ByteBuffer> small = new HashMap<>();

    public Membership membership = new Membership(Set.of(SELF), Set.of());
    public boolean membershipSettled = true;
    volatile CompletableFuture<Void> barrier = CompletableFuture.failedFuture(new NotLeaderException("planted"));
    public final Map<PeerAddress, CopyLag> copyLags = new HashMap<>();
    public boolean leads = true;
    public GroupId id = new GroupId(1, 0);
    /** What who asks whether the replica has caught up is given. */
    public CompletableFuture<Void> caughtUp = CompletableFuture.failedFuture(new NotLeaderException("planted"));

    private long lastIndex;
    private volatile long trimmedTo;
    /** Who was last asked to take over. */
    volatile @Nullable PeerAddress successor;

    volatile CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);

    /** A group that nobody listens to: nothing can be committed. */
    public FakeGroup() {
        this.listener = null;
    }

    public FakeGroup(GroupListener listener) {
        this.listener = listener;
    }

    synchronized List<Proposed> open() {
        return List.copyOf(proposed);
    }

    /** Commits everything proposed and not settled yet. */
    public void commitAll() {
        List<CommittedEntry> entries = new ArrayList<>();
        synchronized (this) {
            for (Proposed each : proposed) {
                entries.add(new CommittedEntry(++lastIndex, each.term, each.payload, each.proposal));
            }
            proposed.clear();
        }
        if (!entries.isEmpty()) {
            Objects.requireNonNull(listener).onCommitted(entries);
        }
    }

    /** Fails everything proposed and not settled yet. */
    void failAll(boolean certain) {
        List<Proposed> failing;
        synchronized (this) {
            failing = List.copyOf(proposed);
            proposed.clear();
        }
        failing.forEach(each -> each.proposal.failed(certain, "planted"));
    }

    @Override
    public synchronized void propose(ByteBuffer payload, long expectedTerm, Proposal proposal) {
        proposed.add(new Proposed(payload, expectedTerm, proposal));
    }

    @Override
    public GroupId id() {
        return id;
    }

    @Override
    public PeerAddress self() {
        return SELF;
    }

    @Override
    public boolean isLeader() {
        return leads;
    }

    @Override
    public Optional<PeerAddress> leader() {
        return Optional.of(SELF);
    }

    @Override
    public FakeState state() {
        return state;
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        return barrier;
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return caughtUp;
    }

    @Override
    public LogSlice slice(long index) {
        throw new EntryGoneException("planted");
    }

    @Override
    public void readTogether(long[] indexes, ObjIntConsumer<ByteBuffer> sink) {
        for (int i = 0; i < indexes.length; i++) {
            ByteBuffer payload = small.get(indexes[i]);
            if (payload != null) {
                sink.accept(payload.duplicate(), i);
            }
        }
    }

    @Override
    public Optional<LentPayload> borrow(long index) {
        return Optional.ofNullable(lendable.get(index)).map(payload -> new LentPayload() {
            @Override
            public ByteBuffer bytes() {
                return payload.duplicate();
            }

            @Override
            public void close() {
                lendable.remove(index);
            }
        });
    }

    @Override
    public Optional<ByteBuffer> recent(long index) {
        return Optional.ofNullable(inMemory.get(index));
    }

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public long logBytes() {
        return 0;
    }

    @Override
    public void trim(long firstKept) {
        trimmedTo = firstKept;
    }

    /** The first entry that was to be kept at the last trim; 0 before. */
    long trimmedTo() {
        return trimmedTo;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        successor = to;
        return transfer;
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public boolean membershipSettled() {
        return membershipSettled;
    }

    @Override
    public CompletableFuture<Void> addLearners(Set<PeerAddress> learners) {
        return begin("addLearners");
    }

    @Override
    public CompletableFuture<Void> removeLearners(Set<PeerAddress> learners) {
        return begin("removeLearners");
    }

    @Override
    public CompletableFuture<Void> changeVoters(Set<PeerAddress> voters) {
        return begin("changeVoters");
    }

    private CompletableFuture<Void> begin(String change) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        changes.put(change, done);
        return done;
    }

    @Override
    public Optional<Long> lag(PeerAddress peer) {
        return Optional.of(0L);
    }

    @Override
    public Optional<CopyLag> copyLag(PeerAddress learner) {
        return Optional.ofNullable(copyLags.get(learner));
    }

    @Override
    public void holdBack(boolean on) {}

    @Override
    public void stop() {}
}
