package io.raftmq.broker.partition.state;

/**
 * For recently searched hashes, a held id below which no message has the hash. A timer that is replaced again and again leaves a
 * deleted row each time, and every search would step over all of them until RocksDB compacts them. Held ids only rise, so an entry
 * stays true.
 */
final class SearchStarts {
    private static final int SLOTS = 512;

    private final long[] hashes = new long[SLOTS];
    private final long[] starts = new long[SLOTS];

    long get(long hash) {
        int slot = Math.floorMod(hash, SLOTS);
        return hashes[slot] == hash ? starts[slot] : 0;
    }

    void put(long hash, long start) {
        int slot = Math.floorMod(hash, SLOTS);
        hashes[slot] = hash;
        starts[slot] = start;
    }
}
