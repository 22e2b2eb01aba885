package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.Retiming;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.time.Jump;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.QueueIndex;
import java.util.List;

/** Turns changes of the clocks into the partition's {@link Timeline}. Below feature level 5 it has only gaps, and only in this leader's memory. */
public final class TimeDecider {
    /** Group time closes a smaller difference from the clocks gradually. */
    public static final long STEP_MS = 2_000;

    /** A grace period's progress is recorded this many times. The next leader repeats what was not. */
    private static final int GRACE_RECORDS = 30;

    private final Pipeline pipeline;
    private final QueueIndex queue;
    private final Retiming retiming;
    private long graceCountedAtMs;

    TimeDecider(Pipeline pipeline, QueueIndex queue, Retiming retiming) {
        this.pipeline = pipeline;
        this.queue = queue;
        this.retiming = retiming;
    }

    /** For any thread. */
    public Timeline timeline() {
        return pipeline.timeline();
    }

    public boolean followsSteps() {
        return pipeline.recordsTimeline();
    }

    /**
     * Returns the group time at which this leadership begins.
     *
     * @param ranMs the monotonic time that is known to have passed since the last entry
     * @param witnessed whether this node has seen the clocks show the last entry's time
     */
    public long begin(long clockMs, long ranMs, boolean witnessed) {
        PartitionHead head = pipeline.view().head;
        long lastMs = Math.max(
                head.groupTimeMs(),
                head.pauses().isPaused() ? head.pauses().last().fromMs() : 0);
        long knownMs = lastMs + ranMs;
        long aheadMs = clockMs - timeline().offsetMs() - knownMs;
        Timeline next = timeline();
        if (aheadMs < -STEP_MS) {
            if (aheadMs <= -Jump.LONG_MS
                    && lastMs > clockMs
                    && next.equals(Timeline.NONE)
                    && !(witnessed && followsSteps())) {
                // An earlier release may have jumped ahead without a record. Times up to the clock's are taken to be
                // right.
                next = next.with(Jump.gap(clockMs, followsSteps() ? knownMs : lastMs));
            }
            next = followsSteps() ? next.setBack(-aheadMs) : next;
        } else if (aheadMs > STEP_MS && lastMs > 0 && !head.pauses().isPaused()) {
            long errorMs = followsSteps() ? Math.min(aheadMs, knownError(aheadMs)) : 0;
            next = errorMs > 0 ? setForward(errorMs, knownMs) : next;
            if (aheadMs - errorMs >= Jump.LONG_MS) {
                next = next.with(Jump.gap(knownMs, knownMs + aheadMs - errorMs));
            }
        }
        long startMs = Math.max(lastMs, clockMs - next.offsetMs());
        graceCountedAtMs = startMs;
        if (!next.equals(timeline())) {
            change(next, startMs);
        }
        return startMs;
    }

    /** The clocks were set by this much under this leader. Only if it {@link #followsSteps}. */
    public void step(long byMs, long nowMs) {
        change(
                byMs < 0
                        ? timeline().setBack(-byMs)
                        : knownError(byMs) > 0
                                ? setForward(byMs, nowMs)
                                : timeline().with(Jump.step(nowMs, byMs)),
                nowMs);
    }

    /** Group time has skipped this period, which follows all known jumps. */
    public void gap(long fromMs, long toMs, long nowMs) {
        change(timeline().with(Jump.gap(fromMs, toMs)), nowMs);
    }

    /** Before a transfer: shows the next leader, which may be new or have been down, that the time since the last entry has passed. */
    public void recordNow(long nowMs) {
        long lastMs = pipeline.view().head.groupTimeMs();
        if (lastMs > 0 && nowMs - lastMs >= Jump.LONG_MS / 2 && pipeline.refused() == null) {
            // Only the entry's time matters. Every release can replay this record.
            pipeline.append(new PartitionRecord.ForgetProducers(List.of()), pipeline.time(nowMs));
        }
    }

    /** Counts running time towards the grace periods. Returns whether to call it again soon. */
    public boolean countGrace(long graceMs, long nowMs) {
        long leftMs = timeline().graceLeftMs(graceMs);
        long ranMs = nowMs - graceCountedAtMs;
        if (leftMs <= ranMs) {
            change(timeline().afterRunning(ranMs, graceMs), nowMs);
        } else if (leftMs != Long.MAX_VALUE && ranMs >= graceMs / GRACE_RECORDS) {
            graceCountedAtMs = nowMs;
            pipeline.timeline(timeline().afterRunning(ranMs, graceMs), nowMs);
        } else {
            pipeline.timeline(timeline(), nowMs); // its proposal may have failed
        }
        return leftMs != Long.MAX_VALUE || pipeline.isTimelinePending();
    }

    /** Until expiry is no longer suspended; 0 if it is not. */
    public long suspendedMs(long graceMs, long nowMs) {
        return timeline().jumps().stream()
                .filter(Jump::suspendsExpiry)
                .mapToLong(jump -> Math.max(1, graceMs - jump.graceUsedMs() - (nowMs - graceCountedAtMs)))
                .max()
                .orElse(0);
    }

    private void change(Timeline next, long nowMs) {
        graceCountedAtMs = nowMs;
        retiming.restart();
        pipeline.timeline(next.retiming(mayHaveTimers()), nowMs);
    }

    /** Timers whose release is in flight come back if that fails. */
    private boolean mayHaveTimers() {
        return pipeline.view().head.held().timed() > 0 || !pipeline.isIdle();
    }

    /** Corrects clocks that were behind. An empty step counts the grace period after which all delivery times follow them. */
    private Timeline setForward(long byMs, long nowMs) {
        Timeline corrected = timeline().setForward(byMs);
        return mayHaveTimers() ? corrected.with(Jump.step(nowMs, 0)) : corrected;
    }

    /** How far the clocks were behind, if an earlier step or a producer's clock shows that this advance corrects them; else 0. */
    private long knownError(long advanceMs) {
        if (Timeline.corrects(advanceMs, timeline().setBackMs())) {
            return timeline().setBackMs();
        }
        HeldRun held = pipeline.view().held.find(pipeline.view().head.held().nextId() - 1);
        QueueEntry newest = queue.floor(queue.end() - 1);
        if (held != null && (newest == null || held.heldMs() > newest.storeTimeMs())) {
            newest = QueueEntry.of(held);
        }
        long leadMs = newest == null ? 0 : newest.maxBornMs() - timeline().toClock(newest.storeTimeMs());
        return leadMs > STEP_MS && Timeline.corrects(advanceMs, leadMs) ? leadMs : 0;
    }
}
