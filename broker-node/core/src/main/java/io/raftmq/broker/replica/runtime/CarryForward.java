package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.metrics.TimerCounters;
import io.raftmq.broker.partition.decide.CarryPlan;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.replica.read.ArchiveReads;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries batches forward that something still refers to and retention has passed, a chunk at a time: they are read by an
 * entry reader and proposed again. One pass goes as far as the queue needed no more of the log when it began; the next
 * begins once the log was let go that this one freed. Owned by the partition's loop, for one leadership.
 */
final class CarryForward {
    /** How often one pass goes on though it found nothing: there may be millions of bodies. The next one goes on there. */
    private static final int LOOKS = 100;

    private final ArchiveReads reader;
    private final TimerCounters counters;
    private final Consumer<Consumer<LeaderContext>> whileLeading;

    /** Whether the bodies come from the object store. These have a pass of their own, so that an outage does not hold up local ones. */
    private final boolean archived;

    private boolean busy;
    private long harvest;
    private int looksLeft;

    CarryForward(
            ArchiveReads reader,
            TimerCounters counters,
            Consumer<Consumer<LeaderContext>> whileLeading,
            boolean archived) {
        this.archived = archived;
        this.reader = reader;
        this.counters = counters;
        this.whileLeading = whileLeading;
    }

    /** Begins a pass, unless one goes on or its fruit is not harvested yet. */
    void begin(LeaderContext leader, boolean pressed) {
        if (!busy && leader.group().firstIndex() >= harvest) {
            looksLeft = LOOKS;
            step(leader, leader.machine().queueRaftIndex(), pressed);
        }
    }

    private void step(LeaderContext leader, long neededIndex, boolean pressed) {
        CarryPlan plan = archived
                ? leader.leader().tier().planArchiveCarry(leader.nowMs())
                : leader.leader().planCarry(neededIndex, leader.group().logBytes(), pressed, leader.nowMs());
        List<Body> bodies = plan.bodies();
        if (bodies.isEmpty()) {
            if (plan.goOnAfter() != null) {
                busy = true;
                plan.goOnAfter().whenSettled(outcome -> goOn(leader, outcome, neededIndex, pressed));
            } else if (plan.hasMore() && (plan.mostlyUnneeded() || --looksLeft > 0)) {
                busy = true;
                whileLeading.accept(now -> goOn(leader, Outcome.APPLIED, neededIndex, pressed));
            } else if (!archived) {
                freeLocal(leader);
            }
            return;
        }
        busy = true;
        reader.read(
                bodies,
                batches -> whileLeading.accept(now -> propose(now, bodies, batches, neededIndex, pressed)),
                () -> whileLeading.accept(now -> busy = false));
    }

    private void freeLocal(LeaderContext leader) {
        if (leader.leader().tier().decideCatchUp(leader.nowMs()) instanceof Decision.Await<Boolean> step
                && step.answer()) {
            step.entry().whenSettled(outcome -> whileLeading.accept(this::freeLocal));
        }
    }

    private void propose(
            LeaderContext leader, List<Body> bodies, List<ByteBuffer> batches, long neededIndex, boolean pressed) {
        @Nullable ProposedEntry last = null;
        for (int i = 0; i < bodies.size(); i++) {
            Decision<Boolean> decision =
                    leader.leader().decideCarry(bodies.get(i).id(), batches.get(i), leader.nowMs());
            if (decision instanceof Decision.Await<Boolean> await) {
                last = await.entry();
                counters.carried(batches.get(i).remaining());
            }
        }
        if (last == null) {
            busy = false;
            return;
        }
        last.whenSettled(outcome -> {
            harvest = leader.machine().localRaftIndex();
            goOn(leader, outcome, neededIndex, pressed);
        });
    }

    private void goOn(LeaderContext leader, Outcome outcome, long neededIndex, boolean pressed) {
        busy = false;
        if (outcome == Outcome.APPLIED) {
            step(leader, neededIndex, pressed);
        }
    }
}
