package io.raftmq.broker.request.quota;

import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.DoubleSupplier;

/**
 * The share of the processors' time that was not to spare since the last look, 0 to 1; below 0 if unknown. They worked, or they
 * waited for a disk (iowait, proc_stat(5)): where the disk is what senders are short of, idle processors are no room for a reader.
 * Only Linux tells the latter, from its memory. Any thread may look.
 */
public final class ProcessorLoad implements DoubleSupplier {
    private final DoubleSupplier working;
    private final Path stat;
    private volatile Ticks before;

    ProcessorLoad(DoubleSupplier working, Path stat) {
        this.working = working;
        this.stat = stat;
        this.before = Ticks.read(stat);
    }

    /** The work is asked of the JVM, which knows a container's limits. */
    public static ProcessorLoad ofThisMachine() {
        OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return new ProcessorLoad(machine::getCpuLoad, Path.of("/proc/stat"));
    }

    @Override
    public double getAsDouble() {
        double worked = working.getAsDouble();
        Ticks now = Ticks.read(stat);
        double waited = now.waitedSince(before);
        before = now;
        return worked < 0 ? worked : Math.min(1, worked + waited);
    }

    /** Of all processors since the machine started. */
    private record Ticks(long all, long waited) {
        private static final Ticks UNKNOWN = new Ticks(0, 0);
        /** Those that follow are guests' times, which the first two contain. */
        private static final int COLUMNS = 8;

        private static final int IOWAIT = 4;

        static Ticks read(Path stat) {
            try (BufferedReader lines = Files.newBufferedReader(stat, StandardCharsets.US_ASCII)) {
                long[] ticks = Arrays.stream(String.valueOf(lines.readLine()).split(" +"))
                        .skip(1)
                        .limit(COLUMNS)
                        .mapToLong(Long::parseLong)
                        .toArray();
                return ticks.length > IOWAIT ? new Ticks(Arrays.stream(ticks).sum(), ticks[IOWAIT]) : UNKNOWN;
            } catch (IOException | NumberFormatException notLinux) {
                return UNKNOWN;
            }
        }

        /** The kernel's count of waiting may go back. */
        double waitedSince(Ticks earlier) {
            boolean known = earlier.all > 0 && all > earlier.all;
            return known ? (double) Math.max(0, waited - earlier.waited) / (all - earlier.all) : 0;
        }
    }
}
