package io.raftmq.spring;

import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.MimeType;

/** Maps between Spring's message headers and a message's attributes and properties. */
final class HeaderMapper {
    static final ConversionService CONVERSIONS = ApplicationConversionService.getSharedInstance();

    private static final Map<String, BiConsumer<Message.Builder, Object>> SENT = Map.ofEntries(
            sent(RaftMqHeaders.TAG, String.class, Message.Builder::tag),
            sent(RaftMqHeaders.KEYS, Object.class, HeaderMapper::addKeys),
            sent(RaftMqHeaders.FLAG, Integer.class, Message.Builder::flag),
            sent(RaftMqHeaders.MESSAGE_GROUP, String.class, Message.Builder::messageGroup),
            sent(RaftMqHeaders.PRIORITY, Integer.class, Message.Builder::priority),
            sent(RaftMqHeaders.PARTITION, Integer.class, Message.Builder::partition),
            sent(RaftMqHeaders.PARTITION_KEY, String.class, Message.Builder::partitionKey),
            sent(RaftMqHeaders.UNIQUE_ID, String.class, Message.Builder::uniqueId),
            sent(RaftMqHeaders.DEDUPE_KEY, String.class, Message.Builder::dedupeKey),
            sent(
                    RaftMqHeaders.TIMER_KEY,
                    String.class,
                    (message, key) -> message.property(RaftMqHeaders.TIMER_KEY, key)),
            sent(RaftMqHeaders.DELAY, Duration.class, Message.Builder::delay),
            sent(RaftMqHeaders.DELAY_LEVEL, Integer.class, Message.Builder::delayLevel),
            sent(RaftMqHeaders.DELIVER_AT, Instant.class, Message.Builder::deliverAt),
            sent(RaftMqHeaders.TIME_TO_LIVE, Duration.class, Message.Builder::timeToLive));
    private static final Map<String, Function<MessageView, Object>> RECEIVED = Map.of(
            RaftMqHeaders.RECEIVED_TOPIC, MessageView::topic,
            RaftMqHeaders.RECEIVED_ID, message -> message.id().toString(),
            RaftMqHeaders.RECEIVED_PARTITION, MessageView::partition,
            RaftMqHeaders.RECEIVED_OFFSET, MessageView::offset,
            RaftMqHeaders.RECEIVED_ATTEMPT, MessageView::attempt);
    private static final Set<String> BOTH_WAYS = Set.of(
            RaftMqHeaders.TAG,
            RaftMqHeaders.KEYS,
            RaftMqHeaders.FLAG,
            RaftMqHeaders.MESSAGE_GROUP,
            RaftMqHeaders.PRIORITY);
    /** Spring's own headers, which mean nothing in another process. */
    private static final Set<String> LOCAL = Set.of(
            MessageHeaders.ID, MessageHeaders.TIMESTAMP, MessageHeaders.REPLY_CHANNEL, MessageHeaders.ERROR_CHANNEL);

    private HeaderMapper() {}

    private static <T> Map.Entry<String, BiConsumer<Message.Builder, Object>> sent(
            String header, Class<T> type, BiConsumer<Message.Builder, T> setter) {
        return Map.entry(header, (message, value) -> setter.accept(message, CONVERSIONS.convert(value, type)));
    }

    private static void addKeys(Message.Builder message, Object keys) {
        if (keys instanceof Collection<?> several) {
            several.forEach(key -> message.key(text(key)));
        } else {
            Stream.of(text(keys).split(" ")).filter(key -> !key.isEmpty()).forEach(message::key);
        }
    }

    private static String text(Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        if (BeanUtils.isSimpleValueType(value.getClass()) || value instanceof Duration || value instanceof MimeType) {
            return value.toString();
        }
        throw new IllegalArgumentException("convert its " + value.getClass().getTypeName() + " to text first");
    }

    static Message.Builder apply(Map<String, Object> headers, Message.Builder message) {
        headers.forEach((name, value) -> {
            if (value == null || LOCAL.contains(name) || RECEIVED.containsKey(name)) {
                return;
            }
            try {
                SENT.getOrDefault(name, (builder, property) -> builder.property(name, text(property)))
                        .accept(message, value);
            } catch (RuntimeException e) {
                throw new IllegalArgumentException("header " + name + " cannot be sent: " + e.getMessage(), e);
            }
        });
        return message;
    }

    static boolean isOnlySent(String header) {
        return SENT.containsKey(header) && !BOTH_WAYS.contains(header);
    }

    static Map<String, Object> headersOf(MessageView message) {
        Map<String, Object> headers = new LinkedHashMap<>(message.properties());
        // Otherwise a forwarded message would be delayed again, or dropped as a duplicate.
        headers.keySet().removeAll(SENT.keySet());
        RECEIVED.forEach((name, getter) -> headers.put(name, getter.apply(message)));
        headers.put(RaftMqHeaders.FLAG, message.flag());
        headers.put(RaftMqHeaders.PRIORITY, message.priority());
        if (message.tag() != null) {
            headers.put(RaftMqHeaders.TAG, message.tag());
        }
        if (!message.keys().isEmpty()) {
            headers.put(RaftMqHeaders.KEYS, String.join(" ", message.keys()));
        }
        if (message.messageGroup() != null) {
            headers.put(RaftMqHeaders.MESSAGE_GROUP, message.messageGroup());
        }
        return headers;
    }
}
