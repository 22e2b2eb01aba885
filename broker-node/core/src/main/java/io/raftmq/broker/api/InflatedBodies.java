package io.raftmq.broker.api;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.record.FeatureLevel;

/**
 * RocketMQ limits a body as its producer compressed it. Such a message may exceed its topic's limit once decompressed,
 * and is then stored alone in a compressed batch.
 */
public final class InflatedBodies {
    /** Bodies are delivered decompressed, and classic clients take frames of up to 16 MiB. */
    public static final int MAX_BODY_BYTES = 15 << 20;

    private static final int PROPERTY_BYTES = 256 << 10;

    private InflatedBodies() {}

    /** A topic whose limit was set below the default applies it to the decompressed message. */
    private static boolean areAllowed(Topic topic, MetadataImage image) {
        return image.featureLevel() >= FeatureLevel.ATTRIBUTES
                && topic.config().maxMessageBytes() >= TopicConfig.DEFAULT_MAX_MESSAGE_BYTES;
    }

    /** The limit of a decompressed message with its properties. The copy of a failed message has a few more of them. */
    public static int maxMessageBytes(Topic topic, boolean sentCompressed, MetadataImage image) {
        boolean copy = topic.holdsFailedMessages();
        return (sentCompressed || copy) && areAllowed(topic, image)
                ? MAX_BODY_BYTES + (copy ? 2 : 1) * PROPERTY_BYTES
                : topic.config().maxMessageBytes();
    }

    /** The topic with that limit, for the send of one compressed message or of a copy. */
    public static Topic widen(Topic topic, MetadataImage image) {
        return topic.withConfig(topic.config().withMaxMessageBytes(maxMessageBytes(topic, true, image)));
    }

    public static boolean isWidened(Topic topic) {
        return needCompression(topic.config().maxMessageBytes());
    }

    /** Whether a message of this size fits a batch only if that is compressed. */
    public static boolean needCompression(int messageBytes) {
        return messageBytes > TopicConfig.LARGEST_MAX_MESSAGE_BYTES;
    }

    /** An unstamped batch, which the caller releases. Zstandard is the last resort, because it is optional for native clients. */
    public static ByteBuf compress(MessageRecord message) {
        ByteBuf batch = build(message, BatchHeader.CODEC_LZ4);
        if (!needCompression(batch.readableBytes())) {
            return batch;
        }
        batch.release();
        return build(message, BatchHeader.CODEC_ZSTD);
    }

    private static ByteBuf build(MessageRecord message, int codec) {
        RecordBatchBuilder builder =
                new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT, RecordBatchBuilder.sizeOf(message) + 16);
        try {
            builder.append(message);
            return builder.buildUnstamped(codec);
        } catch (RuntimeException | Error e) {
            builder.release();
            throw e;
        }
    }
}
