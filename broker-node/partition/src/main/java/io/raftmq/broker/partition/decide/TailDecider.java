package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.SpillRecord.SpillTails;
import io.raftmq.broker.partition.model.Delivery;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.state.QueueIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;

/**
 * Keeps parked messages from filling a group's table in memory, by giving their lanes tails in the stored state. Replay appends a
 * lane's later messages to its tail, and brings them back in order, without further records.
 */
final class TailDecider {
    private static final int SPILL_FROM_PERCENT = 75;
    private static final int SPILL_TO_PERCENT = 50;
    /** Fewer parked messages are not worth a pass over all lanes, until the table is full. */
    private static final int MIN_PARKED_PERCENT = 10;

    private static final int LANES_PER_RECORD = 1_000;

    private record Parked(long lane, int runs, int messages) {}

    private final Pipeline pipeline;
    private final QueueIndex queue;
    private final BooleanSupplier allowed;
    /** An entry ends with its group, or with the leader's view. */
    private final Map<ConsumerGroup, Lookahead> lookaheads = new WeakHashMap<>();

    /** @param allowed whether every node can replay tails */
    TailDecider(Pipeline pipeline, QueueIndex queue, BooleanSupplier allowed) {
        this.pipeline = pipeline;
        this.queue = queue;
        this.allowed = allowed;
    }

    boolean isAllowed() {
        return allowed.getAsBoolean();
    }

    /** Whether room can be made when a message needs it. All messages of an orderly group wait for each other anyway. */
    boolean canMakeRoom(ConsumerGroup group, Delivery delivery) {
        return group.lanes().residentParkedRuns() > 0 && !delivery.orderly() && isAllowed();
    }

    /** Makes room for a receive that wants more messages, if parked ones hold those up. */
    void makeRoom(ConsumerGroup group, Delivery delivery) {
        Lookahead known = lookaheads.get(group);
        if (known != null) {
            known.cancelLook();
        }
        TableRoom room = new TableRoom(group, pipeline.limits());
        if (canMakeRoom(group, delivery)
                && !room.isBelow(room.hasParked(MIN_PARKED_PERCENT) ? SPILL_FROM_PERCENT : 100)
                && lookaheads
                        .computeIfAbsent(group, absent -> new Lookahead(queue))
                        .isHeldUp(group, delivery.timeMs())) {
            spillLongest(group, delivery.timeMs());
        }
    }

    /** When a receive that found nothing should try again to make room; Long.MAX_VALUE if never. */
    long nextLookMs(ConsumerGroup group) {
        Lookahead known = lookaheads.get(group);
        return known == null ? Long.MAX_VALUE : known.nextLookMs();
    }

    /** Spills the messages that are parked behind these waiting retries. */
    void spillBehind(ConsumerGroup group, List<Run> retries, long time) {
        if (isAllowed()) {
            List<Long> lanes = retries.stream()
                    .map(Run::lane)
                    .filter(lane -> lane != Delivery.WHOLE_PARTITION
                            && !group.lanes().residentParked(lane).isEmpty())
                    .toList();
            spill(group, lanes, time);
        }
    }

    /** Brings a table that is above its limits, as that of a new clone can be, back within them. */
    void spillExcess(ConsumerGroup group, long time) {
        TableRoom room = new TableRoom(group, pipeline.limits());
        if ((room.runsAbove(100) > 0 || room.messagesAbove(100) > 0) && isAllowed()) {
            spillLongest(group, time);
        }
    }

    private void spillLongest(ConsumerGroup group, long time) {
        TableRoom room = new TableRoom(group, pipeline.limits());
        int runs = room.runsAbove(SPILL_TO_PERCENT);
        int messages = room.messagesAbove(SPILL_TO_PERCENT);
        List<Parked> candidates = new ArrayList<>();
        for (long lane : group.lanes().resident()) {
            List<Run> parked = group.lanes().residentParked(lane);
            if (!parked.isEmpty()) {
                candidates.add(new Parked(
                        lane,
                        parked.size(),
                        parked.stream().mapToInt(Run::count).sum()));
            }
        }
        candidates.sort(Comparator.comparingInt(Parked::messages).reversed().thenComparingLong(Parked::lane));
        List<Long> lanes = new ArrayList<>();
        for (Parked each : candidates) {
            if (runs < 0 && messages < 0) {
                break;
            }
            lanes.add(each.lane());
            runs -= each.runs();
            messages -= each.messages();
        }
        spill(group, lanes, time);
    }

    private void spill(ConsumerGroup group, List<Long> lanes, long time) {
        for (int from = 0; from < lanes.size(); from += LANES_PER_RECORD) {
            pipeline.append(
                    new SpillTails(
                            group.number(), lanes.subList(from, Math.min(lanes.size(), from + LANES_PER_RECORD))),
                    time);
        }
    }
}
