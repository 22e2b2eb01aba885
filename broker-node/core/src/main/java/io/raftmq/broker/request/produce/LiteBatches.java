package io.raftmq.broker.request.produce;

import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageHeads;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Refuses the messages that no subscriber of a lite topic would get. Thread-safe. */
final class LiteBatches {
    private record BoundTopics(MetadataImage image, Set<String> names) {}

    private volatile @Nullable BoundTopics bound;

    /** For a topic that is no parent. Unless lite groups wait there, it takes lite messages, which may be forwarded ones. */
    void checkOutsideParent(CheckedBatch batch, Topic topic, MetadataImage image) {
        if (!batch.traits().isNone() && boundTopics(image).contains(topic.name())) {
            checkEach(
                    batch,
                    message ->
                            message.property(LiteTopics.PROPERTY) == null ? null : LiteTopics.notAParent(topic.name()));
        }
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged map is the same object, and too large to compare.
    private Set<String> boundTopics(MetadataImage image) {
        BoundTopics known = bound;
        if (known == null || known.image().groupSettings() != image.groupSettings()) {
            known = new BoundTopics(
                    image,
                    image.groupSettings().values().stream()
                            .map(group -> group.attributes().lite())
                            .filter(LiteBinding::isSelective)
                            .map(LiteBinding::topic)
                            .collect(Collectors.toUnmodifiableSet()));
            bound = known;
        }
        return known.names();
    }

    /** It reads the names, since a message's lane does not tell its partition. */
    static void check(CheckedBatch batch, Topic topic, int partition) {
        checkEach(batch, message -> LiteTopics.sendProblem(message.messageGroup(), partition, topic.firstPartitions()));
    }

    private static void checkEach(CheckedBatch batch, Function<MessageHeads, @Nullable String> problemOf) {
        try {
            MessageHeads messages = MessageHeads.of(batch.bytes());
            while (messages.next()) {
                String problem = problemOf.apply(messages);
                if (problem != null) {
                    throw new InvalidRequestException(ErrorCode.INVALID_ARGUMENT, problem);
                }
            }
        } catch (MalformedException e) {
            throw new InvalidRequestException(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }
}
