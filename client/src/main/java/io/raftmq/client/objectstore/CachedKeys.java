package io.raftmq.client.objectstore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Keeps keys for half their lifetime, and until their expiry while new ones cannot be had. Thread-safe. */
final class CachedKeys implements KeySource {
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final String name;
    private final KeySource source;
    private final Duration maxAge;
    private final Supplier<Instant> clock;
    private @Nullable AccessKeys keys;
    private Instant refreshAt = Instant.MIN;

    CachedKeys(String name, KeySource source, Duration maxAge, Supplier<Instant> clock) {
        this.name = name;
        this.source = source;
        this.maxAge = maxAge;
        this.clock = clock;
    }

    @Override
    public synchronized AccessKeys read() throws IOException {
        AccessKeys cached = keys;
        if (cached == null || !clock.get().isBefore(cached.expiry())) {
            return refresh();
        }
        try {
            return clock.get().isBefore(refreshAt) ? cached : refresh();
        } catch (IOException | IllegalArgumentException e) {
            LoggerFactory.getLogger(CachedKeys.class).warn("{}; the previous keys stay in use", e.getMessage());
            refreshAt = clock.get().plus(RETRY);
            return cached;
        }
    }

    @Override
    public synchronized AccessKeys refresh() throws IOException {
        try {
            AccessKeys fresh = source.read();
            Instant now = clock.get();
            if (!now.isBefore(fresh.expiry())) {
                throw new IOException("its keys expired at " + fresh.expiry());
            }
            refreshAt = now.plusSeconds(
                    Math.min(maxAge.toSeconds(), (fresh.expiry().getEpochSecond() - now.getEpochSecond()) / 2));
            keys = fresh;
            return fresh;
        } catch (IOException e) {
            String message = "no credentials from the source " + name + ": " + e.getMessage();
            throw e instanceof TransientException ? new TransientException(message, e) : new IOException(message, e);
        }
    }
}
