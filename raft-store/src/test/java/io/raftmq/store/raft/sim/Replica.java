package io.raftmq.store.raft.sim;

import io.raftmq.store.CommittedEntry;
import io.raftmq.store.GroupListener;
import io.raftmq.store.GroupState;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.Proposal;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.StateBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** One run of one replica. Its state is the last entry with a hash of all entries; it tells the {@link Ledger} all it does. */
final class Replica implements GroupListener {
    private static final byte[] KEY = {1};

    /** What the history wants to know. */
    interface Events {
        void changed();

        void installedSnapshot();

        void quarantined(String why);
    }

    /** The outcome of a proposal. */
    static final class Ack implements Proposal {
        volatile long index;
        volatile boolean failed;

        @Override
        public void failed(boolean certain, String why) {
            failed = true;
        }
    }

    final char node;
    /** 0 unless it leads. */
    volatile long leaderTerm;

    volatile @Nullable String quarantine;

    private final Ledger ledger;
    private final Events events;
    private final Supplier<Optional<RaftGroup>> lookup;
    private volatile @Nullable RaftGroup group;

    Replica(char node, Ledger ledger, Events events, Supplier<Optional<RaftGroup>> lookup) {
        this.node = node;
        this.ledger = ledger;
        this.events = events;
        this.lookup = lookup;
    }

    /** The store may call the listener before it has returned the group. */
    RaftGroup group() {
        RaftGroup known = group;
        if (known == null) {
            known = lookup.get().orElseThrow();
            group = known;
        }
        return known;
    }

    /** The entry with which the state ends. */
    Ledger.Entry last() {
        byte[] value = group().state().get(KEY);
        if (value == null) {
            return Ledger.Entry.NONE;
        }
        ByteBuffer fields = ByteBuffer.wrap(value);
        return new Ledger.Entry(fields.getLong(), fields.getLong(), fields.getLong(), fields.getLong());
    }

    long applied() {
        return group().state().appliedIndex();
    }

    static long checksum(ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(payload.duplicate());
        return crc.getValue();
    }

    @Override
    public void onCommitted(List<CommittedEntry> entries) {
        Ledger.Entry last = last();
        for (CommittedEntry entry : entries) {
            Ledger.Entry next = last.next(entry.index(), entry.term(), checksum(entry.payload()));
            ledger.applies(node, last, next);
            last = next;
        }
        GroupState state = group().state();
        try (StateBatch batch = state.newBatch()) {
            ByteBuffer value = ByteBuffer.allocate(4 * Long.BYTES);
            value.putLong(last.index()).putLong(last.term()).putLong(last.checksum());
            batch.put(KEY, value.putLong(last.stateHash()).array());
            batch.commit(last.index(), last.term());
        }
        for (CommittedEntry entry : entries) {
            if (entry.proposal() instanceof Ack ack) {
                ack.index = entry.index();
            }
        }
        events.changed();
    }

    @Override
    public void onLeaderStart(long term) {
        ledger.serves(node, term, last());
        leaderTerm = term;
        events.changed();
    }

    @Override
    public void onLeaderStop() {
        leaderTerm = 0;
    }

    @Override
    public void onFollow(PeerAddress leader, long term) {}

    @Override
    public void onMembership(Membership membership) {
        events.changed();
    }

    @Override
    public void beforeStateReplaced() {}

    @Override
    public void onStateReplaced() {
        ledger.holds(node, last());
        events.installedSnapshot();
        events.changed();
    }

    @Override
    public void onQuarantined(String why) {
        events.quarantined(why);
        quarantine = why;
        events.changed();
    }
}
