package io.raftmq.broker.partition.model.time;

/**
 * An advance of the clocks that monotonic time did not explain. Either a <i>gap</i> before an election, which group time skipped since it
 * may have been an outage, or a <i>step</i> under a running leader, which group time ignored.
 *
 * @param atMs the group time just after it
 * @param skippedMs the group time that it skipped; 0 for a step
 * @param countedMs the part of that which is taken to have passed
 * @param clockMs how far the clocks advanced, less what was corrected since
 * @param correctedMs what the latest correction took from {@code clockMs}
 * @param graceUsedMs the running time since, or {@link #TRUSTED} after its grace period
 */
public record Jump(long atMs, long skippedMs, long countedMs, long clockMs, long correctedMs, long graceUsedMs) {
    /** A shorter jump does not suspend expiry. */
    public static final long LONG_MS = 60_000;

    public static final long TRUSTED = -1;

    public static Jump gap(long fromMs, long toMs) {
        return new Jump(toMs, toMs - fromMs, toMs - fromMs, toMs - fromMs, 0, 0);
    }

    public static Jump step(long atMs, long byMs) {
        return new Jump(atMs, 0, 0, byMs, 0, 0);
    }

    public boolean inGrace() {
        return graceUsedMs != TRUSTED;
    }

    public boolean suspendsExpiry() {
        return inGrace() && clockMs >= LONG_MS;
    }

    /** The group time before {@link #atMs} that counts towards no age. */
    public long uncountedMs() {
        return inGrace() ? skippedMs : skippedMs - countedMs;
    }

    /** As much of a period that ends with this jump as lies after {@code timeMs}. */
    long after(long timeMs, long periodMs) {
        return timeMs < atMs ? Math.min(periodMs, atMs - timeMs) : 0;
    }

    Jump corrected(long byMs) {
        long leftMs = clockMs - byMs;
        long grace = byMs > 0 && leftMs < LONG_MS ? TRUSTED : graceUsedMs;
        return new Jump(atMs, skippedMs, Math.min(countedMs, leftMs), leftMs, byMs, grace);
    }

    /** Ages stay corrected, since either of the two clock changes may be the wrong one. */
    Jump uncorrected() {
        return correctedMs == 0 ? this : new Jump(atMs, skippedMs, countedMs, clockMs + correctedMs, 0, 0);
    }

    Jump afterRunning(long ranMs, long graceMs) {
        long used = inGrace() && graceUsedMs + ranMs < graceMs ? graceUsedMs + ranMs : TRUSTED;
        return new Jump(atMs, skippedMs, countedMs, clockMs, correctedMs, used);
    }

    Jump including(Jump earlier) {
        return new Jump(
                atMs,
                skippedMs + earlier.skippedMs,
                countedMs + earlier.countedMs,
                clockMs + earlier.clockMs,
                correctedMs + earlier.correctedMs,
                graceUsedMs);
    }
}
