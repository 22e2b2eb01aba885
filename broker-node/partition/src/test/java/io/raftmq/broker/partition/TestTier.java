package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.CarryPlan;
import io.raftmq.broker.partition.decide.TierDecider;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.tier.Chunk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Does for a {@link TestPartition} what the uploader and the carry-forward do for a real one. */
public final class TestTier {
    private static final Chunk.Origin ORIGIN = new Chunk.Origin("0f".repeat(16), 7);

    private final TestPartition p;

    public TestTier(TestPartition p) {
        this.p = p;
    }

    Chunk chunk(long first, long last) {
        long size = LongStream.rangeClosed(first, last)
                .mapToObj(p.log::get)
                .filter(Objects::nonNull)
                .mapToLong(ByteBuffer::remaining)
                .sum();
        return new Chunk(first, last, p.term, size, "%064x".formatted(last), ORIGIN);
    }

    /** Archives all applied entries. */
    public Chunk upload() {
        Chunk chunk = chunk(p.machine.archive().nextIndex(), p.index);
        p.leader.tier().confirmStored(p.index + 1, false);
        assertThat(p.committed(p.leader.tier().decideArchived(chunk, List.of(), p.now)))
                .isTrue();
        return chunk;
    }

    /** Returns the start of the local log. */
    public long keepLocal(long maxAgeMs, long maxBytes) {
        p.leader.tier().confirmStored(Long.MAX_VALUE, false);
        boolean more;
        do {
            more = p.committed(p.leader.tier().decideKeepLocal(maxAgeMs, maxBytes, p.now));
        } while (more);
        return p.machine.localRaftIndex();
    }

    /** Returns how many bodies a whole pass has carried. */
    int carryLocal(boolean pressed) {
        long needed = p.machine.queueRaftIndex();
        int carried = pass(() -> p.leader.planCarry(needed, 0, pressed, p.now));
        p.committed(p.leader.tier().decideCatchUp(p.now));
        return carried;
    }

    int carryArchived() {
        return pass(() -> p.leader.tier().planArchiveCarry(p.now));
    }

    /** Makes one decision, and does not commit it. */
    void act(Random random) {
        TierDecider tier = p.leader.tier();
        long first =
                Math.max(1, p.machine.archive().nextIndex() + (random.nextInt(5) == 0 ? random.nextInt(-2, 3) : 0));
        tier.confirmStored(p.index, false);
        switch (random.nextInt(9)) {
            case 0 -> tier.decideKeepLocal(random.nextInt(5_000), random.nextInt(2_000), p.now);
            case 1 -> tier.decideFreeLocal(random.nextLong(2 * p.index + 1), p.now);
            case 2 -> tier.decideMarkDead(p.now);
            case 3 -> tier.decideRemoveDeleted(random.nextLong(2 * p.index + 1), p.now);
            case 4 -> {
                carry(tier.planArchiveCarry(p.now));
                for (Chunk oldest : p.machine.archive().liveChunks(0, 1)) {
                    Chunk rebuilt = new Chunk(
                            oldest.firstIndex(),
                            oldest.lastIndex(),
                            oldest.lastTerm(),
                            oldest.size(),
                            "%064x".formatted(p.index),
                            ORIGIN);
                    tier.decideReplace(oldest, rebuilt, List.of(oldest.entries()), p.now);
                }
            }
            case 5, 6 -> carry(p.leader.planCarry(p.machine.queueRaftIndex(), 1L << 40, true, p.now));
            default -> {
                if (first <= p.index) {
                    tier.decideArchived(
                            chunk(first, random.nextLong(first, p.index + 1)),
                            first % 2 == 0 ? List.of(first) : List.of(),
                            p.now);
                }
            }
        }
    }

    void carry(CarryPlan plan) {
        for (Body body : plan.bodies()) {
            p.leader.decideCarry(body.id(), p.log.get(body.raftIndex()).slice(body.position(), body.length()), p.now);
        }
    }

    private int pass(Supplier<CarryPlan> planner) {
        int carried = 0;
        for (CarryPlan plan = planner.get(); !plan.equals(CarryPlan.NOTHING); plan = planner.get()) {
            carry(plan);
            p.commitAll();
            carried += plan.bodies().size();
        }
        return carried;
    }
}
