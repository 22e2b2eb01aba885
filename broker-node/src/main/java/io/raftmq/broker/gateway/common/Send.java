package io.raftmq.broker.gateway.common;

import io.raftmq.broker.access.Principal;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.TransactionTerms;
import io.raftmq.meta.model.Topic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages of one client request. They are stored together and in order.
 *
 * @param messages all of one {@link BatchKind}
 * @param transaction set exactly if they are half messages
 * @param user whose permissions apply; null for an anonymous client
 * @param clientId whose quota applies
 */
public record Send(
        Topic topic,
        int partition,
        List<MessageRecord> messages,
        @Nullable TransactionTerms transaction,
        @Nullable Principal user,
        String clientId) {

    /**
     * Where the messages were stored.
     *
     * @param positions of each message: its offset, or its held id
     * @param held whether they are timed or half messages, which have no offsets yet
     */
    public record Stored(List<Long> positions, boolean held) {}
}
