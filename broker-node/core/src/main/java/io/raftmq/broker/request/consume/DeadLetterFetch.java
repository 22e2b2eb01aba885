package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.query.DeadLetterQueues;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.Poll;
import io.raftmq.broker.request.common.BatchRefs;
import io.raftmq.broker.request.common.DeadLetterInfos;
import io.raftmq.broker.request.common.FlowControl;
import io.raftmq.broker.request.common.Waits;
import io.raftmq.broker.request.quota.Allowance;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * FETCH of a group's dead letters in place of the partition's messages, by their numbers, until it is answered. Letters that
 * left the queue leave gaps, which readers go over.
 */
record DeadLetterFetch(Call call, FetchRequest request, long deadlineNanos, FlowControl flow) implements Poll {
    private static final int MOST_LETTERS = 1_000;

    @Override
    public long retryAtMs() {
        return Long.MAX_VALUE;
    }

    @Override
    public @Nullable String sharesFate() {
        return null;
    }

    @Override
    public Attempt attempt(LeaderContext leader, boolean last) {
        DeadLetterQueues queues = leader.machine().deadLetters();
        String group = request.getDeadLettersOf();
        long end = queues.end(group);
        if (request.getOffset() > end) {
            leader.refuseOutOfRange(
                    call, "dead letter number " + request.getOffset() + " is beyond the next number, " + end);
            return Attempt.ANSWERED;
        }
        Allowance allowed = flow.allowance(call, request.getTopicUid(), null);
        List<DeadLetter> letters = queues.scan(group, request.getOffset(), Math.min(MOST_LETTERS, allowed.messages()));
        if (letters.isEmpty() && !last) {
            return Attempt.WAITING;
        }
        if (leader.archiveReads().isActive()) {
            List<QueueEntry> readable = ArchivedFetches.readable(
                    letters.stream().map(DeadLetterQueues::entryOf).toList(), request, leader, this);
            if (readable == null) {
                return Attempt.ANSWERED;
            }
            letters = letters.subList(0, readable.size());
        }
        FetchResponse.Builder answer =
                FetchResponse.newBuilder().setEndOffset(end).setNextOffset(end);
        List<QueueEntry> messages = new ArrayList<>();
        long bytes = 0;
        for (DeadLetter letter : letters) {
            if (leader.isLost(DeadLetterQueues.entryOf(letter))) {
                answer.setNextOffset(letter.number() + 1);
                continue;
            }
            bytes += letter.at().length();
            if (!messages.isEmpty() && bytes > Math.min(Waits.bytes(request.getMaxBytes()), allowed.bytes())) {
                break;
            }
            messages.add(DeadLetterQueues.entryOf(letter));
            answer.addDeadLetters(DeadLetterInfos.of(letter)).setNextOffset(letter.number() + 1);
        }
        if (!BatchRefs.reserve(call, messages)) {
            return Attempt.ANSWERED;
        }
        flow.received(call, request.getTopicUid(), null, messages.size(), messages);
        leader.answerWithBatches(
                call, answer.addAllBatches(BatchRefs.of(messages)).build(), messages);
        return Attempt.ANSWERED;
    }
}
