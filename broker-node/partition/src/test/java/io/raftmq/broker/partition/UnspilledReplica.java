package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.SpillRecord;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.state.Changes;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.StateLoader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Replays a log without its spills, all in memory. Spilling must change nothing that a group's table says of any message. */
final class UnspilledReplica {
    private final PartitionState state = new StateLoader(new TestState()).load();
    int entries;
    int spills;
    int tailSpills;

    void replay(long term, ByteBuffer payload) {
        entries++;
        EntryReader entry = new EntryReader(payload);
        if (entry.ordinal() != state.head.chainNextIn(term)) {
            return;
        }
        state.head.entry(entries, term, entry.groupTimeMs());
        while (entry.hasNext()) {
            PartitionRecord record = entry.next();
            if (record instanceof SpillRecord) {
                spills++;
                tailSpills += record instanceof SpillRecord.SpillTails ? 1 : 0;
            } else {
                long time = state.head.groupTimeMs();
                state.apply(
                        record,
                        new PartitionState.At(entries, term, time, entry.bodyPosition(), entry.bodyLength()),
                        Changes.NONE);
            }
        }
    }

    void compare(ConsumerGroup group) {
        ConsumerGroup expected = state.groups.find(group.name(), 0);
        assertThat(messages(group))
                .as("the stored deliveries, against a replica that never spills")
                .isEqualTo(messages(expected));
        assertThat(group.outstanding().messages())
                .isEqualTo(expected.outstanding().messages());
        assertThat(group.outstanding().nextDeadline())
                .isEqualTo(expected.outstanding().nextDeadline());
        assertThat(group.lanes().counts()).isEqualTo(expected.lanes().counts());
        for (long lane : expected.lanes().resident()) {
            assertThat(firstOfLane(group, lane))
                    .as("the stored deliveries of lane %s", lane)
                    .isEqualTo(firstOfLane(expected, lane));
        }
    }

    private static List<Long> firstOfLane(ConsumerGroup group, long lane) {
        long head = group.lanes().head(lane);
        List<Long> offsets = new ArrayList<>(List.of(head));
        group.lanes()
                .behind(lane, head, 40)
                .forEach(range -> LongStream.range(range.first(), range.end()).forEach(offsets::add));
        return offsets;
    }

    private static List<List<Object>> messages(ConsumerGroup group) {
        List<List<Object>> messages = new ArrayList<>();
        for (Run run : group.outstanding().within(0, Long.MAX_VALUE)) {
            for (long offset = run.first(); offset < run.end(); offset++) {
                messages.add(List.of(run.part(offset, offset + 1), group.kept(offset) != null));
            }
        }
        return messages;
    }
}
