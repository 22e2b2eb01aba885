package io.raftmq.client.cli.backup;

import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps a prune and running backups and restores apart. Each writes its lock and then looks for the other kind, so at least one of two sees the
 * other. A lock that has not been renewed for 15 minutes is deleted by the other kind, and its holder finds that out in {@link #check}.
 */
final class StoreLock implements AutoCloseable {
    /** A restore takes this kind too, which the prune of 0.2.0 knows. */
    static final String CREATE = "create";

    static final String PRUNE = "prune";

    private static final String PREFIX = "locks/";
    private static final Pattern KEY = Pattern.compile("locks/(create|prune)-(\\d{1,18})-[0-9a-f]+");
    private static final Duration RENEW = Duration.ofMinutes(1);
    private static final Duration STALE = Duration.ofMinutes(15);

    private final ObjectStore store;
    private final String kind;
    private final Clock clock;
    private String key = "";
    private long writtenMs;

    private StoreLock(ObjectStore store, String kind, Clock clock) {
        this.store = store;
        this.kind = kind;
        this.clock = clock;
    }

    static StoreLock acquire(ObjectStore store, String kind, Clock clock) throws IOException {
        StoreLock lock = new StoreLock(store, kind, clock);
        lock.write();
        return exclusive(lock);
    }

    /** For a restore, which must also work from a store that is read-only or full: then it warns and returns null. */
    static @Nullable StoreLock acquireIfWritable(ObjectStore store, Clock clock, Consumer<String> warn)
            throws IOException {
        StoreLock lock = new StoreLock(store, CREATE, clock);
        try {
            lock.write();
        } catch (IOException e) {
            warn.accept("the store cannot be locked (" + e.getMessage()
                    + "): do not run backup prune until the restore has ended");
            return null;
        }
        return exclusive(lock);
    }

    private static StoreLock exclusive(StoreLock lock) throws IOException {
        ObjectStore store = lock.store;
        String kind = lock.kind;
        try {
            for (String other : store.list(PREFIX).keySet()) {
                Matcher parts = KEY.matcher(other);
                if (!parts.matches() || parts.group(1).equals(kind)) {
                    continue;
                }
                Instant expiry =
                        Instant.ofEpochMilli(Long.parseLong(parts.group(2))).plus(STALE);
                if (lock.clock.instant().isBefore(expiry)) {
                    throw new IOException((kind.equals(PRUNE) ? "a backup create or restore" : "a backup prune")
                            + " is running on " + store + ": try again when it has ended."
                            + " If it was killed, its lock " + other + " expires at " + expiry);
                }
                store.delete(other);
            }
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Call often. Renews the lock if that is due. */
    void renew() throws IOException {
        if (Math.abs(clock.millis() - writtenMs) >= RENEW.toMillis()) {
            check();
        }
    }

    /** Renews the lock, and fails unless it has been held without a gap. */
    void check() throws IOException {
        String previous = key;
        write();
        requirePresent(previous);
        store.delete(previous);
    }

    /** Deletes an object if the lock is still held. A command whose clock is ahead can take it at any time. */
    void delete(String object) throws IOException {
        renew();
        requirePresent(key);
        store.delete(object);
    }

    private void requirePresent(String lock) throws IOException {
        if (store.get(lock, 1) == null) {
            throw new IOException("this command lost its lock " + lock + " in " + store
                    + ", because it stalled or a clock is wrong: run it again");
        }
    }

    /** A lock that cannot be deleted expires. */
    @Override
    public void close() {
        try {
            store.delete(key);
        } catch (IOException e) {
            LoggerFactory.getLogger(StoreLock.class).warn("the lock {} was not deleted", key, e);
        }
    }

    private void write() throws IOException {
        writtenMs = clock.millis();
        key = PREFIX + kind + "-" + writtenMs + "-"
                + Long.toHexString(ThreadLocalRandom.current().nextLong());
        store.put(key, new byte[] {'\n'});
    }
}
