package io.raftmq.broker.partition.model.time;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Maps a partition's group time, which never goes back, to the clocks, which can be set. Immutable.
 *
 * @param offsetMs how far the clocks are ahead of group time now
 * @param setBackMs only release 0.4.0 uses it
 * @param jumps oldest first
 * @param retiming whether the due times of timers have yet to follow the latest change
 */
public record Timeline(long offsetMs, long setBackMs, List<Jump> jumps, boolean retiming) {
    public static final Timeline NONE = new Timeline(0, 0, List.of(), false);

    /** Part of the replicated format. */
    public static final int MAX_JUMPS = 16;

    /** Later times stand for "never". */
    private static final long END_MS = 1L << 60;

    public Timeline {
        jumps = List.copyOf(jumps);
    }

    /** Whether group time equals clock time, also in the past. */
    public boolean isIdentity() {
        for (Jump jump : jumps) {
            if (jump.clockMs() != jump.skippedMs()) {
                return false;
            }
        }
        return offsetMs == 0;
    }

    /** What the clocks showed then, unless they were set back to before it. Keeps the order of times, "none" and "never". */
    public long toClock(long groupMs) {
        long aheadMs = offsetMs;
        long latestMs = Long.MAX_VALUE;
        for (int i = jumps.size() - 1; i >= 0 && groupMs < jumps.get(i).atMs(); i--) {
            latestMs = Math.min(latestMs, jumps.get(i).atMs() + aheadMs);
            aheadMs += jumps.get(i).skippedMs() - jumps.get(i).clockMs();
        }
        return groupMs <= 0 || groupMs >= END_MS ? groupMs : Math.max(1, Math.min(latestMs, groupMs + aheadMs));
    }

    /** The first group time that {@link #toClock} maps to this time or a later one. */
    public long toGroup(long clockMs) {
        if (clockMs <= 0 || clockMs >= END_MS || isIdentity()) {
            return clockMs;
        }
        long low = 1;
        long high = END_MS;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (toClock(middle) >= clockMs) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** The time that has passed if the clocks are right. Promises go by it. */
    public long elapsedMs(long fromMs, long toMs) {
        long sumMs = toMs - fromMs;
        for (Jump jump : jumps) {
            sumMs -= jump.atMs() <= toMs ? jump.after(fromMs, jump.skippedMs() - jump.countedMs()) : 0;
        }
        return sumMs;
    }

    /** Now, less what does not count towards the deletion of data from {@code sinceMs}. Replay depends on this. */
    public long timeFor(long sinceMs, long nowMs) {
        long timeMs = nowMs;
        for (Jump jump : jumps) {
            timeMs -= jump.atMs() <= nowMs ? jump.after(sinceMs, jump.uncountedMs()) : 0;
        }
        return timeMs;
    }

    /** A deadline of unknown age, moved past the corrected periods that it has fallen into. */
    public long extend(long deadlineMs) {
        long extendedMs = deadlineMs;
        for (Jump jump : jumps) {
            extendedMs += extendedMs < jump.atMs() ? jump.skippedMs() - jump.countedMs() : 0;
        }
        return extendedMs;
    }

    /** The time up to which data from {@code sinceMs} has aged: now, or the start of a later jump that is in its grace period. */
    public long agedUntil(long sinceMs, long nowMs) {
        for (Jump jump : jumps) {
            if (jump.suspendsExpiry() && sinceMs < jump.atMs()) {
                return Math.min(nowMs, jump.atMs() - jump.skippedMs());
            }
        }
        return nowMs;
    }

    public boolean inDoubt() {
        return !jumps.isEmpty() && jumps.stream().anyMatch(Jump::inDoubt);
    }

    /** Whether a clock change of {@code ms} is about the correction of an error of {@code errorMs}. A restart blurs both. */
    public static boolean corrects(long ms, long errorMs) {
        return errorMs > 0 && Math.abs(ms - errorMs) <= Math.max(errorMs / 8, Math.min(errorMs, Jump.LONG_MS));
    }

    /** Makes room by forgetting an outage that changes nothing any more, or else by merging the smallest change into the next. */
    public Timeline with(Jump jump) {
        List<Jump> all = new ArrayList<>(jumps);
        if (all.size() == MAX_JUMPS) {
            int least = all.indexOf(
                    Collections.min(all.subList(0, MAX_JUMPS - 1), Comparator.comparingLong(Timeline::effectMs)));
            Jump removed = all.remove(least);
            if (effectMs(removed) > 0) {
                all.set(least, all.get(least).including(removed));
            }
        }
        all.add(jump);
        return new Timeline(offsetMs + jump.clockMs() - jump.skippedMs(), 0, all, true);
    }

    private static long effectMs(Jump jump) {
        return jump.uncountedMs() + Math.abs(jump.skippedMs() - jump.clockMs());
    }

    /** The clocks were set back. An outage of about that length did not happen, nor did a recent one that they have returned into. */
    public Timeline setBack(long ms, long nowMs) {
        List<Jump> all = new ArrayList<>(jumps);
        long leftMs = ms;
        long movedMs = 0;
        for (int i = all.size() - 1; i >= 0 && leftMs > 0; i--) {
            Jump jump = all.get(i);
            long outageMs = Math.min(jump.countedMs(), jump.clockMs());
            boolean reached = leftMs > elapsedMs(jump.atMs(), nowMs) - (ms - leftMs);
            if (corrects(leftMs, outageMs) || (reached && jump.inGrace() && outageMs > 0)) {
                long takenMs = Math.min(leftMs, outageMs);
                all.set(i, jump.corrected(takenMs, reached ? takenMs : 0));
                leftMs -= takenMs;
                movedMs += reached ? takenMs : 0;
            }
        }
        Timeline next = new Timeline(offsetMs - movedMs, 0, all, true);
        return movedMs == ms ? next : next.with(Jump.correction(nowMs, movedMs - ms));
    }

    /** The size of the last step back, or series of them, that this advance undoes; or 0. After a day, an outage of that length is more likely. */
    public long undoneBy(long ms, long nowMs) {
        Jump last = jumps.isEmpty() ? null : jumps.get(jumps.size() - 1);
        if (last == null || last.backMs() <= 0) {
            return 0;
        }
        long seriesMs = latestBackMs();
        long backMs = Math.abs(ms - seriesMs) < Math.abs(ms - last.backMs()) ? seriesMs : last.backMs();
        return corrects(ms, backMs) && (backMs > Jump.PLAUSIBLE_MS || nowMs - last.atMs() < 86_400_000) ? backMs : 0;
    }

    /** The size of the latest step back, with those before it that the clocks had not made up by then. */
    public long latestBackMs() {
        long sumMs = 0;
        long atMs = 0;
        for (Jump jump : jumps) {
            if (jump.backMs() > 0) {
                sumMs = jump.backMs() + (jump.atMs() - atMs < sumMs ? sumMs : 0);
                atMs = jump.atMs();
            }
        }
        return sumMs;
    }

    /** How far all jumps together have set the clocks back, if positive. */
    public long backMs() {
        return jumps.stream().mapToLong(Jump::backMs).sum();
    }

    /**
     * The clocks, which were known to be behind, were set forward.
     *
     * @param undoes whether that undoes the last jump, as far as it set them back, even if their sizes differ
     */
    public Timeline setForward(long ms, boolean undoes, long nowMs) {
        long backMs = undoes || undoneBy(ms, nowMs) > 0
                ? Math.max(0, jumps.get(jumps.size() - 1).backMs())
                : 0;
        long undoneMs = Math.min(ms, backMs);
        List<Jump> all = new ArrayList<>(jumps);
        if (undoneMs > 0) {
            Jump back = all.remove(all.size() - 1);
            all.add(Jump.correction(back.atMs(), undoneMs - back.skippedMs()));
        }
        Timeline next = new Timeline(offsetMs + undoneMs, 0, all, true);
        return undoneMs == ms ? next : next.with(Jump.correction(nowMs, ms - undoneMs));
    }

    /** Somebody outside has spoken for or against the jumps that are in doubt. */
    public Timeline witnessed(boolean agrees) {
        return map(jump -> !jump.inDoubt() ? jump : agrees ? jump.confirmed() : jump.withGrace(Jump.DISPUTED));
    }

    /** Counts running time towards the grace periods. With a {@code graceMs} of 0 they all end. */
    public Timeline afterRunning(long ranMs, long graceMs) {
        return map(jump -> {
            long usedMs = jump.graceUsedMs() < 0 ? jump.graceUsedMs() : jump.graceUsedMs() + ranMs;
            return jump.withGrace(graceMs > 0 && usedMs < graceMs ? usedMs : Jump.TRUSTED);
        });
    }

    /** As it will be once all grace periods have ended. */
    public Timeline afterGrace() {
        return afterRunning(0, 0);
    }

    /** The same for the jumps that are not in doubt. */
    public Timeline believed() {
        return map(jump -> jump.inDoubt() ? jump : jump.withGrace(Jump.TRUSTED));
    }

    public long jumpsInGrace() {
        return jumps.stream().filter(Jump::inGrace).count();
    }

    public Timeline retiming(boolean value) {
        return new Timeline(offsetMs, setBackMs, jumps, value);
    }

    private Timeline map(UnaryOperator<Jump> change) {
        return new Timeline(offsetMs, setBackMs, jumps.stream().map(change).toList(), retiming);
    }
}
