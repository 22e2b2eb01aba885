package io.raftmq.broker.inprocess;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.client.wire.ErrorCode;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Keeps producers or consumers between requests, since each costs a metadata write. Bounded; closes idle ones. Thread-safe. */
final class Pool<K, V> {
    private static final int MAX_ENTRIES = 256;

    private final class Entry {
        final V value;
        int users;
        /** No longer in the pool; its last user closes it. */
        boolean removed;

        long usedNanos = System.nanoTime();

        Entry(V value) {
            this.value = value;
        }
    }

    private final String what;
    private final Predicate<V> outdated;
    private final Consumer<V> closer;

    /** Least recently used first. */
    private final Map<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * @param outdated whether a value must be replaced before its next use
     * @param closer must not block
     */
    Pool(String what, Predicate<V> outdated, Consumer<V> closer) {
        this.what = what;
        this.outdated = outdated;
        this.closer = closer;
    }

    /**
     * Runs {@code work} with the key's value, which stays open until the returned future completes.
     *
     * @param discardOnFailure whether a value whose work failed is replaced, unless others are using it
     */
    <T> CompletableFuture<T> use(
            K key, Supplier<V> create, boolean discardOnFailure, Function<V, CompletableFuture<T>> work) {
        Entry entry = acquire(key, create);
        return CompletableFuture.completedFuture(entry.value)
                .thenCompose(work)
                .whenComplete((done, thrown) -> release(key, entry, discardOnFailure && thrown != null));
    }

    private synchronized Entry acquire(K key, Supplier<V> create) {
        Entry entry = entries.get(key);
        if (entry != null && outdated.test(entry.value)) {
            entries.remove(key);
            entry.removed = true;
            if (entry.users == 0) {
                closer.accept(entry.value);
            }
            entry = null;
        }
        if (entry == null) {
            if (entries.size() >= MAX_ENTRIES && closeIdle(Duration.ZERO, 1) == 0) {
                throw new CallFailedException(
                        ErrorCode.BUSY, MAX_ENTRIES + " HTTP " + what + " are in use on this node; retry later");
            }
            entry = new Entry(create.get());
            entries.put(key, entry);
        }
        entry.users++;
        return entry;
    }

    private synchronized void release(K key, Entry entry, boolean discard) {
        entry.usedNanos = System.nanoTime();
        if (--entry.users == 0 && (entry.removed || (discard && entries.remove(key, entry)))) {
            closer.accept(entry.value);
        }
    }

    synchronized void forEach(Consumer<V> action) {
        entries.values().forEach(entry -> action.accept(entry.value));
    }

    /** Closes up to {@code max} values that have not been used for that long, and returns how many. */
    synchronized int closeIdle(Duration idle, int max) {
        int closed = 0;
        for (Iterator<Entry> all = entries.values().iterator(); all.hasNext() && closed < max; ) {
            Entry entry = all.next();
            if (entry.users == 0 && System.nanoTime() - entry.usedNanos >= idle.toNanos()) {
                all.remove();
                closer.accept(entry.value);
                closed++;
            }
        }
        return closed;
    }
}
