package io.raftmq.broker.takeover;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.OffsetReuse;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.story.Redeliveries;
import io.raftmq.broker.partition.query.StoredMessages;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The failed messages of one group in one partition that have yet to be transferred. The position among them is stored in that
 * partition after each transfer, so the next leader repeats at most one.
 */
record Backlog(Kind kind, ConsumerGroup group, Topic topic, PartitionRuntime partition) {
    private static final int FETCH_BYTES = 64 << 10;

    /** How long after a recovery copies are adopted again, and how far back from the last one. */
    private static final long READOPT_MS = 3_600_000;

    enum Kind {
        /** Due copies in the retry topic. The position is the group's committed offset, from which classic consumers would go on. */
        RETRY_COPIES,
        /** Copies in the dead-letter topic. */
        DEAD_COPIES,
        /** Dead letters in a partition of a subscribed topic. */
        DEAD_LETTERS
    }

    /** Transfers the next ones; false if there were none. Blocks. */
    boolean transfer(NodeCalls calls, Transfers transfers) {
        long from = NodeCalls.onLeader(partition, leader -> next(leader, calls.image()));
        if (from < 0) {
            return false;
        }
        advance(from); // if no position can be stored, every round would repeat the transfer
        Response<FetchResponse> read =
                calls.fetch(partition.id(), kind == Kind.DEAD_LETTERS ? group.name() : "", from, FETCH_BYTES);
        List<StoredRecord> records = Copies.decode(read.header().getBatchesList(), read.payload());
        for (int i = 0; i < records.size(); i++) {
            StoredRecord record = records.get(i);
            if (kind == Kind.DEAD_LETTERS) {
                DeadLetterInfo letter = read.header().getDeadLetters(i);
                if (transfers.mirror(group, topic, partition.id(), letter, record.message())) {
                    commit(leader -> leader.leader()
                            .adoption()
                            .removeResent(group.name(), List.of(letter.getNumber()), leader.nowMs()));
                }
                advance(letter.getNumber() + 1);
            } else if (record.offset() >= from) {
                transfers.adopt(group, partition.id(), record, kind == Kind.DEAD_COPIES);
                advance(record.offset() + 1);
            }
        }
        advance(read.header().getNextOffset());
        return !records.isEmpty();
    }

    /**
     * A recovery can keep this position, and lose the adoptions before it in the originals' partitions. So the last copies are
     * adopted again; a partition ignores those that it remembers. That can repeat a retry that a classic consumer has finished. Blocks.
     */
    void readopt(NodeCalls calls, Transfers transfers) {
        Range range = NodeCalls.onLeader(partition, this::inDoubt);
        for (long from = range.first(); from < range.end(); ) {
            Response<FetchResponse> read = calls.fetch(partition.id(), "", from, FETCH_BYTES);
            for (StoredRecord record : Copies.decode(read.header().getBatchesList(), read.payload())) {
                if (record.offset() >= from && record.offset() < range.end()) {
                    transfers.adopt(group, partition.id(), record, kind == Kind.DEAD_COPIES);
                }
            }
            from = Math.max(from + 1, read.header().getNextOffset());
        }
    }

    private Range inDoubt(LeaderContext leader) {
        PartitionMachine machine = leader.machine();
        OffsetReuse cut = machine.reuse();
        CommittedOffset stored = machine.groups().committed(positionName());
        boolean recent = cut.raftIndex() > 0 && (cut.sinceMs() == 0 || leader.nowMs() - cut.sinceMs() < READOPT_MS);
        long end = stored == null ? 0 : Math.min(stored.offset(), cut.firstOffset());
        if (kind == Kind.DEAD_LETTERS || !recent || end <= machine.logStartOffset()) {
            return new Range(0, 0);
        }
        StoredMessages copies = machine.messages();
        long oldestMs = copies.storeTimeMs(end - 1) - READOPT_MS;
        long first = Math.max(machine.logStartOffset(), end - Redeliveries.MOST);
        while (copies.storeTimeMs(first) < oldestMs) {
            first++;
        }
        return new Range(first, end);
    }

    private record Range(long first, long end) {}

    /** -1 if there is nothing to do. */
    private long next(LeaderContext leader, MetadataImage image) {
        if (!leader.isRidOfDeleted(group.name(), image)) {
            return -1;
        }
        PartitionMachine machine = leader.machine();
        CommittedOffset stored = machine.groups().committed(positionName());
        boolean letters = kind == Kind.DEAD_LETTERS;
        long next = Math.max(stored == null ? 0 : stored.offset(), letters ? 0 : machine.logStartOffset());
        return next < (letters ? machine.deadLetters().end(group.name()) : machine.endOffset()) ? next : -1;
    }

    private void advance(long to) {
        commit(leader -> leader.leader().adoption().advance(positionName(), to, group.firstVersion(), leader.nowMs()));
    }

    private void commit(Function<LeaderContext, Decision<?>> change) {
        CompletableFuture<Boolean> stored = new CompletableFuture<>();
        partition.whileLeading(leader -> {
            Decision<?> decision = change.apply(leader);
            if (decision instanceof Decision.Await<?> await) {
                await.entry().whenSettled(outcome -> stored.complete(outcome == Outcome.APPLIED));
            } else {
                stored.complete(decision instanceof Decision.Done);
            }
        });
        if (!NodeCalls.await(stored)) {
            throw new CallFailedException(ErrorCode.BUSY, "the progress could not be stored");
        }
    }

    private String positionName() {
        return kind == Kind.RETRY_COPIES ? group.name() : DeadLetterNames.ofMirror(group.name());
    }
}
