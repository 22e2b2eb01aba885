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
    static final long CONFIRM_MS = 500;
    /** Below feature level 5 nothing can be held back or undone, so an implausible step must last this long. */
    private static final long CONFIRM_IMPLAUSIBLE_MS = 600_000;

    private final RaftGroup group;
    private final TimeDecider decider;
    private final RuntimeServices services;
    private final PartitionStatus status;
    private final GroupClock clock;
    private long suspectedMs;
    private long suspectedAtMs;
    private long ownBaseMs = ownBaseMs();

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
        long ranMs = Math.max(idleMs, uptime.between(lastClockMs, votersMs, repeated(before)));
        clock = new GroupClock(decider.begin(votersMs, ranMs, uptime.hasSeen(lastClockMs)), services.monotonicNanos());
        if (lastMs == 0) {
            // An empty partition has no time of its own that could show a wrong date.
            uptime.recentGaps(services.graceMs().getAsLong()).stream()
                    .filter(gap -> gap.toMs() - gap.fromMs() > Jump.PLAUSIBLE_MS && gap.toMs() <= votersMs)
                    .forEach(gap -> decider.gap(gap.fromMs(), gap.toMs(), clock.nowMs()));
        } else if (!decider.timeline().jumps().equals(before.jumps())) {
            log(votersMs - lastClockMs - ranMs);
        }
        check(false);
    }

    /** The clock times that the latest steps back repeat, unless they were undone. */
    private static Uptime.Period repeated(Timeline timeline) {
        Uptime.Period latest = new Uptime.Period(0, 0);
        for (Jump jump : timeline.jumps()) {
            if (jump.backMs() > 0) {
                long fromMs = timeline.toClock(jump.atMs());
                latest = new Uptime.Period(fromMs, fromMs + timeline.latestBackMs());
            }
        }
        return latest;
    }

    GroupClock clock() {
        return clock;
    }

    /** Whether this node's clock was set since the last call. */
    boolean wasOwnClockSet() {
        long beforeMs = ownBaseMs;
        ownBaseMs = ownBaseMs();
        return Math.abs(ownBaseMs - beforeMs) > TimeDecider.STEP_MS;
    }

    private static long ownBaseMs() {
        return System.currentTimeMillis() - System.nanoTime() / 1_000_000;
    }

    /** Returns whether the clocks have stepped. If that is {@code expected}, one comparison is enough. */
    boolean check(boolean expected) {
        long nowMs = clock.nowMs();
        long clockMs = nowMs + decider.timeline().offsetMs();
        long aheadMs = votersMs(clockMs) - clockMs;
        boolean far = Math.abs(aheadMs) > TimeDecider.STEP_MS;
        boolean step = far && (aheadMs > 0 || decider.followsSteps());
        clock.approach(step ? nowMs : nowMs + aheadMs);
        if (!step || Math.abs(aheadMs - suspectedMs) > CONFIRM_MS) {
            suspectedMs = aheadMs;
            suspectedAtMs = nowMs;
        }
        boolean risky = aheadMs > Jump.PLAUSIBLE_MS && !decider.followsSteps();
        if (step && nowMs - suspectedAtMs >= (risky ? CONFIRM_IMPLAUSIBLE_MS : expected ? 0 : CONFIRM_MS)) {
            suspectedMs = 0;
            clock.skip(decider.step(aheadMs, nowMs));
            log(aheadMs);
        }
        askWitnesses();
        boolean inGrace = decider.countGrace(services.graceMs().getAsLong(), clock.nowMs());
        status.clockChecked(far && !decider.followsSteps() ? -aheadMs : 0, far || inGrace);
        return far;
    }

    void askWitnesses() {
        if (decider.timeline().inDoubt()) {
            services.witnesses().tell(decider, clock.nowMs());
        }
    }

    private long votersMs(long nearMs) {
        return services.votersTimeMs().applyAsLong(group.membership().voters(), nearMs);
    }

    private void log(long aheadMs) {
        LOG.info(
                "group {}: the clocks have moved by {} s that running time does not explain",
                group.id(),
                aheadMs / 1_000);
    }
}
