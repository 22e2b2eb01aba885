package io.raftmq.store.transport.liveness;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A leader's round of heartbeats. If a {@link Quorum} accepts its term, no later leader had been elected when the round began.
 * Thread-safe.
 */
public final class QuorumRound {
    /** What a voter, or a quorum, says of the leader's term. */
    public enum Verdict {
        ACCEPTED,
        LATER_TERM,
        NO_RESPONSE
    }

    private final PeerId self;
    private final BiConsumer<PeerId, Consumer<Verdict>> heartbeat;
    private final Consumer<Verdict> outcome;
    private final Set<PeerId> asked = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> accepted = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> failed = ConcurrentHashMap.newKeySet();

    /**
     * @param heartbeat sends one to a voter, and passes on the response
     * @param outcome may be told more than once. After {@code NO_RESPONSE}, another {@link #ask} can still succeed
     */
    public QuorumRound(PeerId self, BiConsumer<PeerId, Consumer<Verdict>> heartbeat, Consumer<Verdict> outcome) {
        this.self = self;
        this.heartbeat = heartbeat;
        this.outcome = outcome;
        accepted.add(self);
    }

    /** Sends a heartbeat to each voter that has neither accepted one nor has one in flight. May wait for a replicator's lock. */
    public void ask(Quorum quorum) {
        for (PeerId voter : quorum.members()) {
            if (!voter.equals(self) && asked.add(voter)) {
                failed.remove(voter);
                heartbeat.accept(voter, verdict -> responded(quorum, voter, verdict));
            }
        }
        judge(quorum);
    }

    private void responded(Quorum quorum, PeerId voter, Verdict verdict) {
        if (verdict == Verdict.LATER_TERM) {
            outcome.accept(verdict);
            return;
        }
        if (verdict == Verdict.ACCEPTED) {
            accepted.add(voter);
        } else {
            failed.add(voter);
            asked.remove(voter);
        }
        judge(quorum);
    }

    private void judge(Quorum quorum) {
        if (quorum.isMetBy(accepted::contains)) {
            outcome.accept(Verdict.ACCEPTED);
        } else if (!quorum.isMetBy(voter -> !failed.contains(voter))) {
            outcome.accept(Verdict.NO_RESPONSE);
        }
    }
}
