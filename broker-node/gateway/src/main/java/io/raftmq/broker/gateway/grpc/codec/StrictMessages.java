package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.gateway.common.RocketMqProperty;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** The further checks of RocketMQ's proxy with its default limits, for {@code rocketmq.strict-validation}. */
public final class StrictMessages {
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final int MAX_PROPERTIES = 128;
    private static final int MAX_PROPERTY_BYTES = 16 << 10;
    private static final int MAX_GROUP_BYTES = 63;
    private static final long MAX_DELAY_MS = Duration.ofDays(1).toMillis();
    private static final Set<String> ANY_TYPE = Set.of("", "MIXED", "UNSPECIFIED");

    private StrictMessages() {}

    /** Throws if RocketMQ would refuse it. The topic's type is empty if none was declared. */
    public static void check(Message message, String topicType, long nowMs) {
        SystemProperties system = message.getSystemProperties();
        require(!message.getBody().isEmpty(), Code.MESSAGE_BODY_EMPTY, "the body is empty");
        require(message.getBody().size() <= MAX_BODY_BYTES, Code.MESSAGE_BODY_TOO_LARGE, "the body exceeds 4 MiB");
        checkProperties(message);
        require(!system.getMessageId().isBlank(), Code.ILLEGAL_MESSAGE_ID, "the message id is blank");
        require(
                isName(system.getMessageGroup()) && bytes(system.getMessageGroup()) <= MAX_GROUP_BYTES,
                Code.ILLEGAL_MESSAGE_GROUP,
                "the message group is blank, has a control character, or exceeds " + MAX_GROUP_BYTES + " bytes");
        require(
                ProtoTimes.millis(system.getDeliveryTimestamp()) <= nowMs + MAX_DELAY_MS,
                Code.ILLEGAL_DELIVERY_TIME,
                "the delivery time is more than a day ahead");
        String type = type(system);
        require(
                ANY_TYPE.contains(topicType) || topicType.equals(type),
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "the topic takes " + topicType + " messages, not " + type);
    }

    /** A delivered message without the reserved properties, so that a consumer can send it on. */
    public static Message withoutReserved(Message message) {
        Message.Builder visible = message.toBuilder();
        message.getUserPropertiesMap().keySet().stream()
                .filter(RocketMqProperty::isReserved)
                .forEach(visible::removeUserProperties);
        return visible.build();
    }

    private static void checkProperties(Message message) {
        SystemProperties system = message.getSystemProperties();
        require(
                message.getUserPropertiesCount() <= MAX_PROPERTIES,
                Code.MESSAGE_PROPERTIES_TOO_LARGE,
                "the message has more than " + MAX_PROPERTIES + " properties");
        long size = bytes(system.getTag());
        for (Map.Entry<String, String> property : message.getUserPropertiesMap().entrySet()) {
            String name = property.getKey();
            require(
                    !RocketMqProperty.isReserved(name) && isPrintable(name) && isPrintable(property.getValue()),
                    Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                    "the property " + StatusException.quote(name) + " is reserved, or has a control character");
            size += bytes(name) + bytes(property.getValue());
        }
        require(isName(system.getTag()), Code.ILLEGAL_MESSAGE_TAG, "the tag is blank, or has a control character");
        for (String key : system.getKeysList()) {
            require(isName(key), Code.ILLEGAL_MESSAGE_KEY, "a key is blank, or has a control character");
            size += bytes(key);
        }
        require(
                size <= MAX_PROPERTY_BYTES,
                Code.MESSAGE_PROPERTIES_TOO_LARGE,
                "the properties, tag and keys exceed 16 KiB");
    }

    private static String type(SystemProperties system) {
        if (system.getMessageType() == MessageType.TRANSACTION) {
            return "TRANSACTION";
        } else if (system.hasDeliveryTimestamp()) {
            return "DELAY";
        } else if (!system.getMessageGroup().isEmpty()) {
            return "FIFO";
        } else if (SentMessages.isLite(system)) {
            return "LITE";
        }
        return system.getMessageType() == MessageType.PRIORITY || system.getPriority() > 0 ? "PRIORITY" : "NORMAL";
    }

    private static boolean isName(String text) {
        return text.isEmpty() || (!text.isBlank() && isPrintable(text));
    }

    private static boolean isPrintable(String text) {
        return text.chars().noneMatch(Character::isISOControl);
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static void require(boolean valid, Code code, String otherwise) {
        if (!valid) {
            throw new StatusException(code, otherwise + " (rocketmq.strict-validation)");
        }
    }
}
