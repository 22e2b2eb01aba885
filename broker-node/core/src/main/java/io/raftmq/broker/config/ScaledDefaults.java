package io.raftmq.broker.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/** What the machine allows for the live settings whose defaults grow with it. */
record ScaledDefaults(long heapBytes, long fileDescriptors, long diskBytes) {
    private static final long CONNECTION_BYTES = 64 << 10;
    private static final long MAX_SCRUB_RATE = 128 << 20;
    private static final long MIB = 1 << 20;

    static ScaledDefaults of(BrokerConfig config) {
        long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
        File directory = config.dataDir().toFile().getAbsoluteFile();
        while (directory != null && !directory.exists()) {
            directory = directory.getParentFile();
        }
        long disk = directory == null ? 0 : directory.getTotalSpace();
        long log = config.storage().maxBytes();
        return new ScaledDefaults(Runtime.getRuntime().maxMemory(), descriptors, log > 0 ? Math.min(log, disk) : disk);
    }

    /** The other half of the descriptors is for log segments, RocksDB and HTTP. */
    long connections() {
        return Math.min(heapBytes / CONNECTION_BYTES, fileDescriptors / 2);
    }

    /** Enough for a fleet behind one NAT address, while a client that leaks connections leaves room for the others. */
    static long connectionsPerAddress(long connections) {
        return connections * 3 / 4;
    }

    long scrubRate() {
        return Math.min(MAX_SCRUB_RATE, diskBytes / Duration.ofDays(1).toSeconds() / MIB * MIB);
    }
}
