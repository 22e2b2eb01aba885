package io.raftmq.broker.replica.runtime;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.partition.decide.PartitionLeader;
import io.raftmq.broker.partition.decide.ProposedEntry;
import io.raftmq.store.Proposal;
import io.raftmq.store.RaftGroup;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Proposes what a leader has decided, for one term. Decisions join the open entry while too many entries are in flight, or
 * while a small one waits for its {@linkplain ProposalRounds round}. A lone sender never waits. Owned by the partition's loop.
 */
final class ProposalPump implements ProposalRounds.Member {
    static final int MAX_IN_FLIGHT = 4;

    /** An entry of this size gains little from waiting for more. */
    static final int LARGE_BYTES = 32 << 10;

    private final PartitionLeader leader;
    private final RaftGroup group;
    private final FailureSink failures;
    private final ProposalRounds rounds;
    private final EventExecutor loop;
    private final Executor mailbox;
    private int inFlight;

    /** Takes failed proposals, on any thread. */
    interface FailureSink {
        void failed(InFlight proposal, boolean certain);
    }

    ProposalPump(
            PartitionLeader leader,
            RaftGroup group,
            FailureSink failures,
            ProposalRounds rounds,
            EventExecutor loop,
            Executor mailbox) {
        this.leader = leader;
        this.group = group;
        this.failures = failures;
        this.rounds = rounds;
        this.loop = loop;
        this.mailbox = mailbox;
    }

    PartitionLeader leader() {
        return leader;
    }

    /** Proposes as much as may be in flight. */
    void pump() {
        while (inFlight < MAX_IN_FLIGHT) {
            ProposedEntry next = leader.peekEntry();
            if (next == null || (next.isOpen() && isSmall(next) && !rounds.admits(loop, this, next.records()))) {
                return;
            }
            proposeNext();
        }
    }

    private static boolean isSmall(ProposedEntry entry) {
        return entry.size() < LARGE_BYTES;
    }

    @Override
    public void release(ProposalRounds.Round round) {
        mailbox.execute(() -> {
            if (inFlight < MAX_IN_FLIGHT) {
                proposeNext();
            }
            round.started(loop, this);
        });
    }

    /** There is no entry once the leadership has ended. */
    private void proposeNext() {
        ProposedEntry entry = leader.pollEntry();
        if (entry != null) {
            inFlight++;
            ProposalRounds.Round round = isSmall(entry) ? rounds.proposed(loop, entry.records()) : null;
            group.propose(entry.payload(), leader.term(), new InFlight(this, entry, round));
        }
    }

    /** Whether some of its entries are on their way through Raft. */
    boolean hasInFlight() {
        return inFlight > 0;
    }

    /** An entry on its way through Raft. */
    record InFlight(ProposalPump pump, ProposedEntry entry, ProposalRounds.@Nullable Round round) implements Proposal {
        /** The entry was committed, or has failed. */
        void cameBack() {
            pump.inFlight--;
            if (round != null) {
                round.cameBack(pump.loop, entry.records());
            }
        }

        @Override
        public void failed(boolean certain, String why) {
            pump.failures.failed(this, certain);
        }
    }
}
