package io.raftmq.broker.gateway.remoting.query;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repeats the reads of one lookup while the archive is slow or failing. A leader waits only briefly for a load, and a classic client
 * neither retries nor tells that error from a missing message. Use it on the exchange's event loop.
 */
final class ArchiveWait {
    private static final int RETRY_MS = 200;

    private final Exchange exchange;
    private final long deadlineNanos;

    ArchiveWait(Exchange exchange, Duration limit) {
        this.exchange = exchange;
        this.deadlineNanos = System.nanoTime() + limit.toNanos();
    }

    <T> CompletableFuture<T> read(Supplier<CompletableFuture<T>> read) {
        return read.get()
                .exceptionallyCompose(thrown -> Futures.isArchiveUnavailable(thrown)
                                && deadlineNanos - System.nanoTime() > 0
                                && exchange.connection().isOpen()
                        ? exchange.after(RETRY_MS).thenCompose(due -> read(read))
                        : CompletableFuture.failedFuture(thrown));
    }
}
