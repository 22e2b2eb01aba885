package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.partition.decide.PartitionLeader;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.store.Proposal;
import io.raftmq.store.RaftGroup;

/**
 * Proposes what a leader has decided, for one term. Decisions join the open entry while too many entries are in flight.
 * Owned by the partition's loop.
 */
final class ProposalPump {
    static final int MAX_IN_FLIGHT = 4;

    private final PartitionLeader leader;
    private final RaftGroup group;
    private final FailureSink failures;
    private int inFlight;

    /** Takes failed proposals, on any thread. */
    interface FailureSink {
        void failed(InFlight proposal, boolean certain);
    }

    ProposalPump(PartitionLeader leader, RaftGroup group, FailureSink failures) {
        this.leader = leader;
        this.group = group;
        this.failures = failures;
    }

    PartitionLeader leader() {
        return leader;
    }

    /** Proposes as much as may be in flight. */
    void pump() {
        while (inFlight < MAX_IN_FLIGHT) {
            ProposedEntry entry = leader.pollEntry();
            if (entry == null) {
                return;
            }
            inFlight++;
            group.propose(entry.payload(), leader.term(), new InFlight(this, entry));
        }
    }

    /** Whether some of its entries are on their way through Raft. */
    boolean hasInFlight() {
        return inFlight > 0;
    }

    /** An entry on its way through Raft. */
    record InFlight(ProposalPump pump, ProposedEntry entry) implements Proposal {
        /** The entry was committed, or has failed. */
        void cameBack() {
            pump.inFlight--;
        }

        @Override
        public void failed(boolean certain, String why) {
            pump.failures.failed(this, certain);
        }
    }
}
