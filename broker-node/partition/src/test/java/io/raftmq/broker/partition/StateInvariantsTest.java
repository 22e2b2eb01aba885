package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftmq.broker.partition.format.DeadLetterRecord;
import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.LaneRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.SpillRecord;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.TakeoverRecord;
import io.raftmq.broker.partition.model.deadletter.StoredAt;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.GroupInvariants;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.group.Segment;
import io.raftmq.broker.partition.model.group.SpillId;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.StateInvariants;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each test breaks a valid state, by a record or by changing it directly. */
class StateInvariantsTest {
    private static final int GROUP = 1;
    private static final long LANE = 7;

    private final TestPartition p = new TestPartition();

    @BeforeEach
    void leaseTwoOfTen() {
        p.produce(10);
        p.receive(2);
    }

    static Stream<Arguments> wrongRecords() {
        StoredAt at = new StoredAt(1, 0, 10, 0, 0);
        return Stream.of(
                arguments(new PartitionRecord.StartShared(GROUP, 11), "cursor: 11"),
                arguments(new PartitionRecord.Lease(GROUP, 0, 1, 9, List.of()), "cursor: 11"),
                arguments(
                        new LaneRecord.Advance(GROUP, 0, 3, 1, 1, List.of(Segment.of(11, Segment.Fate.PASSED))),
                        "cursor of a priority: 11"),
                arguments(
                        new PartitionRecord.CommitOffset(GROUP, CommittedOffset.NOTHING.at(11)),
                        "committed offset: 11"),
                arguments(new PartitionRecord.Trim(11, 0, 0), "log start: 11"),
                arguments(
                        new DeadLetterRecord.Drop(GROUP, List.of(new DeadLetterRecord.Letter(0, 0, at))),
                        "dead letters: -1"),
                arguments(adoption(0, at), "resident messages: 3"),
                arguments(adoption(1, at), "start of a run: 1"),
                arguments(adoption(10, at), "end of a run: 11"));
    }

    private static PartitionRecord adoption(long offset, StoredAt at) {
        return new TakeoverRecord.Adopt(GROUP, new RedeliveryId(1, 1), new Kept(offset, 1, at), 1, false);
    }

    @ParameterizedTest
    @MethodSource("wrongRecords")
    void aWrongRecordFailsItsReplay(PartitionRecord record, String violation) {
        assertThatThrownBy(() -> replay(record))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(violation);
    }

    @Test
    void aLaneMustNotBeginWithAParkedRun() {
        assertCaught((state, group) -> group.restore(Run.parked(5, 1, 0, LANE)), "a lane begins with the parked");
    }

    @Test
    void aTailMustFollowItsFrontAndMatchItsCounts() {
        replay(new LaneRecord.Advance(
                GROUP,
                0,
                0,
                1,
                1,
                List.of(new Segment(1, Segment.Fate.LEASED, LANE), new Segment(3, Segment.Fate.PARKED, LANE))));
        replay(new SpillRecord.SpillTails(GROUP, List.of(LANE)));
        SpillId id = new SpillId(GROUP, 0);

        assertCaught((state, group) -> group.restore(Run.parked(8, 1, 0, LANE)), "start of a tail: 3");
        assertCaught((state, group) -> state.spillRows.setTail(id, LANE, null), "tails: 1, expected 0");
        assertCaught(
                (state, group) -> state.spillRows.remove(id, Run.parked(3, 3, 0, LANE)), "spilled runs: 1, expected 0");

        TestState.Batch withoutFront = p.state.batch();
        withoutFront.delete(StateKeys.run(GROUP, 2));
        withoutFront.commit();
        assertCaught((state, group) -> {}, "tails: 1, expected 0");
    }

    @Test
    void aLargeTableIsScannedOnlyNowAndThen() {
        ConsumerGroup group = new ConsumerGroup(GROUP, "large", 0);
        group.restore(0, 10_000);
        for (int i = 0; i < 3_200; i++) {
            group.restore(new Run(2L * i, i == 3_000 ? 3 : 1, 1, 0, 0, false));
        }
        GroupInvariants invariants = new GroupInvariants(group, 0, 10_000);

        assertThat(IntStream.range(0, 1_000).filter(round -> catchThrowable(() -> invariants.check(round)) != null))
                .hasSize(10);
    }

    private void replay(PartitionRecord record) {
        p.machine.stopLeading();
        EntryBuilder entry = new EntryBuilder(0, p.now, 0);
        entry.add(record);
        assertThat(p.commit(entry.build(), ++p.term)).isTrue();
    }

    private void assertCaught(BiConsumer<PartitionState, ConsumerGroup> damage, String violation) {
        PartitionState state = new LoadedState(p.state).state;
        state.overlay.writesTo(p.state.batch());
        damage.accept(state, state.groups.find(GROUP, 0));
        assertThatThrownBy(() -> StateInvariants.check(state))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(violation);
    }
}
