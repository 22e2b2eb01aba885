package io.raftmq.broker.replica.read;

import com.google.protobuf.MessageLite;
import io.netty.util.ReferenceCounted;
import io.netty.util.internal.OutOfDirectMemoryError;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.metrics.FilterCounters;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.replica.archive.ArchiveCache;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.EntryLostException;
import io.raftmq.store.RaftGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers with batches from the log. What memory has is sent at once. Finding another entry checks its CRC, which may read
 * the disk, so it is done by a few threads of its own and never on a loop. Their queue is bounded; beyond it answers are
 * BUSY. Thread-safe.
 */
public final class BatchReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatchReader.class);
    private static final int QUEUE = 8_192;
    private static final int NEAR_TAIL_MS = 5_000;
    private static final int RETRY_MS = 20;
    private static final int RETRY_DAMAGED_MS = 1_000;
    private static final String MOVED = "a batch was moved while it was being read";
    private static final String TOO_MANY_READS = "too many reads are waiting for the disk; retry later";

    private final ReaderPool threads;
    private final BrokerCounters counters;

    private final @Nullable ArchiveCache archive;

    public BatchReader(int threadCount, BrokerCounters counters) {
        this(threadCount, counters, null);
    }

    public BatchReader(int threadCount, BrokerCounters counters, @Nullable ArchiveCache archive) {
        this.archive = archive;
        this.counters = counters;
        this.threads = new ReaderPool(threadCount, QUEUE);
    }

    /** Null if the node has no tier store. */
    public @Nullable ArchiveCache archive() {
        return archive;
    }

    /**
     * Sends header and parcels, or fails the call. Returns at once.
     *
     * @param header for a payload that has one part for each parcel; asked on any thread
     * @param archived closed by this call, as by the other reads
     * @param nowMs the partition's time
     * @param unsent runs if the parcels were not sent
     */
    void send(
            Call call,
            Function<Payload, MessageLite> header,
            List<Parcel> parcels,
            RaftGroup group,
            ArchivedBatches archived,
            long nowMs,
            Runnable unsent) {
        if (parcels.isEmpty()) {
            call.answer(header.apply(Payload.EMPTY));
            return;
        }
        long bytes = 0;
        for (Parcel parcel : parcels) {
            bytes += parcel.batch().length();
        }
        boolean mayCopy = !call.caller().isBehind() && call.mayCopy(bytes);
        // What a consumer does not take away would be in memory once more for each of its requests; the log's is on
        // disk.
        List<ReferenceCounted> recent =
                mayCopy && call.caller().takesAnswers() ? EntryParts.recent(parcels, group) : null;
        if (recent != null) {
            archived.close();
            answer(call, header, recent, unsent);
            return;
        }
        try {
            threads.execute(
                    archived.isEmpty() && isNearTail(parcels.get(0).batch(), nowMs),
                    () -> read(call, header, parcels, group, archived, mayCopy, unsent));
        } catch (RejectedExecutionException e) {
            archived.close();
            unsent.run();
            call.fail(Failures.of(ErrorCode.BUSY, TOO_MANY_READS, RETRY_MS));
        }
    }

    /**
     * Applies a filter to a stretch of the queue. Returns at once; {@code then} runs on a reader's thread, or, when too many
     * reads wait already, on the caller's.
     */
    void sift(
            List<QueueEntry> entries,
            RaftGroup group,
            ArchivedBatches archived,
            long nowMs,
            Filter filter,
            Consumer<Sifted> then) {
        try {
            threads.execute(
                    entries.isEmpty() || (archived.isEmpty() && isNearTail(entries.get(0), nowMs)),
                    () -> then.accept(sifted(entries, group, archived, filter)));
        } catch (RejectedExecutionException e) {
            archived.close();
            then.accept(new Sifted(List.of(), Failures.of(ErrorCode.BUSY, TOO_MANY_READS, RETRY_MS)));
        }
    }

    private static boolean isNearTail(QueueEntry batch, long nowMs) {
        return nowMs - batch.storeTimeMs() < NEAR_TAIL_MS;
    }

    /** What filters have done on this node. */
    public FilterCounters filters() {
        return counters.filters();
    }

    private Sifted sifted(List<QueueEntry> entries, RaftGroup group, ArchivedBatches archived, Filter filter) {
        BatchSieve sieve = new BatchSieve(group, archived, filter, counters.filters());
        List<BitSet> passing = new ArrayList<>(entries.size());
        try (archived) {
            sieve.addPassing(entries, passing);
            return new Sifted(passing, null);
        } catch (IOException | RuntimeException | OutOfDirectMemoryError e) {
            return new Sifted(
                    passing,
                    e instanceof EntryGoneException
                            ? gone(archived, entries.get(passing.size()).isReference())
                            : failure(group, e));
        }
    }

    private void read(
            Call call,
            Function<Payload, MessageLite> header,
            List<Parcel> parcels,
            RaftGroup group,
            ArchivedBatches archived,
            boolean mayCopy,
            Runnable unsent) {
        List<ReferenceCounted> parts = new ArrayList<>();
        boolean handedOn = false;
        try (archived) {
            addParts(
                    parcels,
                    group,
                    archived,
                    parts,
                    () -> mayCopy && !call.caller().isBehind());
            handedOn = true;
            answer(call, header, parts, unsent);
        } catch (EntryLostException e) {
            LostBatches.discover(parcels, group);
            call.fail(Failures.of(ErrorCode.BUSY, "some of the messages are lost; a retry skips them", RETRY_MS));
        } catch (EntryGoneException e) {
            call.fail(gone(
                    archived, parcels.stream().anyMatch(parcel -> parcel.batch().isReference())));
        } catch (IOException | RuntimeException | OutOfDirectMemoryError e) {
            call.fail(failure(group, e));
        } finally {
            if (!handedOn) {
                parts.forEach(ReferenceCounted::release);
                unsent.run();
            }
        }
    }

    private static void addParts(
            List<Parcel> parcels,
            RaftGroup group,
            ArchivedBatches archived,
            List<ReferenceCounted> parts,
            BooleanSupplier mayCopy)
            throws IOException {
        int next = 0;
        for (int i = 0; i < parcels.size() && !archived.isEmpty(); i++) {
            if (archived.contains(parcels.get(i).batch().raftIndex())) {
                if (next < i) {
                    EntryParts.addStored(parcels.subList(next, i), group, parts, mayCopy);
                }
                parts.add(archived.part(parcels.get(i), mayCopy.getAsBoolean()));
                next = i + 1;
            }
        }
        EntryParts.addStored(parcels.subList(next, parcels.size()), group, parts, mayCopy);
    }

    private void answer(
            Call call, Function<Payload, MessageLite> header, List<ReferenceCounted> parts, Runnable unsent) {
        Payload payload = Payload.of(parts);
        counters.servedBytes.add(payload.length());
        call.answer(header.apply(payload), payload, unsent);
    }

    /** Consumers skip ahead on OFFSET_OUT_OF_RANGE. If the entry may be in the archive, only a retry can tell. */
    private Failure gone(ArchivedBatches archived, boolean mayHaveMoved) {
        if (archive != null || archived != ArchivedBatches.NONE) {
            return Failures.of(
                            ErrorCode.NOT_READY,
                            "the messages left the local disk while they were being read; retry",
                            RETRY_MS)
                    .toBuilder()
                    .setArchiveUnavailable(true)
                    .build();
        }
        return mayHaveMoved
                ? Failures.of(ErrorCode.BUSY, MOVED, RETRY_MS)
                : Failures.of(ErrorCode.OFFSET_OUT_OF_RANGE, "the messages were trimmed while they were being read");
    }

    private Failure failure(RaftGroup group, Throwable why) {
        if (why instanceof DamagedEntryException) {
            counters.damagedReads.increment();
            LOG.error("group {}: {}", group.id(), why.getMessage());
            return Failures.of(
                    ErrorCode.DAMAGED_DATA,
                    "the stored data is corrupt on this replica and is not served",
                    RETRY_DAMAGED_MS);
        }
        LOG.error("group {}: the log cannot be read", group.id(), why);
        return Failures.of(ErrorCode.INTERNAL, "the log cannot be read: " + why.getMessage());
    }

    /**
     * Reads batches where they lie now and checks their CRC; {@code failed} if one of them cannot be had. Returns at once;
     * continues on a reader's thread.
     */
    void read(
            RaftGroup group,
            ArchivedBatches archived,
            List<Body> bodies,
            Consumer<List<ByteBuffer>> then,
            Runnable failed) {
        try {
            threads.execute(false, () -> {
                List<ByteBuffer> batches = new ArrayList<>(bodies.size());
                try (archived) {
                    for (Body body : bodies) {
                        batches.add(
                                archived.contains(body.raftIndex())
                                        ? archived.copy(body)
                                        : EntryParts.read(body, group));
                    }
                } catch (IOException | RuntimeException | OutOfDirectMemoryError e) {
                    LOG.error("group {}: a batch that is still needed cannot be read", group.id(), e);
                    failed.run();
                    return;
                }
                then.accept(batches);
            });
        } catch (RejectedExecutionException e) {
            archived.close();
            failed.run();
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
