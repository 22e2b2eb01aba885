package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.state.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The messages that retention has passed and that some group has yet to ack: leased, waiting for a retry in memory or spilled, parked behind
 * their message group, or resent from the dead letter queue. Reads the applied state.
 */
public final class OwedMessages {
    private final PartitionState state;
    private final MessagePlaces places;
    private final List<ConsumerGroup> groups;

    /** One message; the entry that holds it is null if the state lacks its location */
    public record Owed(long offset, @Nullable QueueEntry entry, List<String> groups) {}

    public OwedMessages(PartitionState state, MessagePlaces places) {
        this.state = state;
        this.places = places;
        groups = new ArrayList<>(state.groups.held());
        state.groups
                .dormant()
                .matching(group -> group.outstanding() > 0)
                .forEach(group -> groups.add(state.groups.read(group)));
    }

    /** The offset that separates those stored before a time from the others; the queue's start if there are no others. */
    public long offsetForTime(long timeMs) {
        long low = 0;
        long high = state.head.logStart();
        while (low < high) {
            long middle = low + (high - low) / 2;
            Owed owed = next(middle);
            QueueEntry entry = owed == null ? null : owed.entry();
            if (entry == null || state.head.timeline().toClock(entry.storeTimeMs()) >= timeMs) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return next(low) == null ? state.head.logStart() : low;
    }

    /** The first one from an offset on; null if there is none. */
    public @Nullable Owed next(long from) {
        TreeMap<Long, List<ConsumerGroup>> byFirst = new TreeMap<>();
        for (ConsumerGroup group : groups) {
            if (from < state.head.logStart() && !DeadLetterNames.isReader(group.name())) {
                for (Run run : group.outstanding().within(from, state.head.logStart(), 1)) {
                    byFirst.computeIfAbsent(run.first(), first -> new ArrayList<>())
                            .add(group);
                }
            }
        }
        Map.Entry<Long, List<ConsumerGroup>> first = byFirst.firstEntry();
        return first == null
                ? null
                : new Owed(
                        first.getKey(),
                        places.floor(first.getValue().get(0), first.getKey()),
                        first.getValue().stream()
                                .map(ConsumerGroup::name)
                                .sorted()
                                .toList());
    }
}
