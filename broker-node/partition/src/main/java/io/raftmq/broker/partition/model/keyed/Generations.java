package io.raftmq.broker.partition.model.keyed;

/** A table of keys: writes go to the newer generation, and lookups read both. */
public record Generations(Generation newer, Generation older) {
    /** The id of the table of dedupe keys. */
    public static final long DEDUPE = 0;

    /** The id of the table of retry keys. Every further table has the succeeded claims of a consumer group. */
    public static final long RETRIES = 1;

    public static Generations openedAt(long nowMs) {
        return new Generations(Generation.empty(nowMs), Generation.empty(0));
    }

    /** Without the older generation, and with an empty newer one. */
    public Generations rotatedAt(long nowMs) {
        return new Generations(Generation.empty(Math.max(nowMs, newer.id() + 1)), newer);
    }

    public long keys() {
        return newer.keys() + older.keys();
    }
}
