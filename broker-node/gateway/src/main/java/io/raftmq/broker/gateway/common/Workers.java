package io.raftmq.broker.gateway.common;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.NodeSizing;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.store.threads.IdlePools;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/** Threads for work that is too long for an event loop, such as decompression. The queue is bounded. Thread-safe. */
public final class Workers implements AutoCloseable {
    private static final int QUEUE = 8_192;

    private final ThreadPoolExecutor threads;

    public Workers(BrokerConfig config) {
        int count = NodeSizing.of(config).workers();
        threads = IdlePools.create("gateway-worker", count, 30, QUEUE);
    }

    /** Runs the work and completes the result on {@code loop}; fails with BUSY if the queue is full. */
    public <T> CompletableFuture<T> run(Supplier<T> work, Executor loop) {
        try {
            return CompletableFuture.supplyAsync(work, threads).whenCompleteAsync((result, thrown) -> {}, loop);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new CallFailedException(ErrorCode.BUSY, "too many requests are waiting to be decoded"));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
