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
import java.util.function.Consumer;
import java.util.function.Function;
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

    public BatchReader(int threadCount, BrokerCounters counters) {
        this.counters = counters;
        this.threads = new ReaderPool(threadCount, QUEUE);
    }

    /**
     * Sends header and parcels, or fails the call. Returns at once.
     *
     * @param header for a payload that has one part for each parcel; asked on any thread
     * @param nowMs the partition's time
     * @param unsent runs if the parcels were not sent
     */
    public void send(
            Call call,
            Function<Payload, MessageLite> header,
            List<Parcel> parcels,
            RaftGroup group,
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
            answer(call, header, recent, unsent);
            return;
        }
        try {
            threads.execute(
                    isNearTail(parcels.get(0).batch(), nowMs),
                    () -> read(call, header, parcels, group, mayCopy, unsent));
        } catch (RejectedExecutionException e) {
            unsent.run();
            call.fail(Failures.of(ErrorCode.BUSY, TOO_MANY_READS, RETRY_MS));
        }
    }

    /**
     * Applies a filter to a stretch of the queue. Returns at once; {@code then} runs on a reader's thread, or, when too many
     * reads wait already, on the caller's.
     */
    public void sift(List<QueueEntry> entries, RaftGroup group, long nowMs, Filter filter, Consumer<Sifted> then) {
        try {
            threads.execute(
                    entries.isEmpty() || isNearTail(entries.get(0), nowMs),
                    () -> then.accept(sifted(entries, group, filter)));
        } catch (RejectedExecutionException e) {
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

    private Sifted sifted(List<QueueEntry> entries, RaftGroup group, Filter filter) {
        BatchSieve sieve = new BatchSieve(group, filter, counters.filters());
        List<BitSet> passing = new ArrayList<>(entries.size());
        try {
            sieve.addPassing(entries, passing);
            return new Sifted(passing, null);
        } catch (IOException | RuntimeException | OutOfDirectMemoryError e) {
            boolean moved = e instanceof EntryGoneException
                    && entries.get(passing.size()).isReference();
            return new Sifted(passing, moved ? Failures.of(ErrorCode.BUSY, MOVED, RETRY_MS) : failure(group, e));
        }
    }

    private void read(
            Call call,
            Function<Payload, MessageLite> header,
            List<Parcel> parcels,
            RaftGroup group,
            boolean mayCopy,
            Runnable unsent) {
        List<ReferenceCounted> parts = new ArrayList<>();
        boolean handedOn = false;
        try {
            EntryParts.addStored(
                    parcels, group, parts, () -> mayCopy && !call.caller().isBehind());
            handedOn = true;
            answer(call, header, parts, unsent);
        } catch (EntryLostException e) {
            LostBatches.discover(parcels, group);
            call.fail(Failures.of(ErrorCode.BUSY, "some of the messages are lost; a retry skips them", RETRY_MS));
        } catch (IOException | RuntimeException | OutOfDirectMemoryError e) {
            boolean moved = e instanceof EntryGoneException
                    && parcels.stream().anyMatch(parcel -> parcel.batch().isReference());
            call.fail(moved ? Failures.of(ErrorCode.BUSY, MOVED, RETRY_MS) : failure(group, e));
        } finally {
            if (!handedOn) {
                parts.forEach(ReferenceCounted::release);
                unsent.run();
            }
        }
    }

    private void answer(
            Call call, Function<Payload, MessageLite> header, List<ReferenceCounted> parts, Runnable unsent) {
        Payload payload = Payload.of(parts);
        counters.servedBytes.add(payload.length());
        call.answer(header.apply(payload), payload, unsent);
    }

    private Failure failure(RaftGroup group, Throwable why) {
        if (why instanceof EntryGoneException) {
            return Failures.of(ErrorCode.OFFSET_OUT_OF_RANGE, "the messages were trimmed while they were being read");
        }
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
    public void read(RaftGroup group, List<Body> bodies, Consumer<List<ByteBuffer>> then, Runnable failed) {
        try {
            threads.execute(false, () -> {
                List<ByteBuffer> batches = new ArrayList<>(bodies.size());
                try {
                    for (Body body : bodies) {
                        batches.add(EntryParts.read(body, group));
                    }
                } catch (IOException | RuntimeException | OutOfDirectMemoryError e) {
                    LOG.error("group {}: a batch that is still needed cannot be read", group.id(), e);
                    failed.run();
                    return;
                }
                then.accept(batches);
            });
        } catch (RejectedExecutionException e) {
            failed.run();
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
