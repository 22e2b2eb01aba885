package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The subscribed lanes of one group that have unfinished messages, by member and due time. It is a cache of the applied state: built in
 * steps, and then kept current by replay. Idle lanes and those without a subscriber are not in it.
 */
public final class LiteReady {
    private static final Comparator<Lane> IN_TURN =
            Comparator.comparingLong(Lane::dueMs).thenComparingLong(Lane::turn);

    private static final int FILTER_BITS = 1 << 16;

    /** @param dueMs when its lease or backoff ends, or since when it has been free */
    public record Lane(
            long id, List<String> members, long dueMs, long turn, long unreached, long outstanding, long oldest) {}

    /** What the current entry has queued in one lane. */
    private record Arrival(long first, long messages) {
        Arrival plus(Arrival later) {
            return new Arrival(first, messages + later.messages);
        }
    }

    private final LiteState state;
    private final PartitionHead head;
    private final ConsumerGroup group;
    private final int generation;
    private final Map<Long, Lane> lanes = new HashMap<>();
    private final Map<String, NavigableSet<Lane>> byMember = new HashMap<>();
    /** A Bloom filter of the subscribed lanes that have been read, so that a send to another costs no read. */
    private final BitSet subscribed = new BitSet();

    private int bitsSet;
    private Set<Long> changed = new LinkedHashSet<>();
    private Map<Long, Arrival> arrivals = new LinkedHashMap<>();
    private long builtTo;
    private boolean built;
    private long turns;
    private long unreached;
    private long outstanding;
    private boolean unattended;

    LiteReady(LiteState state, PartitionHead head, ConsumerGroup group) {
        this.state = state;
        this.head = head;
        this.group = group;
        generation = group.liteGeneration();
    }

    /** Reads up to so many further subscribed lanes. Returns whether all have been read. */
    public boolean build(int maxLanes) {
        if (!built && state.index.isComplete()) {
            List<Long> page = state.subscriptions.lanes(group.number(), builtTo, maxLanes);
            for (long lane : page) {
                update(lane);
                builtTo = lane;
            }
            built = page.size() < maxLanes;
        }
        return built;
    }

    public long unreached() {
        return unreached;
    }

    public long outstanding() {
        return outstanding;
    }

    /** The lowest unfinished offset, or -1. It visits every lane. */
    public long oldest() {
        return lanes.values().stream().mapToLong(Lane::oldest).min().orElse(-1);
    }

    /** Whether the leader has heard from no member for as long as subscriptions last. Replay does not read it. */
    public boolean isUnattended() {
        return unattended;
    }

    public void setUnattended(boolean value) {
        unattended = value;
    }

    public Collection<Lane> lanes() {
        return Collections.unmodifiableCollection(lanes.values());
    }

    /** The member's lanes that are due, longest first. */
    public NavigableSet<Lane> due(String member, long timeMs) {
        NavigableSet<Lane> own = byMember.get(member);
        return own == null ? Collections.emptyNavigableSet() : own.headSet(lastAt(timeMs), true);
    }

    /** The next time after this one at which the member may have more; Long.MAX_VALUE if there is none. */
    public long nextDueMs(String member, long timeMs) {
        if (!built) {
            return timeMs + 1;
        }
        NavigableSet<Lane> own = byMember.get(member);
        Lane next = own == null ? null : own.higher(lastAt(timeMs));
        return next == null ? Long.MAX_VALUE : next.dueMs();
    }

    /** Makes a lane due before its ack is applied, so that the next lease can join the ack's entry. */
    public void expectFree(long id, long timeMs) {
        Lane lane = remove(id);
        if (lane != null) {
            add(new Lane(id, lane.members(), timeMs, turns++, lane.unreached(), lane.outstanding(), lane.oldest()));
        }
    }

    boolean isOf(@Nullable ConsumerGroup current) {
        return current == group && generation == group.liteGeneration();
    }

    void changed(long lane) {
        changed.add(lane);
    }

    void queued(LaneRun run) {
        if (subscribed.get(Math.floorMod(run.lane(), FILTER_BITS))) {
            arrivals.merge(run.lane(), new Arrival(run.first(), run.count()), Arrival::plus);
        }
    }

    void flush() {
        if (!arrivals.isEmpty()) {
            arrivals.forEach(this::addArrival);
            arrivals = new LinkedHashMap<>();
        }
        if (!changed.isEmpty()) {
            changed.forEach(this::update);
            changed = new LinkedHashSet<>();
            if (bitsSet > FILTER_BITS / 8 && bitsSet > 4 * state.subscriptions.count(group.number())) {
                // Most bits are of former subscriptions.
                subscribed.clear();
                bitsSet = 0;
                builtTo = 0;
                built = false;
            }
        }
    }

    /** It spares a send the reads of the index: a subscribed lane that is not listed had no unfinished message. */
    private void addArrival(long id, Arrival arrival) {
        if (!built || changed.contains(id)) {
            changed(id);
            return;
        }
        Lane lane = remove(id);
        if (lane != null) {
            long waiting = lane.unreached() + arrival.messages();
            add(new Lane(id, lane.members(), lane.dueMs(), lane.turn(), waiting, lane.outstanding(), lane.oldest()));
            return;
        }
        List<String> members = state.subscriptions.subscribers(group.number(), id);
        if (!members.isEmpty()) {
            add(new Lane(id, members, head.groupTimeMs(), turns++, arrival.messages(), 0, arrival.first()));
        }
    }

    private void update(long id) {
        Lane before = remove(id);
        List<String> members = state.subscriptions.subscribers(group.number(), id);
        if (members.isEmpty()) {
            return;
        }
        int bit = Math.floorMod(id, FILTER_BITS);
        bitsSet += subscribed.get(bit) ? 0 : 1;
        subscribed.set(bit);
        long position = state.position(group, id);
        long waiting = state.index.count(id, position, head.endOffset());
        List<Run> runs = group.lanes().runs(id);
        if (!runs.isEmpty()) {
            Run first = runs.get(0);
            add(new Lane(
                    id,
                    members,
                    first.deadlineMs(),
                    turns++,
                    waiting,
                    runs.stream().mapToLong(Run::count).sum(),
                    first.first()));
        } else if (waiting > 0) {
            long first = state.index.next(id, position, 1).get(0).first();
            // New messages must not send a waiting lane to the back.
            add(
                    before != null && before.outstanding() == 0
                            ? new Lane(id, members, before.dueMs(), before.turn(), waiting, 0, first)
                            : new Lane(id, members, head.groupTimeMs(), turns++, waiting, 0, first));
        }
    }

    private void add(Lane lane) {
        lanes.put(lane.id(), lane);
        lane.members()
                .forEach(member -> byMember.computeIfAbsent(member, absent -> new TreeSet<>(IN_TURN))
                        .add(lane));
        unreached += lane.unreached();
        outstanding += lane.outstanding();
    }

    private @Nullable Lane remove(long id) {
        Lane lane = lanes.remove(id);
        if (lane != null) {
            for (String member : lane.members()) {
                NavigableSet<Lane> own = Objects.requireNonNull(byMember.get(member));
                own.remove(lane);
                if (own.isEmpty()) {
                    byMember.remove(member);
                }
            }
            unreached -= lane.unreached();
            outstanding -= lane.outstanding();
        }
        return lane;
    }

    private static Lane lastAt(long timeMs) {
        return new Lane(0, List.of(), timeMs, Long.MAX_VALUE, 0, 0, 0);
    }
}
