package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.api.Failures;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.meta.model.LeaderHeard;
import io.raftmq.store.PeerAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Says who leads instead: what one partition's replica knows of its leader. Thread-safe. */
final class NotLeaderAnswers {
    private final Function<PeerAddress, @Nullable LeaderHint> endpoints;
    private volatile @Nullable LeaderHeard heard;

    /** @param endpoints the client endpoint of the node at a peer address, without a term; null if not known */
    NotLeaderAnswers(Function<PeerAddress, @Nullable LeaderHint> endpoints) {
        this.endpoints = endpoints;
    }

    void leaderIs(PeerAddress leader, long term) {
        heard = new LeaderHeard(leader, term);
    }

    /** No other replica leads, as far as is known. */
    void nobodyLeads() {
        heard = null;
    }

    /** Another replica that leads; null if none is known. */
    @Nullable
    LeaderHeard heard() {
        return heard;
    }

    Failure failure(String message, boolean outcomeUnknown) {
        LeaderHeard known = heard;
        LeaderHint hint = known == null ? null : endpoints.apply(known.leader());
        return Failures.notLeader(
                ErrorCode.NOT_LEADER,
                message,
                known == null || hint == null
                        ? null
                        : hint.toBuilder().setTerm(known.term()).build(),
                outcomeUnknown);
    }
}
