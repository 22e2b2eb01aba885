package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a fetch returned beyond one pull. A pull takes 32 messages and a stored batch may have thousands, so without this each
 * would be decoded many times. Committed messages never change, so an entry only grows stale in what it says about the queue's
 * bounds, and delays a reset, or a lock taken through another node, by up to 2 s. Bounded for the node; the oldest entries are evicted. Thread-safe.
 */
final class ReadAhead {
    private static final long MAX_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();
    private long bytes;

    /** The pull that will continue where the last one ended. */
    record Key(
            ClientConnection connection, String group, long topicUid, int partition, PullFilter filter, long offset) {
        Key at(long other) {
            return new Key(connection, group, topicUid, partition, filter, other);
        }
    }

    record Entry(Fetched rest, long bytes, long fetchedNanos) {}

    synchronized void put(Key key, Fetched rest, long fetchedNanos) {
        Entry entry = new Entry(rest, rest.retainedBytes(), fetchedNanos);
        Entry replaced = entries.put(key, entry);
        bytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
        evict();
    }

    synchronized @Nullable Entry take(Key key) {
        Entry entry = entries.isEmpty() ? null : entries.remove(key);
        if (entry == null) {
            return null;
        }
        bytes -= entry.bytes();
        return isExpired(entry) ? null : entry;
    }

    /** After a client has locked queues, the group's other clients must ask the partitions again. */
    synchronized void forgetOthers(String group, ClientConnection locker) {
        entries.keySet().stream()
                .filter(key -> key.group().equals(group)
                        && !key.connection().clientId().equals(locker.clientId()))
                .toList()
                .forEach(this::take);
    }

    synchronized void evict() {
        for (Iterator<Entry> oldest = entries.values().iterator(); oldest.hasNext(); ) {
            Entry entry = oldest.next();
            if (bytes <= MAX_BYTES && !isExpired(entry)) {
                return;
            }
            bytes -= entry.bytes();
            oldest.remove();
        }
    }

    private static boolean isExpired(Entry entry) {
        return System.nanoTime() - entry.fetchedNanos() > KEEP_NANOS;
    }
}
