package io.raftmq.broker.replica.read;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.replica.archive.ArchiveCache;
import io.raftmq.broker.replica.archive.ArchivedChunk;
import io.raftmq.broker.replica.archive.CachedRange;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.store.RaftGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A leader's reads, of which some may need the archive. Those are loaded into the cache first, so that a request holds no lease,
 * response memory or thread while it waits for the store. What is found readable stays cached until the current task ends.
 * Never blocks. Owned by the partition's loop, for one term.
 */
public final class ArchiveReads {
    /** How long a request waits for a load. Less than the timeouts of RocketMQ's clients. */
    public static final int WAIT_MS = 2_000;

    /** So many batches of a lookup are loaded at a time. */
    public static final int HITS_AHEAD = 16;

    private static final int RANGES_AHEAD = 2;

    /** Stands for the index of a batch that has no bytes to load. */
    private static final long NO_ENTRY = Long.MAX_VALUE;

    private static final Failure NO_STORE = Failures.archiveUnavailable(
            "the messages are archived, but tier.store is not set on the partition's leader", WAIT_MS);

    private final RaftGroup group;
    private final PartitionMachine machine;
    private final BatchReader reader;
    private final DamageReports damage;
    private final @Nullable ArchiveCache cache;
    private final Executor loop;
    private final Runnable onLoad;
    private final LoadWaits waits;
    private final PinnedRanges pinned = new PinnedRanges();
    private final Set<Long> lost = new HashSet<>();
    private long readAheadFrom;
    private @Nullable Failure ended;

    /** @param loop queues a task, which it may drop after {@link #close} */
    public ArchiveReads(
            RaftGroup group,
            PartitionMachine machine,
            BatchReader reader,
            DamageReports damage,
            Executor loop,
            Runnable retryPolls) {
        this.group = group;
        this.machine = machine;
        this.reader = reader;
        this.damage = damage;
        this.cache = reader.archive();
        this.loop = loop;
        this.waits = new LoadWaits(this::isLoaded, this::load, loop);
        this.onLoad = () -> loop.execute(() -> {
            if (ended == null) {
                waits.retry();
                retryPolls.run();
            }
        });
    }

    /** False if nothing was ever archived, so that every batch is readable. */
    public boolean isActive() {
        return machine.archive().archivedTo() > 0;
    }

    /** Whether the batch can be read without the store. */
    public boolean isLoaded(QueueEntry batch) {
        return !isActive() || isLoaded(indexOf(batch));
    }

    /** As {@link #isLoaded}, but reads ahead, or starts the load. The parked polls are retried when that ends. */
    public boolean isReadable(QueueEntry batch) {
        return !isActive() || readable(List.of(batch)) == 1;
    }

    /** How many batches from the first on are readable, for a reader that goes on after them. */
    public int readable(List<QueueEntry> batches) {
        if (!isActive() || batches.isEmpty()) {
            return batches.size();
        }
        int count = loadedPrefix(batches, this::indexOf);
        if (count > 0) {
            readAhead(indexOf(batches.get(count - 1)));
        }
        return count;
    }

    /** As {@link #readable}, for a lookup: only the listed batches are loaded. */
    public int readableHits(List<QueueEntry> batches) {
        return isActive() ? loadedPrefix(batches, this::indexOf) : batches.size();
    }

    /** Why the batch's load has just failed; null if it is readable or being loaded. */
    public @Nullable Failure failure(QueueEntry batch) {
        return isLoaded(batch) ? null : load(indexOf(batch));
    }

    /** See {@link ArchiveCache#loadingMs}. */
    public long stalledMs(QueueEntry batch) {
        long index = indexOf(batch);
        ArchivedChunk chunk = chunkOf(index);
        return chunk == null || cache == null ? 0 : cache.loadingMs(chunk, index);
    }

    /** The failure for a request that cannot wait for a load any longer. */
    public Failure unavailable() {
        return cache == null ? NO_STORE : cache.unavailable();
    }

    /** Keeps readable batches cached until the result is run. */
    public Runnable hold(List<QueueEntry> batches) {
        return pin(batches, this::indexOf)::close;
    }

    /** Runs {@code then} in a later task in which the batch is readable. Fails the call if the load fails or exceeds {@link #WAIT_MS}. */
    public void await(Call call, QueueEntry batch, Runnable then) {
        await(call, batch, then, call::fail);
    }

    /** As {@link #await}, for a caller that should see a damaged object at once, without its client's retries. */
    public void awaitLookup(Call call, QueueEntry batch, Runnable then) {
        await(call, batch, then, failure -> call.fail(finalIfDamaged(DamageReports.including(batch, failure))));
    }

    public static Failure finalIfDamaged(Failure failure) {
        return failure.getCode() == ErrorCode.DAMAGED_DATA.id()
                ? failure.toBuilder().setRetryAfterMs(-1).build()
                : failure;
    }

    private void await(Call call, QueueEntry batch, Runnable then, Consumer<Failure> failed) {
        long index = indexOf(batch);
        if (cache != null && cache.isStalled(WAIT_MS) && !isLoaded(index) && load(index) == null) {
            // Requests that wait for a hung store would fill their connections' windows.
            failed.accept(unavailable());
        } else {
            whenLoaded(index, false, () -> (call.isOpen() ? then : (Runnable) call::abandon).run(), failed);
        }
    }

    /** Whether a read or a load has shown that the batch's entry was given up. */
    public boolean isLost(QueueEntry batch) {
        QueueEntry located = machine.messages().located(batch);
        return LostBatches.isKnown(located, group) || (!lost.isEmpty() && lost.contains(located.raftIndex()));
    }

    /** Also finds entries that nobody has read. It loads nothing, because sends use it. */
    public boolean looksLost(QueueEntry batch) {
        QueueEntry located = machine.messages().located(batch);
        return LostBatches.lookUp(located, group) || machine.archive().isLost(located.raftIndex());
    }

    /** See {@link BatchReader#send}. A batch that is not readable fails the call with an error that is retried. */
    public void send(
            Call call, Function<Payload, MessageLite> header, List<Parcel> parcels, long nowMs, Runnable unsent) {
        reader.send(
                call,
                header,
                parcels,
                group,
                pin(parcels, parcel -> parcel.batch().raftIndex()),
                nowMs,
                unsent);
    }

    /** Applies a filter to the batches up to the first that is not readable, after waiting for the first of all. */
    public void sift(List<QueueEntry> batches, Filter filter, long nowMs, Consumer<Sifted> then) {
        Sifted atOnce = siftInMemory(batches, filter);
        if (atOnce != null) {
            then.accept(atOnce);
            return;
        }
        int count = readable(batches);
        if (count == 0 && !batches.isEmpty()) {
            // It also waits during an outage, because parked polls sift again as soon as they have the result.
            whenLoaded(
                    indexOf(batches.get(0)),
                    true,
                    () -> sift(batches, filter, nowMs, then),
                    failure -> then.accept(new Sifted(List.of(), DamageReports.including(batches.get(0), failure))));
            return;
        }
        List<QueueEntry> located = new ArrayList<>(count);
        batches.subList(0, count)
                .forEach(batch -> located.add(machine.messages().located(batch)));
        reader.sift(located, group, pin(located, QueueEntry::raftIndex), nowMs, filter, then);
    }

    /** The result of {@link #sift} at once, or null if that needs a reader. */
    public @Nullable Sifted siftInMemory(List<QueueEntry> batches, Filter filter) {
        if (isActive() && batches.stream().anyMatch(batch -> chunkOf(indexOf(batch)) != null)) {
            return null;
        }
        List<BitSet> passing = new BatchSieve(group, ArchivedBatches.NONE, filter, reader.filters())
                .passingInMemory(batches, machine.messages()::located);
        return passing == null ? null : new Sifted(passing, null);
    }

    /** Copies bodies and checks their CRC. Continues on any thread; perhaps not at all once the term has ended. */
    public void read(List<Body> bodies, Consumer<List<ByteBuffer>> then, Runnable failed) {
        readRest(bodies, new ArrayList<>(), then, failed);
    }

    private void readRest(List<Body> bodies, List<ByteBuffer> done, Consumer<List<ByteBuffer>> then, Runnable failed) {
        List<Body> rest = bodies.subList(done.size(), bodies.size());
        List<Body> loaded = rest.subList(0, loadedPrefix(rest, body -> indexOf(body.raftIndex(), body.position())));
        Runnable next = () -> readRest(bodies, done, then, failed);
        if (loaded.isEmpty() && !rest.isEmpty()) {
            whenLoaded(rest.get(0).raftIndex(), false, next, failure -> failed.run());
            return;
        }
        Consumer<List<ByteBuffer>> collect = batches -> {
            done.addAll(batches);
            if (done.size() == bodies.size()) {
                then.accept(done);
            } else {
                loop.execute(next);
            }
        };
        reader.read(group, pin(loaded, Body::raftIndex), loaded, collect, failed);
    }

    /** The term has ended. */
    public void close(Failure notLeader) {
        ended = notLeader;
        pinned.release();
        waits.failAll(notLeader);
    }

    private void whenLoaded(long index, boolean outlastsOutage, Runnable then, Consumer<Failure> failed) {
        if (ended != null) {
            failed.accept(ended);
        } else if (cache != null) {
            waits.add(cache, index, outlastsOutage, then, failed);
        } else if (outlastsOutage) {
            CompletableFuture.delayedExecutor(WAIT_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> failed.accept(NO_STORE));
        } else {
            failed.accept(NO_STORE);
        }
    }

    private long indexOf(QueueEntry batch) {
        QueueEntry located = machine.messages().located(batch);
        return indexOf(located.raftIndex(), located.position());
    }

    private static long indexOf(long raftIndex, int position) {
        return position >= QueueEntry.LOST_POSITION ? NO_ENTRY : raftIndex;
    }

    private <T> int loadedPrefix(List<T> items, ToLongFunction<T> index) {
        int count = 0;
        while (count < items.size() && isLoaded(index.applyAsLong(items.get(count)))) {
            count++;
        }
        if (count == 0 && !items.isEmpty()) {
            load(index.applyAsLong(items.get(0)));
        }
        for (int i = Math.max(1, count); i < Math.min(items.size(), count + HITS_AHEAD); i++) {
            prefetch(index.applyAsLong(items.get(i)));
        }
        return count;
    }

    /** Also true for an entry that has expired: reading it fails, and the retry finds out why. */
    private boolean isLoaded(long index) {
        ArchivedChunk chunk = pinned.find(index) == null ? chunkOf(index) : null;
        if (chunk == null) {
            return true;
        }
        CachedRange range = cache == null || ended != null ? null : cache.get(chunk, index);
        if (range == null) {
            return false;
        }
        if (pinned.isEmpty()) {
            readAheadFrom = 0;
            loop.execute(pinned::release);
        }
        pinned.add(range);
        lost.addAll(range.lost());
        return true;
    }

    /** Null if the log has the entry, or nothing has. */
    private @Nullable ArchivedChunk chunkOf(long index) {
        Chunk chunk = index >= group.firstIndex() ? null : machine.archive().chunkOf(index);
        return chunk == null ? null : new ArchivedChunk(group.id(), chunk);
    }

    private @Nullable Failure load(long index) {
        ArchivedChunk chunk = chunkOf(index);
        if (chunk == null) {
            return null;
        } else if (cache == null) {
            return NO_STORE;
        }
        Failure failure = cache.load(chunk, index, onLoad);
        return failure == null || failure.getArchiveUnavailable()
                ? failure
                : damage.describe(failure, chunk, cache.loadedWith(chunk, index));
    }

    private void readAhead(long index) {
        CachedRange current = pinned.find(index);
        if (current != null && readAheadFrom != current.lastIndex() + 1) {
            readAheadFrom = current.lastIndex() + 1;
            long next = readAheadFrom;
            for (int i = 0; i < RANGES_AHEAD; i++) {
                next = prefetch(next);
            }
        }
    }

    private long prefetch(long index) {
        ArchivedChunk chunk = chunkOf(index);
        return chunk == null || cache == null ? NO_ENTRY : cache.prefetch(chunk, index);
    }

    private <T> ArchivedBatches pin(List<T> items, ToLongFunction<T> indexOf) {
        if (!isActive()) {
            return ArchivedBatches.NONE;
        }
        PinnedRanges ranges = new PinnedRanges();
        for (T item : items) {
            long index = indexOf.applyAsLong(item);
            CachedRange range = ranges.find(index) == null && isLoaded(index) ? pinned.find(index) : null;
            if (range != null) {
                ranges.add(range.pin());
            }
        }
        return new ArchivedBatches(ranges);
    }
}
