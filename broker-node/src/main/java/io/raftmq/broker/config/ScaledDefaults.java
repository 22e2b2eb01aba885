package io.raftmq.broker.config;

import io.raftmq.store.DescriptorReserve;
import java.io.File;
import java.time.Duration;

/** What the machine allows for the settings whose defaults follow it. */
record ScaledDefaults(long heapBytes, long fileDescriptors, long diskBytes) {
    private static final long CONNECTION_BYTES = 64 << 10;
    private static final long MAX_SCRUB_RATE = 128 << 20;
    private static final long MIB = 1 << 20;

    static ScaledDefaults of(BrokerConfig config) {
        File directory = config.dataDir().toFile().getAbsoluteFile();
        while (directory != null && !directory.exists()) {
            directory = directory.getParentFile();
        }
        long disk = directory == null ? 0 : directory.getTotalSpace();
        long log = config.storage().maxBytes();
        return new ScaledDefaults(
                Runtime.getRuntime().maxMemory(), DescriptorReserve.LIMIT, log > 0 ? Math.min(log, disk) : disk);
    }

    /** The other half of the descriptors is for log segments, RocksDB and HTTP. */
    long connections(long baseline) {
        return Math.min(Math.max(baseline, heapBytes / CONNECTION_BYTES), fileDescriptors / 2);
    }

    static int httpConnections(int baseline) {
        return (int) Math.min(baseline, DescriptorReserve.LIMIT / 4);
    }

    /** Enough for a fleet behind one NAT address, while a client that leaks connections leaves room for the others. */
    static long connectionsPerAddress(long connections) {
        return connections * 3 / 4;
    }

    long scrubRate() {
        return Math.min(MAX_SCRUB_RATE, diskBytes / Duration.ofDays(1).toSeconds() / MIB * MIB);
    }
}
