package io.raftmq.broker.gateway.grpc.codec;

import com.google.protobuf.ByteString;
import io.raftmq.broker.gateway.common.RocketMqProperty;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Encoding;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageKeys;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.MessageTraits;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Checks the messages of a send and turns them into records. */
public final class SentMessages {
    /** The property that keeps a message's trace context. */
    static final String TRACE_PARENT = "traceparent";

    private static final int MAX_ID_CHARS = 255;
    private static final int ZLIB_DICTIONARY = 0x20;

    private SentMessages() {}

    public static boolean isCompressed(Message message) {
        return message.getSystemProperties().getBodyEncoding() == Encoding.GZIP;
    }

    /**
     * Bodies are stored decompressed, so that other clients can read them.
     *
     * @param maxBodyBytes decompression stops beyond it
     */
    public static MessageRecord toRecord(Message message, int maxBodyBytes, long nowMs) {
        SystemProperties system = message.getSystemProperties();
        check(system);
        boolean half = system.getMessageType() == MessageType.TRANSACTION;
        long deliverAt = system.hasDeliveryTimestamp() ? ProtoTimes.millis(system.getDeliveryTimestamp()) : 0;
        if (half && deliverAt > nowMs) {
            throw new StatusException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE, "a transactional message cannot have a delivery time");
        }
        return new MessageRecord(
                half ? MessageRecord.HALF : 0,
                system.hasBornTimestamp() ? ProtoTimes.millis(system.getBornTimestamp()) : nowMs,
                body(message, maxBodyBytes),
                emptyToNull(system.getTag()),
                system.getKeysList().subList(0, Math.min(system.getKeysCount(), BatchIndex.MAX_KEYS)),
                emptyToNull(messageGroup(system)),
                system.getMessageId(),
                withKeys(withLowestPriority(properties(message), system), system.getKeysList()),
                0,
                emptyToNull(system.getBornHost()),
                deliverAt > 0 && !half ? deliverAt : MessageRecord.UNSET,
                0,
                system.getMessageGroup().isEmpty() && system.getLiteTopic().isEmpty()
                        ? Math.min(system.getPriority(), MessageTraits.MAX_PRIORITY)
                        : 0,
                null,
                0,
                MessageRecord.UNSET);
    }

    public static boolean isLite(SystemProperties system) {
        return system.getMessageType() == MessageType.LITE
                || !system.getLiteTopic().isEmpty();
    }

    /** Empty if it has none. A lite topic is stored as the message group. */
    public static String messageGroup(SystemProperties system) {
        return isLite(system) ? system.getLiteTopic() : system.getMessageGroup();
    }

    private static void check(SystemProperties system) {
        if (isLite(system)) {
            Names.checkLiteTopic(system.getLiteTopic());
            if (!system.getMessageGroup().isEmpty() || system.getPriority() > 0) {
                throw new StatusException(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        "a message with a lite topic cannot have a message group or a priority");
            }
        }
        if (system.getMessageId().isEmpty() || system.getMessageId().length() > MAX_ID_CHARS) {
            throw new StatusException(
                    Code.ILLEGAL_MESSAGE_ID, "a message id must have 1 to " + MAX_ID_CHARS + " characters");
        }
        if (system.getTag().indexOf('|') >= 0) {
            throw new StatusException(
                    Code.ILLEGAL_MESSAGE_TAG,
                    "the tag " + StatusException.quote(system.getTag())
                            + " contains '|', which separates the tags of a filter");
        }
        if (system.getPriority() < 0) {
            throw new StatusException(Code.BAD_REQUEST, "a priority must not be negative");
        }
        if (system.getBodyEncoding() == Encoding.UNRECOGNIZED) {
            throw new StatusException(Code.MESSAGE_CORRUPTED, "the body's encoding is neither IDENTITY nor GZIP");
        }
    }

    private static Map<String, String> properties(Message message) {
        Map<String, String> properties = message.getUserPropertiesMap();
        if (properties.containsKey("")) {
            throw new StatusException(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "a property's name must not be empty");
        }
        if (isLite(message.getSystemProperties())) {
            properties = new LinkedHashMap<>(properties);
            properties.put(LiteTopics.PROPERTY, message.getSystemProperties().getLiteTopic());
        }
        String trace = message.getSystemProperties().getTraceContext();
        if (trace.isEmpty()) {
            return properties;
        }
        Map<String, String> traced = new LinkedHashMap<>(properties);
        traced.put(TRACE_PARENT, trace);
        return traced;
    }

    /** A record does not tell priority 0 from none, but consumers do. */
    private static Map<String, String> withLowestPriority(Map<String, String> properties, SystemProperties system) {
        if (system.getMessageType() != MessageType.PRIORITY || system.getPriority() != 0) {
            return properties;
        }
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(RocketMqProperty.PRIORITY.key(), "0");
        return all;
    }

    /** More keys than a record has room for are stored as a classic client's are. */
    private static Map<String, String> withKeys(Map<String, String> properties, List<String> keys) {
        if (keys.size() <= BatchIndex.MAX_KEYS) {
            return properties;
        }
        String text = String.join(" ", keys);
        if (text.length() > MessageKeys.MAX_CHARS
                || properties.containsKey(MessageKeys.PROPERTY)
                || keys.stream().anyMatch(key -> key.isEmpty() || key.contains(" "))) {
            throw new StatusException(
                    Code.ILLEGAL_MESSAGE_KEY,
                    "more than " + BatchIndex.MAX_KEYS + " keys are stored in the property " + MessageKeys.PROPERTY
                            + ": leave it unset, use no empty key and no spaces, and at most " + MessageKeys.MAX_CHARS
                            + " characters in all");
        }
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(MessageKeys.PROPERTY, text);
        return all;
    }

    private static byte[] body(Message message, int limit) {
        if (!isCompressed(message)) {
            return message.getBody().toByteArray();
        }
        byte[] plain;
        try (InputStream in = decompress(message.getBody())) {
            plain = in.readNBytes(limit + 1);
        } catch (IOException e) {
            throw new StatusException(Code.MESSAGE_CORRUPTED, "the body cannot be decompressed: " + e.getMessage());
        }
        if (plain.length > limit) {
            throw new StatusException(
                    Code.MESSAGE_BODY_TOO_LARGE, "the decompressed bodies exceed the topic's limit for one message");
        }
        return plain;
    }

    /** The C++ client labels the zlib format as GZIP. No zlib stream begins with gzip's first byte. */
    private static InputStream decompress(ByteString body) throws IOException {
        if (body.size() < 2 || body.byteAt(0) == (byte) GZIPInputStream.GZIP_MAGIC) {
            return new GZIPInputStream(body.newInput());
        }
        if ((body.byteAt(1) & ZLIB_DICTIONARY) != 0) { // The stream would read as empty.
            throw new ZipException("it is neither gzip nor zlib without a dictionary");
        }
        return new InflaterInputStream(body.newInput());
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
