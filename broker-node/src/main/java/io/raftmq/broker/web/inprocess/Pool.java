package io.raftmq.broker.web.inprocess;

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

    private final class Entry {
        final V value;
        int users;
        long usedNanos = System.nanoTime();

        Entry(V value) {
            this.value = value;
        }
    }

    private final int capacity;
    private final Consumer<V> closer;

    /** Least recently used first. */
    private final Map<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * @param capacity exceeded only by values in use, which the limit on HTTP requests in flight bounds
     * @param closer must not block
     */
    Pool(int capacity, Consumer<V> closer) {
        this.capacity = capacity;
        this.closer = closer;
    }

    /**
     * Runs {@code work} with the key's value, which stays open until the returned future completes.
     */
    <T> CompletableFuture<T> use(K key, Supplier<V> create, Function<V, CompletableFuture<T>> work) {
        Entry entry = acquire(key, create);
        return CompletableFuture.completedFuture(entry.value)
                .thenCompose(work)
                .whenComplete((done, thrown) -> release(entry));
    }

    private synchronized Entry acquire(K key, Supplier<V> create) {
        Entry entry = entries.get(key);
        if (entry == null) {
            if (entries.size() >= capacity) {
                closeIdle(Duration.ZERO, entries.size() - capacity + 1);
            }
            entry = new Entry(create.get());
            entries.put(key, entry);
        }
        entry.users++;
        return entry;
    }

    private synchronized void release(Entry entry) {
        entry.usedNanos = System.nanoTime();
        entry.users--;
    }

    synchronized int size() {
        return entries.size();
    }

    synchronized void forEach(Consumer<V> action) {
        entries.values().forEach(entry -> action.accept(entry.value));
    }

    /** Closes up to {@code max} values that have not been used for that long, and returns how many. */
    int closeIdle(Duration idle, int max) {
        return closeIdle(idle, max, value -> false);
    }

    /** The same, except for those that are {@code busy}. */
    synchronized int closeIdle(Duration idle, int max, Predicate<V> busy) {
        int closed = 0;
        for (Iterator<Entry> all = entries.values().iterator(); all.hasNext() && closed < max; ) {
            Entry entry = all.next();
            if (entry.users == 0 && System.nanoTime() - entry.usedNanos >= idle.toNanos() && !busy.test(entry.value)) {
                all.remove();
                closer.accept(entry.value);
                closed++;
            }
        }
        return closed;
    }
}
