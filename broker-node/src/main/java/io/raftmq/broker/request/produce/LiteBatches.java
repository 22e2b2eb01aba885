package io.raftmq.broker.request.produce;

import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageHeads;
import io.raftmq.meta.model.Topic;

/** Refuses the messages for a parent of lite topics that no subscriber would ever get. */
final class LiteBatches {
    private LiteBatches() {}

    /** It reads the names, since a message's lane does not tell its partition. */
    static void check(CheckedBatch batch, Topic topic, int partition) {
        try {
            MessageHeads messages = MessageHeads.of(batch.bytes());
            while (messages.next()) {
                String problem = LiteTopics.sendProblem(messages.messageGroup(), partition, topic.firstPartitions());
                if (problem != null) {
                    throw new InvalidRequestException(ErrorCode.INVALID_ARGUMENT, problem);
                }
            }
        } catch (MalformedException e) {
            throw new InvalidRequestException(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }
}
