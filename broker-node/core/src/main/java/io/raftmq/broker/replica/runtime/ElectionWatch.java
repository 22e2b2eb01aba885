package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.metrics.Elections;
import io.raftmq.client.wire.proto.ElectionCause;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Follows one replica's leader changes, and records the elections that it wins. Called by the Raft group's callbacks. */
final class ElectionWatch {
    private final GroupId id;
    private final Elections elections;
    private final LongSupplier nanos;
    private ElectionCause cause = ElectionCause.ELECTION_STARTUP;
    private @Nullable PeerAddress previous;
    private long leaderlessSince;
    private long ledTerm;

    ElectionWatch(GroupId id, Elections elections, LongSupplier nanos) {
        this.id = id;
        this.elections = elections;
        this.nanos = nanos;
        leaderlessSince = nanos.getAsLong();
    }

    synchronized void follows(PeerAddress leader) {
        previous = leader;
    }

    synchronized void leaderless(ElectionCause why) {
        cause = why;
        leaderlessSince = nanos.getAsLong();
    }

    synchronized void leads(long term) {
        if (term != ledTerm) { // after a failed transfer the same term resumes
            elections.add(new Elections.Won(
                    id, term, System.currentTimeMillis(), nanos.getAsLong() - leaderlessSince, cause, previous));
        }
        ledTerm = term;
        previous = null;
    }
}
