package io.raftmq.store.check;

import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's state checks. It always answers other leaders; it checks the groups that it leads once {@link #start} is called. */
public final class StateChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateChecks.class);
    private static final long HASH_BYTES_PER_SECOND = 8 << 20;
    private static final Duration ABANDON_AFTER = Duration.ofSeconds(30);
    private static final long BETWEEN_CHECKS_MILLIS = 20;
    private static final long MAX_IDLE_MILLIS = 5_000;

    /** Carries a request to {@link StateChecks#answer} on another node. */
    public interface Transport {
        /** Never blocks. The future fails within seconds if the node does not reply, or does not know such requests. */
        CompletableFuture<byte[]> ask(PeerAddress node, byte[] request);
    }

    private final String node;
    private final Map<GroupId, ? extends RaftGroup> groups;
    private final Transport transport;
    private final CheckCounters counters = new CheckCounters();
    private final HashWorker worker;
    private final Participant participant;
    private final Pause pause = new Pause();
    private final AtomicBoolean started = new AtomicBoolean();

    /**
     * @param node for the names of threads
     * @param groups a live, thread-safe view of the node's replicas; those that are a {@link CheckedReplica} take part
     */
    public StateChecks(String node, Map<GroupId, ? extends RaftGroup> groups, Transport transport) {
        this.node = node;
        this.groups = groups;
        this.transport = transport;
        this.worker = new HashWorker("state-hash-" + node, HASH_BYTES_PER_SECOND, counters);
        this.participant = new Participant(this::replica, worker, counters, ABANDON_AFTER);
    }

    /**
     * Checks each group that this node leads once per {@code interval}, one group at a time.
     *
     * @throws IllegalStateException if it was called before
     */
    public void start(Duration interval) {
        if (interval.toMillis() <= 0) {
            throw new IllegalArgumentException("the interval of state checks must be positive, not " + interval);
        }
        if (!started.compareAndSet(false, true)) {
            throw new IllegalStateException("state checks are already running");
        }
        Thread thread = new Thread(() -> run(interval.toMillis()), "state-check-" + node);
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Answers another node's request. May block on the disk briefly.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    public byte[] answer(byte[] request) {
        return participant.answer(CheckRequest.decode(request)).encode();
    }

    public CheckCounters counters() {
        return counters;
    }

    /** Releases all snapshots. A check that waits for a peer ends when the transport closes. */
    @Override
    public void close() {
        pause.close();
        participant.close();
        worker.close();
    }

    private void run(long intervalMillis) {
        CheckSchedule schedule = new CheckSchedule(intervalMillis, new SplittableRandom());
        while (pause.sleep(Math.max(BETWEEN_CHECKS_MILLIS, Math.min(intervalMillis / 8, MAX_IDLE_MILLIS)))) {
            for (GroupId group : schedule.due(led(), nowMillis())) {
                boolean allEqual = check(group);
                schedule.checked(group, allEqual, nowMillis());
                if (!pause.sleep(BETWEEN_CHECKS_MILLIS)) {
                    return;
                }
            }
        }
    }

    private boolean check(GroupId group) {
        CheckedReplica replica = replica(group);
        try {
            return replica != null
                    && replica.isLeader()
                    && new Check(replica, participant, transport, counters, pause).run();
        } catch (RuntimeException e) {
            LOG.warn("{}: the state check failed and will be repeated", group, e);
            return false;
        }
    }

    private Set<GroupId> led() {
        return groups.values().stream()
                .filter(RaftGroup::isLeader)
                .map(RaftGroup::id)
                .collect(Collectors.toSet());
    }

    private @Nullable CheckedReplica replica(GroupId group) {
        return groups.get(group) instanceof CheckedReplica replica ? replica : null;
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
