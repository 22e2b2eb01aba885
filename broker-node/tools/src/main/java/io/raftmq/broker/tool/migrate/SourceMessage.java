package io.raftmq.broker.tool.migrate;

import io.netty.util.NetUtil;
import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.broker.gateway.remoting.codec.BodyCompression;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.PropertyText;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.SentMessage;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.meta.model.TopicConfig;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** A message in RocketMQ's stored form. Its body is decompressed only on demand, so that a pull's size bounds its memory. */
record SourceMessage(ByteBuffer bytes) {
    /** The property of a copy that names its original, as {@code BROKER:QUEUE:OFFSET}. */
    static final String ORIGIN = "raftmq.source";

    private static final int MAGIC = 0xDAA320A7;
    private static final int MAGIC_LONG_TOPIC = 0xDAA320AB;
    private static final int MIN_BYTES = 91;
    private static final int BORN_HOST_V6 = 16;
    private static final int STORE_HOST_V6 = 32;
    private static final int INNER_BATCH = 128;

    /** @throws MigrationException if the body of a pull response is not a sequence of messages */
    static List<SourceMessage> split(byte[] body) {
        List<SourceMessage> messages = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(body);
        for (int at = 0; at < body.length; ) {
            int size = body.length - at < MIN_BYTES ? 0 : in.getInt(at);
            if (size < MIN_BYTES
                    || size > body.length - at
                    || (in.getInt(at + 4) != MAGIC && in.getInt(at + 4) != MAGIC_LONG_TOPIC)) {
                throw new MigrationException("the source sent a truncated message, or one in an unknown format");
            }
            messages.add(new SourceMessage(in.slice(at, size)));
            at += size;
        }
        return messages;
    }

    static long offsetOf(MessageRecord copy) {
        String origin = origin(copy);
        return Long.parseLong(origin.substring(origin.lastIndexOf(':') + 1));
    }

    static SourceQueue queueOf(MessageRecord copy) {
        String origin = origin(copy);
        return SourceQueue.parse(origin.substring(0, origin.lastIndexOf(':')));
    }

    static String origin(MessageRecord copy) {
        return Objects.requireNonNull(copy.properties().get(ORIGIN), "a copy lacks the property " + ORIGIN);
    }

    long commitLogOffset() {
        return bytes.getLong(28);
    }

    long offset() {
        return bytes.getLong(20);
    }

    /**
     * The message as the gateway would store it, but due at once: a delay or a transaction has ended at the source.
     *
     * @throws MigrationException if it is corrupt, or of a kind that cannot be copied
     */
    MessageRecord copy(SourceQueue queue) {
        return copy(queue, null);
    }

    /** @param messageGroup replaces its own, unless null */
    MessageRecord copy(SourceQueue queue, @Nullable String messageGroup) {
        MessageRecord copy = checked(() -> read(queue, messageGroup));
        int size = RecordBatchBuilder.sizeOf(copy);
        if (size > TopicConfig.LARGEST_MAX_MESSAGE_BYTES && bytes.limit() > Topics.MAX_MESSAGE_BYTES) {
            throw unreadable(
                    "it has " + size + " bytes, and a topic takes at most " + TopicConfig.LARGEST_MAX_MESSAGE_BYTES);
        }
        return copy;
    }

    /** Does not read the body. */
    Map<String, String> properties() {
        return checked(() -> {
            int sysFlag = bytes.getInt(36);
            ByteBuffer in = bytes.duplicate()
                    .position(
                            84 + ((sysFlag & BORN_HOST_V6) == 0 ? 0 : 12) + ((sysFlag & STORE_HOST_V6) == 0 ? 0 : 12));
            int bodyBytes = in.getInt();
            return propertiesAfterBody(in.position(in.position() + bodyBytes));
        });
    }

    private Map<String, String> propertiesAfterBody(ByteBuffer in) {
        take(in, bytes.getInt(4) == MAGIC ? in.get() & 0xFF : in.getShort()); // topic
        return PropertyText.read(new String(take(in, in.getShort()), StandardCharsets.UTF_8));
    }

    private <T> T checked(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (RefusedException e) {
            throw unreadable(String.valueOf(e.getMessage()));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw unreadable("its lengths exceed its size");
        }
    }

    private MessageRecord read(SourceQueue queue, @Nullable String messageGroup) {
        ByteBuffer in = bytes.duplicate().position(36);
        int sysFlag = in.getInt();
        long bornMs = in.getLong();
        String bornHost =
                NetUtil.bytesToIpAddress(take(in, (sysFlag & BORN_HOST_V6) == 0 ? 4 : 16)) + ":" + in.getInt();
        in.getLong(); // store time
        byte[] storeHost = take(in, (sysFlag & STORE_HOST_V6) == 0 ? 8 : 20);
        int reconsumeTimes = in.getInt();
        in.getLong(); // offset of the half message
        byte[] body = take(in, in.getInt());
        Map<String, String> properties = propertiesAfterBody(in);
        CRC32 crc = new CRC32();
        crc.update(body);
        if (((int) crc.getValue() & Integer.MAX_VALUE) != bytes.getInt(8)) {
            throw unreadable("its body does not match its CRC");
        } else if ((sysFlag & INNER_BATCH) != 0) {
            throw unreadable("topics of the queue type BatchCQ are not supported");
        } else if (BodyCompression.isCompressed(sysFlag)) {
            body = BodyCompression.decompress(sysFlag, body, InflatedBodies.MAX_BODY_BYTES);
        }
        // Clients report the offset id as the id of a message that has no unique key.
        HexFormat hex = HexFormat.of().withUpperCase();
        properties.computeIfAbsent(
                MessageFields.UNIQ_KEY, key -> hex.formatHex(storeHost) + hex.toHexDigits(commitLogOffset()));
        properties.remove("__CRC32#");
        properties.put(ORIGIN, queue + ":" + offset());
        if (messageGroup != null) {
            properties.put(MessageFields.SHARDING_KEY, messageGroup);
        }
        MessageFields.suspendDedupeKey(properties);
        return MessageFields.toDeliveredRecord(
                new SentMessage(bytes.getInt(16), body, properties), bornMs, bornHost, reconsumeTimes);
    }

    private static byte[] take(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] taken = new byte[length];
        in.get(taken);
        return taken;
    }

    MigrationException unreadable(String why) {
        return new MigrationException("the message at offset " + offset() + " cannot be copied: " + why);
    }
}
