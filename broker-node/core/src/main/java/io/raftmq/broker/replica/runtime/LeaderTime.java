package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.cluster.clock.Uptime;
import io.raftmq.broker.partition.decide.TimeDecider;
import io.raftmq.broker.partition.model.time.Jump;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.store.RaftGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a leader's group time and timeline in step with the voters' clocks. Owned by the partition's loop. */
final class LeaderTime {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTime.class);
    /** One comparison can be wrong after a pause or a slow pong, so a step must show again this much later. */
    private static final long CONFIRM_MS = 500;

    private final RaftGroup group;
    private final TimeDecider decider;
    private final RuntimeServices services;
    private final PartitionStatus status;
    private final GroupClock clock;
    private long suspectedMs;
    private long suspectedAtMs;

    /**
     * @param lastMs the group time of the last entry
     * @param idleMs the monotonic time since this replica applied or loaded it
     */
    LeaderTime(
            RaftGroup group,
            TimeDecider decider,
            long lastMs,
            long idleMs,
            RuntimeServices services,
            PartitionStatus status) {
        this.group = group;
        this.decider = decider;
        this.services = services;
        this.status = status;
        Timeline before = decider.timeline();
        Uptime uptime = services.uptime().get();
        long lastClockMs = before.toClock(lastMs);
        long votersMs = votersMs(lastClockMs + idleMs);
        if (!decider.followsSteps() && lastMs - votersMs < Jump.LONG_MS) {
            // Earlier leaders could not record these.
            uptime.recentGaps(services.graceMs().getAsLong()).stream()
                    .filter(gap -> gap.toMs() <= lastMs)
                    .forEach(gap -> decider.gap(gap.fromMs(), gap.toMs(), lastMs));
        }
        long ranMs = Math.max(idleMs, uptime.between(lastClockMs, votersMs));
        clock = new GroupClock(decider.begin(votersMs, ranMs, uptime.hasSeen(lastClockMs)), services.monotonicNanos());
        if (!decider.timeline().equals(before)) {
            log(votersMs - lastClockMs - ranMs);
        }
        status.clockChecked(0, decider.countGrace(services.graceMs().getAsLong(), clock.nowMs()));
    }

    GroupClock clock() {
        return clock;
    }

    void check() {
        long offsetMs = decider.timeline().offsetMs();
        long targetMs = votersMs(clock.nowMs() + offsetMs) - offsetMs;
        long nowMs = clock.nowMs();
        long aheadMs = targetMs - nowMs;
        boolean far = Math.abs(aheadMs) > TimeDecider.STEP_MS;
        if (!far || !decider.followsSteps()) {
            suspectedMs = 0;
            clock.approach(targetMs);
            if (far && clock.nowMs() - nowMs >= Jump.LONG_MS) {
                decider.gap(nowMs, clock.nowMs(), clock.nowMs());
                log(aheadMs);
            }
        } else if (Math.abs(aheadMs - suspectedMs) > CONFIRM_MS) {
            suspectedMs = aheadMs;
            suspectedAtMs = nowMs;
            clock.approach(nowMs);
        } else if (nowMs - suspectedAtMs >= CONFIRM_MS) {
            suspectedMs = 0;
            decider.step(aheadMs, nowMs);
            log(aheadMs);
        }
        boolean inGrace = decider.countGrace(services.graceMs().getAsLong(), clock.nowMs());
        status.clockChecked(far && !decider.followsSteps() ? -aheadMs : 0, far || inGrace);
    }

    private long votersMs(long nearMs) {
        return services.votersTimeMs().applyAsLong(group.membership().voters(), nearMs);
    }

    private void log(long aheadMs) {
        LOG.info(
                "group {}: the clocks are {} s {} the time that running time accounts for",
                group.id(),
                Math.abs(aheadMs) / 1_000,
                aheadMs > 0 ? "ahead of" : "behind");
    }
}
