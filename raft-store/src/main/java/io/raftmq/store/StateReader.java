package io.raftmq.store;

import org.jspecify.annotations.Nullable;

/** Reads of a group's state. Keys are ordered as unsigned bytes. */
public interface StateReader {
    /** The value of {@code key}, or null. */
    byte @Nullable [] get(byte[] key);

    /** Calls {@code visitor} for each key in [from, to), in order, until it returns false. */
    void scan(byte[] from, byte[] to, Visitor visitor);

    /** Visits the greatest key in [from, key]; returns false if there is none. */
    boolean floor(byte[] from, byte[] key, Visitor visitor);

    /** Receives one key and its value, and may keep both arrays. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(byte[] key, byte[] value);
    }
}
