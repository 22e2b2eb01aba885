package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.CarryPlan;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.HeldLimits;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.result.Cancelled;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.broker.partition.state.StateLoader;
import io.raftmq.client.wire.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CarryForwardTest {
    private static final Retention NOTHING_OLDER_THAN_A_SECOND = new Retention(1_000, -1, 0);

    private final TestPartition p = new TestPartition(PartitionLimits.DEFAULT.with(new HeldLimits(4, 10, 2, 100)));

    private Produced send(CheckedBatch batch) {
        return p.committed(p.leader.decideProduce(batch, p.now));
    }

    private void trim() {
        p.committed(p.leader.decideTrim(NOTHING_OLDER_THAN_A_SECOND, p.now));
    }

    /** Plans as the runtime does: anew, until there is something to carry or nothing more to look at. */
    private List<Body> plan(long logBytes) {
        CarryPlan plan;
        do {
            plan = p.leader.planCarry(p.machine.queueRaftIndex(), logBytes, false, p.now);
            p.commitAll();
        } while (plan.bodies().isEmpty() && (plan.goOnAfter() != null || plan.hasMore()));
        return plan.bodies();
    }

    private List<Body> bodies() {
        List<Body> bodies = new ArrayList<>();
        new StateLoader(p.state).load().heldTables.bodies(bodies::add);
        return bodies;
    }

    private void carry(Body body) {
        ByteBuffer bytes = Objects.requireNonNull(p.log.get(body.raftIndex())).slice(body.position(), body.length());
        assertThat(p.committed(p.leader.decideCarry(body.id(), bytes, p.now))).isTrue();
    }

    /** Lets the log go as the runtime does. */
    private void letGo() {
        p.log.keySet().removeIf(index -> index < p.machine.trimmableRaftIndex());
    }

    private RecordBatch read(long offset) {
        QueueEntry entry = p.machine
                .messages()
                .located(Objects.requireNonNull(p.machine.messages().floor(offset)));
        ByteBuffer payload = p.log.get(entry.raftIndex());
        assertThat(payload).as("entry " + entry.raftIndex()).isNotNull();
        return RecordBatch.read(payload.slice(entry.position(), entry.length()));
    }

    @Test
    void aTimedMessageOutlivesTheRetentionOfItsPlaceInTheLog() {
        send(HeldBatches.timed(p.now + 100_000));
        p.produce(3);
        p.now += 50_000;
        trim();
        assertThat(p.machine.logStartOffset()).isEqualTo(3);
        assertThat(p.machine.trimmableRaftIndex()).as("pinned").isEqualTo(1);
        List<Body> plan = plan(100_000);
        assertThat(plan).hasSize(1);
        carry(plan.get(0));
        letGo();
        assertThat(p.log).as("the first place is gone").doesNotContainKey(1L);
        p.now += 60_000;
        assertThat(p.leader.fireTimers(p.now)).isNotNull();
        p.commitAll();
        assertThat(read(3).header().count()).isEqualTo(1);
        p.reload();
        assertThat(read(3).header().count()).isEqualTo(1);
    }

    @Test
    void whatFiredKeepsItsBodyUntilRetentionPassesItInTheQueue() {
        send(HeldBatches.timed(p.now + 10_000, p.now + 900_000));
        p.now += 10_000;
        p.leader.fireTimers(p.now);
        p.commitAll();
        trim();
        carry(plan(100_000).get(0));
        letGo();
        assertThat(read(0).header().count()).isEqualTo(2);
        p.now += 890_000;
        p.leader.fireTimers(p.now);
        p.commitAll();
        assertThat(p.machine.waiting().pendingTimers()).isZero();
        assertThat(read(1).header().count()).isEqualTo(2);
        p.now += 5_000;
        p.produce(1);
        trim();
        assertThat(plan(100_000)).as("nothing needs it").isEmpty();
        assertThat(p.machine.trimmableRaftIndex()).isEqualTo(p.machine.queueRaftIndex());
    }

    @Test
    void carryingWaitsUntilItPays() {
        send(HeldBatches.timed(p.now + 100_000));
        p.produce(3);
        p.now += 50_000;
        trim();
        assertThat(plan(150)).isEmpty();
        assertThat(p.leader
                        .planCarry(p.machine.queueRaftIndex(), 100_000, true, p.now)
                        .bodies())
                .hasSize(1);
    }

    @Test
    void aBodyThatIsCancelledWhileItIsCarriedIsForgotten() {
        long id = send(HeldBatches.timed(p.now + 100_000)).heldId();
        p.produce(3);
        p.now += 50_000;
        trim();
        List<Body> plan = plan(100_000);
        assertThat(p.committed(p.leader.decideCancelTimer(id, HeldAccess.ALL, p.now)))
                .isEqualTo(Cancelled.NOW);
        carry(plan.get(0));
        assertThat(p.machine.trimmableRaftIndex()).isEqualTo(p.machine.queueRaftIndex());
        assertThat(plan(100_000)).isEmpty();
    }

    @Test
    void aBodyIsCarriedAgainAndAgain() {
        send(HeldBatches.timed(p.now + 1_000_000));
        for (int i = 0; i < 3; i++) {
            p.produce(3);
            p.now += 50_000;
            trim();
            List<Body> plan = plan(1L << 40);
            assertThat(plan).hasSize(1);
            carry(plan.get(0));
            letGo();
            p.reload();
            p.leader = p.machine.startLeading(++p.term);
        }
        p.now += 1_000_000;
        assertThat(p.leader.fireTimers(p.now)).isNotNull();
        p.commitAll();
        assertThat(read(p.machine.endOffset() - 1).header().count()).isEqualTo(1);
    }

    /** So many bodies of which none is needed any more. */
    private void fireAndTrim(int count) {
        for (int i = 0; i < count; i++) {
            send(HeldBatches.timed(p.now));
            assertThat(p.leader.fireTimers(p.now)).isNotNull();
            p.commitAll();
        }
        p.now += 5_000;
        p.produce(1);
        trim();
    }

    @Test
    void aLongRowOfUselessBodiesIsDroppedInSteps() {
        fireAndTrim(1_500);
        long needed = p.machine.queueRaftIndex();
        CarryPlan first = p.leader.planCarry(needed, 1L << 40, false, p.now);
        assertThat(first.goOnAfter()).isNotNull();
        p.commitAll();
        assertThat(p.machine.trimmableRaftIndex()).isLessThan(needed);
        assertThat(p.leader.planCarry(needed, 1L << 40, false, p.now).goOnAfter())
                .isNotNull();
        p.commitAll();
        assertThat(p.machine.trimmableRaftIndex()).isEqualTo(p.machine.queueRaftIndex());
        assertThat(p.leader.planCarry(needed, 1L << 40, false, p.now)).isEqualTo(CarryPlan.NOTHING);
    }

    @Test
    void uselessBodiesBehindALongRowOfNeededOnesAreDroppedAndPayForCarryingThose() {
        int needed = 2_100;
        for (int i = 0; i < needed; i++) {
            send(HeldBatches.timed(p.now + 1_000_000_000));
        }
        fireAndTrim(needed + 400);
        long logBytes = p.machine.retainedBytes()
                + bodies().stream().mapToLong(Body::length).sum();
        assertThat(plan(logBytes)).as("what is to be carried").isNotEmpty();
        assertThat(bodies()).hasSize(needed);
    }
}
