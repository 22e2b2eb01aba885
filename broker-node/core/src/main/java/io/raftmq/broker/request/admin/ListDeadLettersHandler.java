package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.query.DeadLetterQueues;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.BatchRefs;
import io.raftmq.broker.request.common.DeadLetterInfos;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.broker.request.common.Waits;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.ListDeadLettersRequest;
import io.raftmq.client.wire.proto.ListDeadLettersResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/** LIST_DEAD_LETTERS: a page of a group's dead letters, with their messages if asked for; leadership is proved first. */
final class ListDeadLettersHandler implements ApiHandler<ListDeadLettersRequest> {
    private static final int MOST_LETTERS = 1_000;

    private final PartitionLookup partitions;

    ListDeadLettersHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, ListDeadLettersRequest request) {
        InvalidRequestException.require(
                request.getMaxLetters() >= 1 && request.getMaxLetters() <= MOST_LETTERS,
                "max_letters is " + request.getMaxLetters() + "; it must be from 1 to " + MOST_LETTERS);
        InvalidRequestException.require(request.getFromNumber() >= 0, "from_number must not be negative");
        InvalidRequestException.require(request.getRetentionMs() >= 0, "retention_ms must not be negative");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(call, leader -> answer(call, leader, request));
        }
    }

    /** Whether the partition is of the dead-letter topic of a group that has had classic consumers. */
    private boolean holdsCopies(ListDeadLettersRequest request) {
        MetadataImage image = partitions.image();
        return image.topic(SystemTopic.DEAD.of(request.getGroup()))
                        .filter(topic -> topic.uid() == request.getTopicUid())
                        .isPresent()
                && image.group(request.getGroup())
                        .filter(group -> group.classic() || group.takenOver())
                        .isPresent();
    }

    /** Letters whose messages are lost are listed only without messages. */
    private static List<DeadLetter> readable(LeaderContext leader, ListDeadLettersRequest request) {
        DeadLetterQueues queues = leader.machine().deadLetters();
        return queues.scan(
                request.getGroup(),
                request.hasFromLetterOf()
                        ? queues.numberAt(request.getGroup(), request.getFromLetterOf())
                        : request.getFromNumber(),
                request.getMaxLetters(),
                letter -> request.getMaxBytes() <= 0 || !leader.isLost(DeadLetterQueues.entryOf(letter)));
    }

    private void answer(Call call, LeaderContext leader, ListDeadLettersRequest request) {
        DeadLetterQueues queues = leader.machine().deadLetters();
        List<DeadLetter> letters = readable(leader, request);
        List<QueueEntry> messages = new ArrayList<>();
        int shown = letters.size();
        if (request.getMaxBytes() > 0) {
            long bytes = 0;
            shown = 0;
            for (DeadLetter letter : letters) {
                QueueEntry entry = DeadLetterQueues.entryOf(letter);
                bytes += shown > 0 && entry.sharesBatchWith(messages.get(shown - 1)) ? 0 : entry.length();
                if (shown > 0 && bytes > Waits.bytes(request.getMaxBytes())) {
                    break;
                }
                messages.add(entry);
                shown++;
            }
            shown = leader.archiveReads().readableHits(messages);
            if (shown == 0 && !messages.isEmpty()) {
                leader.archiveReads().awaitLookup(call, messages.get(0), () -> answer(call, leader, request));
                return;
            }
            messages.subList(shown, messages.size()).clear();
        }
        ListDeadLettersResponse.Builder answer = ListDeadLettersResponse.newBuilder()
                .addAllBatches(BatchRefs.of(messages))
                .setHeld(queues.held(request.getGroup()))
                .setMore(shown < letters.size() || letters.size() == request.getMaxLetters());
        if (request.hasRetentionMs()) {
            answer.setExpiring((int) letters.subList(0, shown).stream()
                    .mapToLong(DeadLetter::deadMs)
                    .takeWhile(leader.leader().letterExpiryUnder(request.getRetentionMs(), leader.nowMs()))
                    .count());
        }
        if (holdsCopies(request)) {
            long start = leader.machine().logStartOffset();
            long end = leader.machine().endOffset();
            if (start < end && partitions.image().featureLevel() < FeatureLevel.CLASSIC_DEAD_LETTERS) {
                call.fail(
                        ErrorCode.FEATURE_LEVEL,
                        "managing a classic group's dead letters requires feature level "
                                + FeatureLevel.CLASSIC_DEAD_LETTERS + "; until then, read them from topic "
                                + SystemTopic.DEAD.of(request.getGroup()));
                return;
            }
            answer.setCopiesRegistered(Math.max(start, queues.transferred(request.getGroup())))
                    .setCopiesEnd(end);
        }
        letters.subList(0, shown).forEach(letter -> answer.addLetters(DeadLetterInfos.of(letter)));
        if (BatchRefs.reserve(call, messages)) {
            leader.answerWithBatches(call, answer.build(), messages);
        }
    }
}
