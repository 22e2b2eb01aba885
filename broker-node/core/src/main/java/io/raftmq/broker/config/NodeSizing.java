package io.raftmq.broker.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The sizes of a node's caches and thread pools: each as its setting says, or derived from the machine. */
public record NodeSizing(
        Machine machine, long stateCacheBytes, long stateWriteBufferBytes, int stateJobs, int readers, int workers) {
    private static final long MIB = 1 << 20;
    /** What a node needs besides its heap, with the smallest sizes. */
    private static final long OFF_HEAP_BYTES = 1024 * MIB;

    /** What the process may use, container limits included. */
    public record Machine(int cores, long memoryBytes, long heapBytes) {
        static Machine current() {
            long memory = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getTotalMemorySize()
                    : 0;
            Runtime runtime = Runtime.getRuntime();
            return new Machine(runtime.availableProcessors(), jvmOption("MaxRAM", memory), runtime.maxMemory());
        }
    }

    public static NodeSizing of(BrokerConfig config) {
        return of(config.startupValues()::number, Machine.current());
    }

    static NodeSizing of(ToLongFunction<Setting> settings, Machine machine) {
        // Bounded by the heap, so that a node with a small heap stays small on a large machine.
        long spare = Math.min(machine.heapBytes(), machine.memoryBytes() - machine.heapBytes() - OFF_HEAP_BYTES);
        long cache = settings.applyAsLong(Setting.STATE_CACHE_BYTES);
        return new NodeSizing(
                machine,
                cache > 0 ? cache : Math.max(64 * MIB, spare / 8),
                settings.applyAsLong(Setting.STATE_WRITE_BUFFER_BYTES),
                threads(settings.applyAsLong(Setting.STATE_JOBS), machine.cores() / 4, 8),
                threads(settings.applyAsLong(Setting.NODE_READERS), Math.max(8, machine.cores()), 64),
                threads(settings.applyAsLong(Setting.NODE_WORKERS), machine.cores() / 2, 32));
    }

    /** The sizes, with the JVM's own, for the log. */
    public String describe(int loops) {
        return String.format(
                Locale.ROOT,
                "sized for %d cores and %d MiB: heap %d MiB (%s), direct memory %d MiB, state cache %d MiB,"
                        + " state write buffer %d MiB, state jobs %d, event loops %d, readers %d, workers %d",
                machine.cores(),
                machine.memoryBytes() / MIB,
                jvmOption("MaxHeapSize", machine.heapBytes()) / MIB,
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .map(bean -> collector(bean.getName()))
                        .distinct()
                        .collect(Collectors.joining(", ")),
                jvmOption("MaxDirectMemorySize", machine.heapBytes()) / MIB,
                stateCacheBytes / MIB,
                stateWriteBufferBytes / MIB,
                stateJobs,
                loops,
                readers,
                workers);
    }

    /** A collector's usual name, from that of one of its management beans. */
    static String collector(String bean) {
        String family = bean.split(" ", 2)[0];
        return switch (family) {
            case "Copy", "MarkSweepCompact" -> "serial collector";
            case "PS" -> "parallel collector";
            default -> family;
        };
    }

    private static long jvmOption(String name, long unset) {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            VMOption option = jvm == null ? null : jvm.getVMOption(name);
            return option == null || option.getOrigin() == VMOption.Origin.DEFAULT
                    ? unset
                    : Long.parseLong(option.getValue());
        } catch (IllegalArgumentException noSuchOption) {
            return unset;
        }
    }

    static void check(SettingValues values) {
        long cache = values.number(Setting.STATE_CACHE_BYTES);
        if (cache > 0 && cache < MIB) {
            values.problem(Setting.STATE_CACHE_BYTES, "must be at least 1MiB, or 0 to derive it from the memory");
        }
        values.number(Setting.STATE_WRITE_BUFFER_BYTES);
        values.number(Setting.STATE_JOBS);
        values.number(Setting.NODE_READERS);
        values.number(Setting.NODE_WORKERS);
    }

    private static int threads(long configured, int derived, int max) {
        return configured > 0 ? (int) configured : Math.max(2, Math.min(max, derived));
    }
}
