package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.HeldValues;
import io.raftmq.broker.partition.format.layout.HeldKeys;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.held.HeldStore;
import io.raftmq.broker.partition.model.timer.DueIndex;
import io.raftmq.broker.partition.model.timer.DueTimer;
import io.raftmq.broker.partition.model.timer.DueWindow;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.store.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What is held, in the partition's key-value state; its layout is in {@link HeldKeys}. */
public final class HeldTables implements HeldStore, DueIndex {
    private static final byte[] NOTHING = new byte[0];
    private static final long NO_BODY = Long.MAX_VALUE;

    private final StateOverlay state;
    private final TombstoneCover dueRows;
    private final TombstoneCover bodyRows;
    private @Nullable DueWindow window;
    private @Nullable SearchStarts searchStarts;
    /** No body lies below this Raft index. Bodies go from below, and what was deleted would be gone over each time. */
    private long lowestBody;

    // The same for the local log: no body lies from localFrom to before lowestLocal.
    private long localFrom;
    private long lowestLocal;

    HeldTables(StateOverlay state) {
        this.state = state;
        dueRows = new TombstoneCover(state, HeldKeys.due(0, 0), HeldKeys.dueEnd());
        bodyRows = new TombstoneCover(state, HeldKeys.body(0, 0), HeldKeys.bodyEnd());
    }

    /** For reading a state that is not loaded. */
    public static HeldTables of(StateReader state) {
        return new HeldTables(new StateOverlay(state));
    }

    /** Replay calls it at the end of each entry. */
    void flush() {
        dueRows.flush();
        bodyRows.flush();
    }

    /**
     * These are the tables of a leader's view: the window is told of timers that come and go, and bodies are left out. A view
     * knows no Raft index yet, so in it different bodies would have one id; and nothing is decided by them.
     */
    void watch(DueWindow watcher) {
        window = watcher;
    }

    private boolean isView() {
        return window != null;
    }

    @Override
    public @Nullable HeldRun runOf(long heldId) {
        byte[] first = state.get(HeldKeys.run(heldId)); // the usual case, and much cheaper than a search
        if (first != null) {
            return HeldValues.run(heldId, first);
        }
        HeldRun[] found = new HeldRun[1];
        if (heldId > 0) {
            // No run that holds it begins before. What lies there is gone mostly, and would be gone over one by one.
            long from = Math.max(0, heldId - BatchHeader.MAX_HELD_COUNT + 1);
            state.floor(HeldKeys.run(from), HeldKeys.run(heldId), (key, value) -> {
                found[0] = HeldValues.run(HeldKeys.firstOf(key), value);
                return false;
            });
        }
        return found[0] != null && found[0].end() > heldId ? found[0] : null;
    }

    @Override
    public void put(HeldRun run) {
        state.put(HeldKeys.run(run.first()), HeldValues.run(run));
        for (BatchIndex.Entry found : run.hashes()) {
            state.put(HeldKeys.found(found.hash(), run.first() + found.slot()), NOTHING);
        }
        if (run.kind() == BatchKind.TIMED) {
            dueRows.put(HeldKeys.due(run.dueMs(), run.first()), HeldValues.due(run.count()));
            if (window != null) {
                window.added(timer(run));
            }
        }
    }

    @Override
    public void remove(HeldRun run) {
        state.delete(HeldKeys.run(run.first()));
        for (BatchIndex.Entry found : run.hashes()) {
            state.delete(HeldKeys.found(found.hash(), run.first() + found.slot()));
        }
        if (run.kind() == BatchKind.TIMED) {
            dueRows.delete(HeldKeys.due(run.dueMs(), run.first()));
            if (window != null) {
                window.removed(timer(run));
            }
        }
    }

    @Override
    public void forgotten(long heldId) {
        state.put(HeldKeys.forgotten(heldId), NOTHING);
    }

    @Override
    public boolean wasForgotten(long heldId) {
        return state.get(HeldKeys.forgotten(heldId)) != null;
    }

    /** Ids of held messages with that hash of a key or unique id, from one on, at most {@code most}. */
    public List<Long> found(long hash, long from, int most) {
        List<Long> found = new ArrayList<>();
        state.scan(HeldKeys.found(hash, from), HeldKeys.found(hash, Long.MAX_VALUE), (key, value) -> {
            found.add(HeldKeys.heldOf(key));
            return found.size() < most;
        });
        return found;
    }

    /**
     * As {@link #found}, for a hash that may be searched for often.
     *
     * @param nextId the id that the next held message gets
     */
    public List<Long> search(long hash, long from, int most, long nextId) {
        if (searchStarts == null) {
            searchStarts = new SearchStarts();
        }
        long start = searchStarts.get(hash);
        List<Long> found = found(hash, Math.max(from, start), most);
        if (from <= start) {
            searchStarts.put(hash, found.isEmpty() ? nextId : found.get(0));
        }
        return found;
    }

    private static DueTimer timer(HeldRun run) {
        return new DueTimer(run.dueMs(), run.first(), run.count());
    }

    @Override
    public void scan(long fromDueMs, long fromFirst, Predicate<DueTimer> taker) {
        byte[] from = HeldKeys.due(Math.max(0, fromDueMs), Math.max(0, fromFirst));
        state.scan(
                from,
                HeldKeys.dueEnd(),
                (key, value) ->
                        taker.test(new DueTimer(HeldKeys.firstOf(key), HeldKeys.heldOf(key), HeldValues.due(value))));
    }

    @Override
    public @Nullable Body body(BodyId id, boolean mayHaveMoved) {
        if (isView()) {
            return null;
        }
        byte[] moved = mayHaveMoved ? state.get(HeldKeys.moved(id.raftIndex(), id.position())) : null;
        BodyId now = moved == null ? id : HeldValues.place(moved);
        byte[] value = state.get(HeldKeys.body(now.raftIndex(), now.position()));
        return value == null ? null : HeldValues.body(now.raftIndex(), now.position(), value);
    }

    @Override
    public void put(@Nullable Body before, Body body) {
        if (isView()) {
            return;
        }
        boolean moves =
                before != null && (before.raftIndex() != body.raftIndex() || before.position() != body.position());
        if (moves && before != null) {
            bodyRows.delete(HeldKeys.body(before.raftIndex(), before.position()));
            state.put(
                    HeldKeys.moved(body.id().raftIndex(), body.id().position()),
                    HeldValues.place(body.raftIndex(), body.position()));
        }
        bodyRows.put(HeldKeys.body(body.raftIndex(), body.position()), HeldValues.body(body));
        lowestBody = Math.min(lowestBody, body.raftIndex());
        if (body.raftIndex() >= localFrom) {
            lowestLocal = Math.min(lowestLocal, body.raftIndex());
        }
    }

    @Override
    public void remove(Body body) {
        if (isView()) {
            return;
        }
        bodyRows.delete(HeldKeys.body(body.raftIndex(), body.position()));
        if (body.isMoved()) {
            state.delete(HeldKeys.moved(body.id().raftIndex(), body.id().position()));
        }
    }

    /** The lowest Raft index with a body from {@code index} on, or Long.MAX_VALUE. Cheapest for 0 and for an index that only rises. */
    public long lowestBodyFrom(long index) {
        if (index == 0) {
            bodies(body -> false);
            return lowestBody;
        }
        long[] lowest = {NO_BODY};
        bodies(index < localFrom ? index : Math.max(index, lowestLocal), NO_BODY, body -> {
            lowest[0] = body.raftIndex();
            return false;
        });
        localFrom = index;
        lowestLocal = lowest[0];
        return lowestLocal;
    }

    /** Visits the bodies from Raft index {@code from} to before {@code end}, until {@code taker} returns false. */
    public void bodies(long from, long end, Predicate<Body> taker) {
        if (from < end) {
            state.scan(
                    HeldKeys.body(from, 0),
                    HeldKeys.body(end, 0),
                    (key, value) ->
                            taker.test(HeldValues.body(HeldKeys.firstOf(key), HeldKeys.positionOf(key), value)));
        }
    }

    /** Hands out the bodies by where they lie now, the lowest first, until {@code taker} says no. */
    public void bodies(Predicate<Body> taker) {
        if (lowestBody == NO_BODY) {
            return;
        }
        long[] lowest = {NO_BODY};
        state.scan(HeldKeys.body(lowestBody, 0), HeldKeys.bodyEnd(), (key, value) -> {
            lowest[0] = Math.min(lowest[0], HeldKeys.firstOf(key));
            return taker.test(HeldValues.body(HeldKeys.firstOf(key), HeldKeys.positionOf(key), value));
        });
        lowestBody = lowest[0];
    }

    /** As without {@code from}, but only from where that lies on. */
    public void bodies(Body from, Predicate<Body> taker) {
        state.scan(
                HeldKeys.body(from.raftIndex(), from.position()),
                HeldKeys.bodyEnd(),
                (key, value) -> taker.test(HeldValues.body(HeldKeys.firstOf(key), HeldKeys.positionOf(key), value)));
    }
}
