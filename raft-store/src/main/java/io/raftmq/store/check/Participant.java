package io.raftmq.store.check;

import io.raftmq.store.GroupId;
import io.raftmq.store.check.CheckRequest.Step;
import io.raftmq.store.state.StateHash;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the check requests for all replicas of a node, and bounds the snapshots that they hold. Thread-safe. */
final class Participant implements AutoCloseable {
    /** Each node leads one check at a time. A request beyond this bound is declined, and its leader tries again later. */
    static final int MAX_CAPTURES = 8;

    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);

    private final Function<GroupId, @Nullable CheckedReplica> replicas;
    private final HashWorker worker;
    private final CheckCounters counters;
    private final Duration abandonAfter;
    private final Map<GroupId, Capture> captures = new HashMap<>();
    private boolean expiryScheduled;
    private boolean closed;

    /** @param abandonAfter how long a snapshot is held for a leader that has gone silent */
    Participant(
            Function<GroupId, @Nullable CheckedReplica> replicas,
            HashWorker worker,
            CheckCounters counters,
            Duration abandonAfter) {
        this.replicas = replicas;
        this.worker = worker;
        this.counters = counters;
        this.abandonAfter = abandonAfter;
    }

    /** May block on the disk briefly. */
    CheckReply answer(CheckRequest request) {
        Capture capture = request.step() == Step.BEGIN ? admit(request) : find(request.group(), request.check());
        if (capture == null) {
            return CheckReply.ABSENT;
        }
        capture.heardNanos = System.nanoTime();
        switch (request.step()) {
            case BEGIN -> capture.begin();
            case HASH -> capture.hashAt(request.index());
            case ABORT, MATCH, MISMATCH -> {
                return end(capture, request);
            }
        }
        return capture.reply();
    }

    /** See {@link Capture#indexAtEmptyEntry}. */
    OptionalLong indexAtEmptyEntry(GroupId group, long check) {
        Capture capture = find(group, check);
        return capture == null ? OptionalLong.empty() : capture.indexAtEmptyEntry();
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(captures.values()).forEach(this::release);
    }

    private synchronized @Nullable Capture admit(CheckRequest request) {
        CheckedReplica replica = replicas.apply(request.group());
        if (closed || replica == null || !replica.inAction() || replica.self().incarnation() != request.incarnation()) {
            return null;
        }
        Capture earlier = captures.get(request.group());
        if (earlier != null) {
            release(earlier);
        }
        if (captures.size() >= MAX_CAPTURES) {
            return null;
        }
        Capture capture = new Capture(request.check(), replica, worker);
        captures.put(request.group(), capture);
        scheduleExpiry();
        return capture;
    }

    private synchronized @Nullable Capture find(GroupId group, long check) {
        Capture capture = captures.get(group);
        return capture != null && capture.check == check ? capture : null;
    }

    private synchronized boolean release(Capture capture) {
        capture.close();
        return captures.remove(capture.replica.id(), capture);
    }

    private CheckReply end(Capture capture, CheckRequest request) {
        CheckReply last = capture.reply();
        StateHash own = last.hash();
        if (!release(capture) || own == null || request.step() == Step.ABORT) {
            return last;
        }
        counters.checks.increment();
        if (request.step() == Step.MISMATCH) {
            counters.mismatches.increment();
            StateHash majority = request.majority();
            if (majority != null && !majority.equals(own)) {
                capture.replica.quarantineDiverged("its state differs from the majority's at index " + last.index()
                        + " (hash " + own + ", majority " + majority + ")");
            }
        }
        return last;
    }

    private void scheduleExpiry() {
        if (!expiryScheduled && !captures.isEmpty()) {
            expiryScheduled = true;
            var unused = worker.timer().schedule(this::expire, abandonAfter.toNanos() / 2, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void expire() {
        for (Capture capture : List.copyOf(captures.values())) {
            if (System.nanoTime() - capture.heardNanos > abandonAfter.toNanos()) {
                LOG.debug("{}: the leader abandoned a state check", capture.replica.id());
                release(capture);
            }
        }
        expiryScheduled = false;
        scheduleExpiry();
    }
}
