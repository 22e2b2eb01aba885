package io.raftmq.broker.takeover;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.store.GroupId;
import io.raftmq.store.threads.IdlePools;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets {@link Backlog}s take turns on a few threads, each backlog on one at a time. One that fails rests for longer than its attempt
 * took, so that unavailable partitions leave the threads to the others. Thread-safe.
 */
final class TransferPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransferPool.class);
    private static final int THREADS = 8;
    private static final int REST_PER_ATTEMPT = 4;
    private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Longer than an election. */
    private static final long REPORT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Each round moves a classic group's consumers back. They must get to commit in between, or would repeat ever more. */
    private static final long CLASSIC_ROUND_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeCalls calls;
    private final Transfers transfers;
    private final HiddenRefusals refusals;

    /** Its queue holds each backlog at most once. */
    private final ThreadPoolExecutor workers = IdlePools.create("takeover", THREADS, 60);

    private final Set<Key> submitted = ConcurrentHashMap.newKeySet();
    private final Map<Key, Failing> failing = new ConcurrentHashMap<>();

    /** The applied index at which a backlog was last found empty. It is not read again until its partition changes. */
    private final Map<Key, Long> emptyAt = new ConcurrentHashMap<>();

    /** The backlogs that have {@linkplain Backlog#readopt adopted again} what a recovery may have lost. */
    private final Set<Key> readopted = ConcurrentHashMap.newKeySet();

    private final Map<Key, Long> roundEndedNanos = new ConcurrentHashMap<>();

    private volatile Map<Key, Backlog> current = Map.of();

    private record Key(Backlog.Kind kind, String group, GroupId partition) {}

    private record Failing(long sinceNanos, long restUntilNanos) {}

    TransferPool(NodeCalls calls, HiddenRefusals refusals) {
        this.calls = calls;
        this.refusals = refusals;
        this.transfers = new Transfers(calls, refusals);
        workers.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Replaces the backlogs, and starts those that neither run nor rest. */
    void workOn(List<Backlog> backlogs) {
        Map<Key, Backlog> byKey = new HashMap<>();
        backlogs.forEach(each -> byKey.put(
                new Key(each.kind(), each.group().name(), each.partition().id()), each));
        current = byKey;
        failing.keySet().retainAll(byKey.keySet());
        emptyAt.keySet().retainAll(byKey.keySet());
        readopted.retainAll(byKey.keySet());
        roundEndedNanos.values().removeIf(ended -> System.nanoTime() - ended >= CLASSIC_ROUND_NANOS);
        for (Map.Entry<Key, Backlog> each : byKey.entrySet()) {
            Key key = each.getKey();
            if (roundEndedNanos.containsKey(key)
                    || emptyAt.getOrDefault(key, -1L)
                            == each.getValue().partition().status().appliedIndex()) {
                continue;
            }
            Failing failed = failing.get(key);
            if ((failed == null || System.nanoTime() - failed.restUntilNanos() >= 0) && submitted.add(key)) {
                workers.execute(() -> takeTurn(key));
            }
        }
    }

    private void takeTurn(Key key) {
        Backlog backlog = current.get(key);
        boolean more = false;
        try {
            more = backlog != null && transfer(key, backlog);
        } finally {
            if (more) {
                workers.execute(() -> takeTurn(key));
            } else {
                submitted.remove(key);
            }
        }
    }

    private boolean transfer(Key key, Backlog backlog) {
        long start = System.nanoTime();
        try {
            long index = backlog.partition().status().appliedIndex();
            if (!readopted.contains(key)) {
                backlog.readopt(calls, transfers);
                readopted.add(key);
            }
            boolean more = backlog.transfer(calls, transfers);
            if (!more && key.kind() == Backlog.Kind.DEAD_COPIES) {
                emptyAt.put(key, index);
            }
            if (!more
                    && key.kind() == Backlog.Kind.RETRY_COPIES
                    && backlog.group().classic()) {
                roundEndedNanos.put(key, System.nanoTime());
            }
            failing.remove(key);
            return more;
        } catch (RuntimeException e) {
            LOG.debug(
                    "group {}: a transfer from topic {} failed",
                    key.group(),
                    backlog.topic().name(),
                    e);
            long now = System.nanoTime();
            long since = failing.getOrDefault(key, new Failing(start, start)).sinceNanos();
            failing.put(key, new Failing(since, now + Math.min(MAX_REST_NANOS, REST_PER_ATTEMPT * (now - start))));
            if (now - since >= REPORT_AFTER_NANOS
                    && !workers.isShutdown()
                    && backlog.partition().status().leads()) {
                refusals.report(
                        new Refusal(
                                Refusal.Kind.UNAVAILABLE,
                                "rocketmq",
                                key.group(),
                                backlog.topic().name(),
                                "",
                                "retries or dead letters wait to be passed between classic and other consumers: "
                                        + Futures.cause(e),
                                "The node keeps trying. If this lasts, check that the group is consuming, and run raftmq doctor."));
            }
            return false;
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
