package io.raftmq.broker.gateway.remoting.lookup;

import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.meta.model.Topic;
import java.util.Objects;

/** A stored message. Its place is a held id while it waits for its time or its transaction, and an offset afterwards. */
public record FoundMessage(Topic topic, StoredMessageWriter.Place place, long storeTimeMs, MessageRecord message) {
    /** The message id that RocketMQ clients see. */
    public String uniqueKey() {
        return Objects.requireNonNull(
                MessageFields.toProperties(message, place.topicUid(), place.partition(), place.position())
                        .get(MessageFields.UNIQ_KEY));
    }

    public byte[] encode(StoredMessageWriter writer) {
        return writer.write(place, storeTimeMs, message);
    }
}
