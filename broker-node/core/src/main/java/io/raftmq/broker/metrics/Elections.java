package io.raftmq.broker.metrics;

import io.raftmq.client.wire.proto.ElectionCause;
import io.raftmq.store.Durations;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The partition elections that this node has won since it started. Thread-safe. */
public final class Elections {
    private static final int KEPT = 100;

    private final Deque<Won> last = new ArrayDeque<>();
    private final Map<ElectionCause, Durations> durations = Map.of(
            ElectionCause.ELECTION_STARTUP, new Durations(),
            ElectionCause.ELECTION_LEADER_LOST, new Durations(),
            ElectionCause.ELECTION_TRANSFER, new Durations());

    /** @param nanos from when this replica found the partition leaderless until it led */
    public record Won(
            GroupId partition,
            long term,
            long timeMs,
            long nanos,
            ElectionCause cause,
            @Nullable PeerAddress previous) {}

    public synchronized void add(Won election) {
        Objects.requireNonNull(durations.get(election.cause())).add(election.nanos());
        last.add(election);
        if (last.size() > KEPT) {
            // A new topic with many partitions must not displace the record of a failure.
            last.remove(last.stream()
                    .filter(each -> each.cause() == ElectionCause.ELECTION_STARTUP)
                    .findFirst()
                    .orElseGet(last::getFirst));
        }
    }

    /** The last ones, oldest first. */
    public synchronized List<Won> last() {
        return List.copyOf(last);
    }

    public Map<ElectionCause, Durations> durations() {
        return durations;
    }
}
