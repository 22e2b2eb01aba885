package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;

/** Frees the local copies of archived entries below a Raft index, for lack of disk space. It deletes no message. */
public record LocalTrim(long belowIndex) {

    public void apply(LeaderContext leader) {
        if (leader.leader().tier().decideFreeLocal(belowIndex, leader.nowMs()) instanceof Decision.Await<Boolean> step
                && step.answer()) {
            step.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    leader.continueWith(this::apply);
                }
            });
        }
        leader.carryForwardUrgently();
    }
}
