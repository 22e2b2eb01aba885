package io.raftmq.broker.partition.model.time;

import java.util.ArrayList;
import java.util.List;

/**
 * Maps a partition's group time, which never goes back, to the clocks, which can be set. Immutable.
 *
 * @param offsetMs how far the clocks are ahead of group time now
 * @param setBackMs how far they were set back last; 0 once that was undone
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

    /** Keeps the order of times, and the values that stand for "none" and "never". */
    public long toClock(long groupMs) {
        if (groupMs <= 0 || groupMs >= END_MS) {
            return groupMs;
        }
        long clockMs = groupMs + offsetMs;
        for (Jump jump : jumps) {
            clockMs += jump.after(groupMs, jump.skippedMs() - jump.clockMs());
        }
        return Math.max(1, clockMs);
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

    /** The time to compare with a deadline that was set at {@code sinceMs}: now, less what does not count since then. */
    public long timeFor(long sinceMs, long nowMs) {
        return nowMs - uncountedMs(sinceMs, nowMs);
    }

    /** The group time between these two that counts towards no age. */
    public long uncountedMs(long fromMs, long toMs) {
        long sumMs = 0;
        for (Jump jump : jumps) {
            sumMs += jump.atMs() <= toMs ? jump.after(fromMs, jump.uncountedMs()) : 0;
        }
        return sumMs;
    }

    /** A deadline of unknown age, moved past the uncounted periods that it has fallen into. */
    public long extend(long deadlineMs) {
        long extendedMs = deadlineMs;
        for (Jump jump : jumps) {
            extendedMs += extendedMs < jump.atMs() ? jump.uncountedMs() : 0;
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

    /** Whether a clock change of {@code ms} is about the correction of an error of {@code errorMs}. A restart blurs both. */
    public static boolean corrects(long ms, long errorMs) {
        return errorMs > 0 && Math.abs(ms - errorMs) <= Math.max(errorMs / 8, Math.min(errorMs, Jump.LONG_MS));
    }

    public Timeline with(Jump jump) {
        List<Jump> all = new ArrayList<>(jumps);
        if (all.size() == MAX_JUMPS) {
            all.stream()
                    .filter(old -> old.uncountedMs() == 0 && old.clockMs() == old.skippedMs())
                    .findFirst()
                    .ifPresentOrElse(all::remove, () -> {
                        Jump oldest = all.remove(0);
                        all.set(0, all.get(0).including(oldest));
                    });
        }
        all.add(jump);
        return new Timeline(offsetMs + jump.clockMs() - jump.skippedMs(), setBackMs, all, true);
    }

    /**
     * The clocks were set back. That corrects the latest jump that is about as long or longer, and then the others, latest first. By what
     * remains they were wrong from the start.
     */
    public Timeline setBack(long ms) {
        long[] taken = new long[jumps.size()];
        long leftMs = ms;
        for (long leastMs : new long[] {ms - ms / 8, 0}) {
            for (int i = jumps.size() - 1; i >= 0; i--) {
                if (taken[i] == 0 && jumps.get(i).clockMs() >= leastMs) {
                    taken[i] = Math.min(leftMs, jumps.get(i).clockMs());
                    leftMs -= taken[i];
                }
            }
        }
        List<Jump> all = new ArrayList<>();
        jumps.forEach(jump -> all.add(jump.corrected(taken[all.size()])));
        return new Timeline(offsetMs - ms, ms, all, true);
    }

    /** The clocks, which were known to be behind, were set forward. */
    public Timeline setForward(long ms) {
        List<Jump> all =
                corrects(ms, setBackMs) ? jumps.stream().map(Jump::uncorrected).toList() : jumps;
        return new Timeline(offsetMs + ms, 0, all, true);
    }

    /** Counts running time towards the grace periods. */
    public Timeline afterRunning(long ranMs, long graceMs) {
        boolean ends = graceLeftMs(graceMs) <= ranMs;
        return new Timeline(
                offsetMs,
                setBackMs,
                jumps.stream().map(jump -> jump.afterRunning(ranMs, graceMs)).toList(),
                retiming || ends);
    }

    /** Until the first grace period ends; Long.MAX_VALUE if there is none. */
    public long graceLeftMs(long graceMs) {
        return jumps.stream()
                .filter(Jump::inGrace)
                .mapToLong(jump -> graceMs - jump.graceUsedMs())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** As it will be once all grace periods have ended. */
    public Timeline afterGrace() {
        return afterRunning(0, 0);
    }

    public Timeline retiming(boolean value) {
        return new Timeline(offsetMs, setBackMs, jumps, value);
    }
}
