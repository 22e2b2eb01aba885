package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.LogRepair;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.EntryFetch.Status;
import io.raftmq.store.threads.Periodic;
import io.raftmq.store.transport.RaftTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this node's corrupt entries from peers. Every read that meets one reports it here; it is retried with backoff until it is
 * repaired or has left the log. Thread-safe.
 */
final class EntryRepairs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EntryRepairs.class);
    /** Beyond this the oldest failure is forgotten, until a read or a scrub meets it again. */
    private static final int MAX_TRACKED = 1024;

    private static final int THREADS = 2;
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * How an attempt ended.
     *
     * @param failure why the entry is still corrupt; null if it is readable now, or has left the log
     * @param answers what the peers that were asked have of it
     * @param mayBeArchived the archive may have it, and could not be read
     */
    record Outcome(@Nullable String failure, Map<PeerAddress, Status> answers, boolean mayBeArchived) {
        static final Outcome REPAIRED = new Outcome(null, Map.of());

        Outcome(@Nullable String failure, Map<PeerAddress, Status> answers) {
            this(failure, answers, false);
        }

        boolean repaired() {
            return failure == null;
        }
    }

    /** Guarded by the enclosing object. */
    private static final class Tracked {
        CompletableFuture<Outcome> attempt = new CompletableFuture<>();
        boolean running = true;

        @Nullable
        String failure;

        long failedNanos;
        long backoffNanos;
    }

    private final LogRepair log;
    private final RaftTransport transport;
    private final EntryFetch fetch;
    private final ScheduledThreadPoolExecutor threads;
    private final Map<GroupId, Supplier<Set<PeerAddress>>> peersOf = new ConcurrentHashMap<>();
    private final Map<CorruptEntry, Tracked> tracked = new LinkedHashMap<>();
    private final LongAdder repaired = new LongAdder();
    private volatile EntryArchive archive = entry -> Optional.empty();
    private boolean sweeping;
    private boolean closed;

    EntryRepairs(PeerAddress self, LogRepair log, RaftTransport transport) {
        this.log = log;
        this.transport = transport;
        this.fetch = new EntryFetch(transport.peerRequests(), log, self.incarnation(), peersOf::containsKey);
        this.threads = new ScheduledThreadPoolExecutor(THREADS, task -> {
            Thread thread = new Thread(task, "raft-repair-" + self.port());
            thread.setDaemon(true);
            return thread;
        });
        fetch.serve();
        log.onCorruption(this::found);
    }

    /** A replica runs from now on; {@code peers} are the group's other replicas. */
    void register(GroupId group, Supplier<Set<PeerAddress>> peers) {
        peersOf.put(group, peers);
    }

    void unregister(GroupId group, Supplier<Set<PeerAddress>> peers) {
        peersOf.remove(group, peers);
    }

    void useArchive(EntryArchive copies) {
        archive = copies;
    }

    /** Entries repaired since the store was opened. */
    long repairedCount() {
        return repaired.sum();
    }

    /** The entries whose last attempt failed, with the reason, oldest first. */
    synchronized Map<CorruptEntry, String> unrepaired() {
        Map<CorruptEntry, String> reasons = new LinkedHashMap<>();
        tracked.forEach((entry, state) -> {
            if (state.failure != null) {
                reasons.put(entry, state.failure);
            }
        });
        return reasons;
    }

    /** The entry has been replaced by other means. */
    synchronized void forget(CorruptEntry entry) {
        tracked.remove(entry);
    }

    synchronized boolean hasFailed(CorruptEntry entry) {
        Tracked state = tracked.get(entry);
        return state != null && state.failure != null;
    }

    /**
     * For a caller that needs the entry now: the attempt in flight, the one that failed less than a second ago, or a new one. The
     * future never fails.
     */
    synchronized CompletableFuture<Outcome> repair(CorruptEntry entry) {
        Tracked state = tracked.get(entry);
        if (closed || (state == null && !makeRoom())) {
            String why = closed ? "the node is stopping" : "too many repairs are in flight";
            return CompletableFuture.completedFuture(new Outcome(why, Map.of()));
        }
        if (state == null) {
            state = new Tracked();
            tracked.put(entry, state);
            begin(entry, state);
        } else if (!state.running && System.nanoTime() - state.failedNanos >= FIRST_RETRY_NANOS) {
            retry(entry, state);
        }
        return state.attempt;
    }

    /** Does not shorten a backoff: two nodes with the same corrupt entry would keep each other busy. */
    private synchronized void found(CorruptEntry entry) {
        if (!tracked.containsKey(entry)) {
            var unused = repair(entry);
        }
    }

    private boolean makeRoom() {
        if (tracked.size() >= MAX_TRACKED) {
            tracked.entrySet().stream()
                    .filter(each -> !each.getValue().running)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .ifPresent(tracked::remove);
        }
        return tracked.size() < MAX_TRACKED;
    }

    private void retry(CorruptEntry entry, Tracked state) {
        state.attempt = new CompletableFuture<>();
        state.running = true;
        begin(entry, state);
    }

    private void begin(CorruptEntry entry, Tracked state) {
        CompletableFuture<Outcome> attempt = state.attempt;
        threads.execute(() -> {
            Outcome outcome = guardedAttempt(entry);
            finished(entry, state, outcome);
            attempt.complete(outcome);
        });
        if (!sweeping) {
            sweeping = true;
            Periodic.start(threads, this::retryDue, FIRST_RETRY_NANOS, FIRST_RETRY_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void retryDue() {
        long now = System.nanoTime();
        tracked.forEach((entry, state) -> {
            if (!closed && !state.running && now - state.failedNanos >= state.backoffNanos) {
                retry(entry, state);
            }
        });
    }

    private synchronized void finished(CorruptEntry entry, Tracked state, Outcome outcome) {
        if (outcome.repaired()) {
            tracked.remove(entry);
            return;
        }
        if (state.failure == null && !closed) {
            LOG.error("{} is corrupt on this node and cannot be repaired now: {}", entry, outcome.failure());
        }
        state.running = false;
        state.failure = outcome.failure();
        state.failedNanos = System.nanoTime();
        state.backoffNanos = Math.min(LAST_RETRY_NANOS, Math.max(FIRST_RETRY_NANOS, 2 * state.backoffNanos));
    }

    private Outcome guardedAttempt(CorruptEntry entry) {
        try {
            return attempt(entry);
        } catch (InterruptedException e) {
            return new Outcome("the node is stopping", Map.of());
        } catch (LogFullException e) {
            return new Outcome(e.getMessage(), Map.of());
        } catch (RuntimeException | OutOfMemoryError e) {
            return new Outcome("the repair failed: " + e, Map.of());
        }
    }

    private Outcome attempt(CorruptEntry entry) throws InterruptedException {
        if (!isCorrupt(entry)) {
            return Outcome.REPAIRED;
        }
        Supplier<Set<PeerAddress>> known = peersOf.get(entry.group());
        if (known == null) {
            return new Outcome("its replica does not run on this node", Map.of());
        }
        List<PeerAddress> peers = new ArrayList<>(known.get());
        Set<PeerAddress> suspects = peers.stream()
                .filter(peer -> transport.liveness().isSuspect(peer.host(), peer.port()))
                .collect(Collectors.toSet());
        peers.sort(Comparator.<PeerAddress, Boolean>comparing(suspects::contains)
                .thenComparing(peer -> transport.liveness().isInOtherSite(peer.host(), peer.port())));
        Map<PeerAddress, Status> answers = new LinkedHashMap<>();
        for (PeerAddress peer : peers) {
            EntryFetch.Answer answer = fetch.fetch(peer, entry);
            LogRecord record = answer.record();
            if (record != null && store(entry, record, peer.toString())) {
                return rewritten(entry);
            }
            answers.put(peer, record == null ? answer.status() : Status.REJECTED);
        }
        return fromArchive(entry, answers);
    }

    private Outcome fromArchive(CorruptEntry entry, Map<PeerAddress, Status> answers) {
        try {
            Optional<LogRecord> copy = archive.read(entry);
            return copy.isPresent() && store(entry, copy.get(), "the archive")
                    ? rewritten(entry)
                    : new Outcome(describe(answers), answers);
        } catch (IOException | LogFullException e) {
            return new Outcome(
                    describe(answers) + "; its archived copy cannot be used now: " + e.getMessage(), answers, true);
        }
    }

    private Outcome rewritten(CorruptEntry entry) {
        return isCorrupt(entry)
                ? new Outcome("the rewritten copy is corrupt too: replace the disk", Map.of())
                : Outcome.REPAIRED;
    }

    private boolean isCorrupt(CorruptEntry entry) {
        try {
            log.read(entry);
            return false;
        } catch (DamagedEntryException e) {
            return true;
        }
    }

    private boolean store(CorruptEntry entry, LogRecord record, String from) {
        try {
            log.replace(entry.group(), record);
        } catch (IllegalArgumentException e) {
            LOG.error("{} from {} is refused: {}", entry, from, e.getMessage());
            return false;
        }
        repaired.increment();
        LOG.warn("{} was corrupt on this node's disk and has been repaired from {}", entry, from);
        return true;
    }

    private static String describe(Map<PeerAddress, Status> answers) {
        return answers.isEmpty()
                ? "this is the only replica"
                : answers.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue().text)
                        .collect(Collectors.joining("; "));
    }

    /** Ends the attempts in flight; those who wait for one are told that it failed. */
    @Override
    public void close() {
        List<CompletableFuture<Outcome>> attempts;
        synchronized (this) {
            closed = true;
            attempts = tracked.values().stream().map(state -> state.attempt).toList();
        }
        threads.shutdownNow();
        attempts.forEach(attempt -> attempt.complete(new Outcome("the node is stopping", Map.of())));
        try {
            if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
                LOG.warn("a repair is still running after a minute");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
