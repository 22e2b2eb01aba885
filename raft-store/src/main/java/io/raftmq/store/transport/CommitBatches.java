package io.raftmq.store.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one peer the commits of all groups that have fallen quiet, in one request instead of a heartbeat each. A notice that cannot
 * be sent or is not accepted goes back to its group. Thread-safe.
 */
final class CommitBatches {
    static final String SERVICE = "commits";
    static final long SWEEP_MILLIS = 200;

    /** With many waiting groups the notices wait longer, so that the group's next append replaces more of them. */
    static final int GROUPS_PER_EXTRA_SWEEP = 32;

    static final int MAX_EXTRA_SWEEPS = 4;

    private static final long UNSUPPORTED_MILLIS = 30_000;
    private static final byte ACCEPTED = 1;
    private static final Logger LOG = LoggerFactory.getLogger(CommitBatches.class);

    private final Function<byte[], CompletableFuture<ByteBuffer>> peer;
    private final CommitNudger.DelayedExecutor after;
    /** By group. */
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong sweeps = new AtomicLong();
    private volatile boolean unsupported;

    private record Waiting(CommitNotice notice, CommitProgress progress, Consumer<CommitNotice> fallback, long sweep) {}

    CommitBatches(Function<byte[], CompletableFuture<ByteBuffer>> peer, CommitNudger.DelayedExecutor after) {
        this.peer = peer;
        this.after = after;
    }

    /** The follower's side: the response has one byte for each notice. */
    static ByteBuffer respond(ByteBuffer request, Predicate<CommitNotice> accept) {
        List<CommitNotice> notices = CommitNotice.decode(request);
        ByteBuffer response = ByteBuffer.allocate(notices.size());
        notices.forEach(notice -> response.put(accept.test(notice) ? ACCEPTED : 0));
        return response.flip();
    }

    /** Queues a notice in place of its group's earlier one. Returns false if the peer runs a release without notices. */
    boolean add(CommitNotice notice, CommitProgress progress, Consumer<CommitNotice> fallback) {
        if (unsupported) {
            return false;
        }
        waiting.put(notice.group(), new Waiting(notice, progress, fallback, sweeps.get()));
        schedule();
        return true;
    }

    private void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            after.run(this::sweep, SWEEP_MILLIS);
        }
    }

    private void sweep() {
        try {
            List<Waiting> due = takeDue();
            for (int from = 0; from < due.size(); from += CommitNotice.MAX_PER_REQUEST) {
                send(due.subList(from, Math.min(due.size(), from + CommitNotice.MAX_PER_REQUEST)));
            }
        } finally {
            scheduled.set(false);
            if (!waiting.isEmpty()) {
                schedule();
            }
        }
    }

    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the map is concurrent
    private List<Waiting> takeDue() {
        long sweep = sweeps.getAndIncrement();
        int extra = Math.min(MAX_EXTRA_SWEEPS, waiting.size() / GROUPS_PER_EXTRA_SWEEP);
        List<Waiting> due = new ArrayList<>();
        for (Waiting each : waiting.values()) {
            CommitNotice notice = each.notice;
            long quiet = sweep - each.sweep;
            boolean isDue = quiet > extra || (quiet > 0 && !each.progress.mayBeLate(notice.index()));
            if (isDue && waiting.remove(notice.group(), each)) {
                if (each.progress.hasCommitted(notice.term(), notice.index())) {
                    due.add(each);
                } else {
                    each.fallback.accept(notice);
                }
            }
        }
        return due;
    }

    private void send(List<Waiting> batch) {
        byte[] request = CommitNotice.encode(batch.stream().map(Waiting::notice).toList());
        var unused = peer.apply(request).whenComplete((response, failure) -> {
            if (failure != null) {
                failed(failure);
            }
            for (Waiting each : batch) {
                if (failure != null || !response.hasRemaining() || response.get() != ACCEPTED) {
                    each.fallback.accept(each.notice);
                }
            }
        });
    }

    private void failed(Throwable failure) {
        LOG.debug("sending heartbeats instead of commit notices: {}", failure.getMessage());
        if (failure instanceof PeerRequests.UnsupportedException && !unsupported) {
            unsupported = true;
            after.run(() -> unsupported = false, UNSUPPORTED_MILLIS);
        }
    }
}
