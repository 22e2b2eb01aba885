package io.raftmq.broker.replica.archive;

import io.raftmq.broker.config.TierSettings;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The store behind its marker: nothing is written to a wrong store, or reported as absent from one. Remembers failures. Thread-safe. */
final class GuardedStore implements ObjectStore {
    /** A node that has stopped writing cannot tell whether writes still fail. */
    private static final long FAILURE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int SILENCE_SECONDS = 30;

    /** A store may allow one and refuse another. */
    private enum Access {
        READ,
        WRITE,
        DELETE,
        STAMP
    }

    private interface Request<T> {
        T run(ObjectStore store) throws IOException;
    }

    private record Failure(String message, long atNanos) {}

    private final @Nullable StoreSettings settings;
    private final StoreMarker marker;
    private final @Nullable StoreOwner owner;
    private final TierCounters counters;
    private final LongSupplier nanos;
    private final Map<Access, Failure> failures = new ConcurrentSkipListMap<>();
    private @Nullable ObjectStore opened;
    private volatile UnaryOperator<ObjectStore> interceptor = UnaryOperator.identity();
    private volatile boolean verified;
    private volatile boolean responds;
    private volatile @Nullable Long checkingSince;

    /** @param owner null for an offline tool, which cannot ask the metadata group */
    GuardedStore(
            @Nullable StoreSettings settings,
            StoreMarker marker,
            @Nullable StoreOwner owner,
            TierCounters counters,
            LongSupplier nanos) {
        this.settings = settings;
        this.marker = marker;
        this.owner = owner;
        this.counters = counters;
        this.nanos = nanos;
    }

    boolean isConfigured() {
        return settings != null;
    }

    boolean isVerified() {
        return verified;
    }

    boolean isAvailable() {
        return verified && responds;
    }

    String lastFailure() {
        long now = nanos.getAsLong();
        Long since = checkingSince;
        boolean silent = since != null && now - since > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS);
        return failures.values().stream()
                .filter(failure -> now - failure.atNanos() < FAILURE_NANOS)
                .map(Failure::message)
                .findFirst()
                .orElse(
                        silent
                                ? "the store " + this + " has not responded for more than " + SILENCE_SECONDS + " s"
                                : "");
    }

    void intercept(UnaryOperator<ObjectStore> wrapper) {
        interceptor = wrapper;
    }

    void check() throws IOException {
        try {
            watched(Access.READ, this::readMarker);
        } catch (IOException e) {
            responds = false;
            throw e;
        }
    }

    void renew() throws IOException {
        watched(Access.STAMP, store -> {
            Objects.requireNonNull(owner).renew(store);
            return true;
        });
    }

    void claim() throws IOException {
        watched(Access.STAMP, store -> {
            Objects.requireNonNull(owner).claim(store);
            return true;
        });
    }

    /** A request that hangs keeps the next check from running, so its silence is reported. */
    private void watched(Access access, Request<?> request) throws IOException {
        checkingSince = nanos.getAsLong();
        try {
            run(access, request);
        } finally {
            checkingSince = null;
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        change(Access.WRITE, store -> {
            store.put(key, content);
            return true;
        });
    }

    @Override
    public void put(String key, byte[] buffer, int length) throws IOException {
        change(Access.WRITE, store -> {
            store.put(key, buffer, length);
            return true;
        });
    }

    @Override
    public void delete(String key) throws IOException {
        change(Access.DELETE, store -> {
            store.delete(key);
            return true;
        });
    }

    /** @throws ObjectRefusedException if the store refuses this object while it returns the marker */
    @Override
    public byte @Nullable [] get(String key, long offset, int limit) throws IOException {
        Request<ObjectRead> request = store -> ObjectRead.of(store, key, offset, limit);
        return run(Access.READ, store -> {
                    ObjectRead read = request.run(store);
                    if (!read.isFound()) {
                        if (readMarker(store) == StoreOwner.State.STALE) { // the current store may have it
                            throw new OwnershipException(StoreOwner.State.STALE.describe(this), null);
                        }
                        read = request.run(store); // it may have been mounted just now
                    }
                    if (read.isRefused()) {
                        marker.verify(store);
                    }
                    return read;
                })
                .content();
    }

    @Override
    public NavigableMap<String, Long> list(String prefix) throws IOException {
        return run(Access.READ, store -> {
            requireMounted(store);
            NavigableMap<String, Long> sizes = store.list(prefix);
            requireMounted(store);
            return sizes;
        });
    }

    @Override
    public String toString() {
        return settings == null
                ? ""
                : settings.isS3() ? settings.location() : new DirectoryStore(Path.of(settings.location())).toString();
    }

    private void change(Access access, Request<Boolean> request) throws IOException {
        run(access, store -> {
            StoreOwner.State state = readMarker(store);
            if (state != StoreOwner.State.OWNED) {
                throw new OwnershipException(state.describe(this), null);
            }
            request.run(store);
            requireMounted(store);
            return true;
        });
    }

    private StoreOwner.State readMarker(ObjectStore store) throws IOException {
        if (owner != null) {
            return owner.check(store);
        }
        marker.verify(store);
        return StoreOwner.State.OWNED;
    }

    private void requireMounted(ObjectStore store) throws IOException {
        if (settings == null || !settings.isS3()) {
            marker.verify(store);
        }
    }

    private <T> T run(Access access, Request<T> request) throws IOException {
        try {
            ObjectStore store = interceptor.apply(open());
            if (!verified) {
                marker.verify(store);
                verified = true;
                failures.clear();
            }
            T result = request.run(store);
            responds = true;
            if (failures.remove(access) != null && access == Access.READ) {
                failures.clear(); // the end of an outage
            }
            return result;
        } catch (OwnershipException e) {
            throw e; // not a failure of the store
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            if (e instanceof StoreMarker.WrongStoreException) {
                verified = false;
            }
            String message = TierSettings.inSettingNames(
                    e instanceof FileSystemException || e.getMessage() == null ? e.toString() : e.getMessage());
            counters.storeFailures.increment();
            failures.put(access, new Failure(message, nanos.getAsLong()));
            throw new IOException(message, e);
        }
    }

    /** Not at the node's start, which must not depend on the store's host name or keys. */
    private synchronized ObjectStore open() throws IOException {
        if (settings == null) {
            throw new IOException("tier.store is not set on this node");
        }
        if (opened == null) {
            opened = settings.open(System.getenv());
        }
        return opened;
    }
}
