package io.raftmq.broker.web.inprocess;

import com.google.protobuf.Message;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.ApiKey;
import java.util.concurrent.CompletableFuture;

/**
 * The reads of one HTTP request. A search may read a whole topic but keeps only its results, so the memory of earlier pages stays
 * reserved only up to what results can take. Thread-safe.
 */
final class PagedReads {
    /** A page of results. */
    private static final long SCAN_BYTES = 16 << 20;

    /** An export of dead letters, or the pages that a search by key has prefetched. */
    private static final long LIST_BYTES = 64 << 20;

    private final ReservedMemory memory;
    private long earlierBytes;

    PagedReads(ReservedMemory memory) {
        this.memory = memory;
    }

    <T extends Message> CompletableFuture<Response<T>> call(BrokerApi api, Caller caller, Request<T> request) {
        memory.release(excess(request.api() == ApiKey.FETCH ? SCAN_BYTES : LIST_BYTES));
        return api.call(caller, request.into(memory)).thenApply(this::count);
    }

    /** Whether the request has ended, so that its prefetches need no retry. */
    boolean isClosed() {
        return memory.isClosed();
    }

    private synchronized long excess(long keptBytes) {
        long excess = Math.max(0, earlierBytes - keptBytes);
        earlierBytes -= excess;
        return excess;
    }

    private synchronized <T> Response<T> count(Response<T> page) {
        earlierBytes += page.reservedBytes();
        return page;
    }
}
