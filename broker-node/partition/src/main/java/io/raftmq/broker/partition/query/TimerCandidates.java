package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.TimerCancellation;
import io.raftmq.client.wire.proto.FindTimersRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/**
 * A page of the pending timers that are indexed under a key's hashes, by held id. Half messages are left out.
 *
 * @param nextHeldId where the next page begins; 0 after the last
 * @param endHeldId no page has this id or a later one
 */
public record TimerCandidates(List<Candidate> timers, long nextHeldId, long endHeldId) {
    private static final int MAX_READ_BYTES = 4 << 20;

    /** @param certain it was found by its timer key, whose hash is trusted; any other must be read to compare its key */
    public record Candidate(long heldId, HeldRun run, boolean certain) {}

    static TimerCandidates find(PartitionState state, FindTimersRequest request) {
        String key = TimerCancellation.keyOf(request);
        List<Long> byTimerKey = request.hasUniqueId() ? List.of() : search(state, BatchIndex.ofTimerKey(key), request);
        NavigableSet<Long> ids = new TreeSet<>(byTimerKey);
        if (!request.hasTimerKey()) {
            ids.addAll(search(state, request.hasKey() ? BatchIndex.ofKey(key) : BatchIndex.ofUniqueId(key), request));
        }
        long end = request.getEndHeldId() > 0
                ? request.getEndHeldId()
                : state.head.held().nextId();
        List<Candidate> timers = new ArrayList<>();
        HeldRun run = null;
        long bytes = 0;
        int seen = 0;
        for (long id : ids.headSet(end)) {
            if (run == null || !run.holds(id, 1)) {
                run = Objects.requireNonNull(state.held.find(id), "an indexed message is held");
                bytes += seen == 0 ? 0 : run.length();
            }
            if (seen++ == TimerCancellation.MAX_IDS || bytes > MAX_READ_BYTES) {
                return new TimerCandidates(timers, id, end);
            } else if (run.kind() == BatchKind.TIMED) {
                timers.add(new Candidate(id, run, byTimerKey.contains(id)));
            }
        }
        return new TimerCandidates(timers, 0, end);
    }

    private static List<Long> search(PartitionState state, long hash, FindTimersRequest request) {
        return state.heldTables.search(
                hash,
                request.getFromHeldId(),
                TimerCancellation.MAX_IDS + 1,
                state.head.held().nextId());
    }
}
