package io.raftmq.rocketmq.ageing;

/** What must level off, and by how much the last third may exceed the middle one: a share of it, plus the size of a normal step. */
enum Resource {
    HEAP("heap after GC, MiB", 0.05, 1),
    DIRECT("direct memory, MiB", 0.1, 4),
    THREADS("threads", 0.05, 2),
    DESCRIPTORS("file descriptors", 0.05, 10),
    DISK("data directory, MiB", 0.2, 16),
    STATE("RocksDB, MiB", 0.2, 2),
    SERIES("metric series", 0.1, 0);

    final String label;
    private final double share;
    private final double step;

    Resource(String label, double share, double step) {
        this.label = label;
        this.share = share;
        this.step = step;
    }

    /** The first third does not count, since caches and windows fill in it. */
    boolean levelsOff(Thirds thirds) {
        return thirds.last() <= thirds.middle() * (1 + share) + step;
    }
}
