package io.raftmq.broker.replica.read;

import io.raftmq.broker.api.Failures;
import io.raftmq.broker.replica.archive.ArchiveCache;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reads of a partition that wait for a load, each for at most {@link ArchiveReads#WAIT_MS}. Owned by the partition's loop. */
final class LoadWaits {
    static final int MAX_WAITS = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(LoadWaits.class);

    private record Wait(long index, boolean outlastsOutage, Runnable then, Consumer<Failure> failed) {}

    private final LongPredicate isLoaded;
    private final LongFunction<@Nullable Failure> load;
    private final Executor loop;
    private final Map<Long, Wait> waits = new LinkedHashMap<>();
    private long nextId;

    /** @param load starts an entry's load, or returns why that has failed */
    LoadWaits(LongPredicate isLoaded, LongFunction<@Nullable Failure> load, Executor loop) {
        this.isLoaded = isLoaded;
        this.load = load;
        this.loop = loop;
    }

    /** @param outlastsOutage whether it goes on waiting after a failure of the store */
    void add(ArchiveCache cache, long index, boolean outlastsOutage, Runnable then, Consumer<Failure> failed) {
        if (waits.size() >= MAX_WAITS) {
            failed.accept(cache.unavailable());
            return;
        }
        long id = nextId++;
        waits.put(id, new Wait(index, outlastsOutage, then, failed));
        loop.execute(() -> retry(id));
        cache.scheduler().schedule(ArchiveReads.WAIT_MS, () -> loop.execute(() -> fail(id, cache.unavailable())));
    }

    void retry() {
        List.copyOf(waits.keySet()).forEach(this::retry);
    }

    void failAll(Failure failure) {
        List.copyOf(waits.keySet()).forEach(id -> fail(id, failure));
    }

    private void retry(long id) {
        Wait wait = waits.get(id);
        if (wait == null) {
            return;
        }
        if (isLoaded.test(wait.index())) {
            waits.remove(id);
            resume(wait);
            return;
        }
        Failure failure = load.apply(wait.index());
        if (failure != null && !(wait.outlastsOutage() && failure.getArchiveUnavailable())) {
            fail(id, failure);
        }
    }

    private static void resume(Wait wait) {
        try {
            wait.then().run();
        } catch (RuntimeException e) {
            LOG.error("a read of archived entry {} failed", wait.index(), e);
            wait.failed().accept(Failures.of(ErrorCode.INTERNAL, "internal error in the broker; see its log"));
        }
    }

    private void fail(long id, Failure failure) {
        Wait wait = waits.remove(id);
        if (wait != null) {
            wait.failed().accept(failure);
        }
    }
}
