package io.raftmq.broker.gateway.common;

import static io.raftmq.broker.gateway.common.RocketMqProperty.number;

import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.TimerKeys;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reports a system property that asks for something that its message does not get. The send succeeds, since it may only forward a received message. */
public final class IgnoredProperties {
    private static final String PREFIX = "raftmq";
    private static final Pattern CONTROL = Pattern.compile(
            PREFIX + "[-._:]?(?:(?<cancel>(?:timers?[-._]?)?cancel)|(?<timer>timer)|dedup)[-.\\w ]{0,20}",
            Pattern.CASE_INSENSITIVE);

    private IgnoredProperties() {}

    /**
     * Makes at most one report for the send.
     *
     * @param ofBatch the properties of a classic batch that its messages do not inherit
     */
    public static void report(GatewayServices node, String protocol, Send send, Map<String, String> ofBatch) {
        long nowMs = node.clockMs();
        String reason = find(ofBatch, send.messages().get(0), nowMs);
        for (int i = 0; reason == null && i < send.messages().size(); i++) {
            MessageRecord message = send.messages().get(i);
            reason = find(message.properties(), message, nowMs);
        }
        // A consumer that retries a message did not choose its properties.
        if (reason != null && !send.topic().holdsFailedMessages()) {
            Refusal.Kind kind = Refusal.Kind.PROPERTY;
            node.refusals()
                    .report(new Refusal(
                            kind, protocol, "", send.topic().name(), send.clientId(), reason, kind.advice()));
        }
    }

    /** Describes the first property that has no effect on the message; null if there is none. */
    static @Nullable String find(Map<String, String> properties, MessageRecord message, long nowMs) {
        if (properties.isEmpty()) {
            return null;
        }
        for (Map.Entry<String, String> property : properties.entrySet()) {
            RocketMqProperty row = RocketMqProperty.named(property.getKey());
            if (row != null && isIgnored(row, property.getValue(), message, nowMs)) {
                return "the property " + property.getKey() + " has no effect: " + why(row, message);
            }
            String meant = intendedControl(property.getKey());
            if (meant != null && !properties.containsKey(meant)) {
                return "the property " + property.getKey() + " has no effect: did you mean " + meant + "?";
            }
        }
        return null;
    }

    /** The control property that a name is or resembles, or null. */
    private static @Nullable String intendedControl(String name) {
        if (!name.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) || name.equals(TimerKeys.STORED)) {
            return null;
        }
        Matcher control = CONTROL.matcher(name);
        if (!control.matches()) {
            return null;
        } else if (control.group("cancel") != null) {
            return TimerKeys.CANCEL;
        }
        return control.group("timer") != null ? TimerKeys.PROPERTY : MessageRecord.DEDUPE_KEY;
    }

    private static boolean isIgnored(RocketMqProperty row, String value, MessageRecord message, long nowMs) {
        return switch (row) {
            case TAG -> message.tag() == null && !value.isBlank();
            case KEYS -> message.keys().isEmpty() && !value.isBlank();
            case MESSAGE_GROUP -> message.messageGroup() == null && !value.isEmpty();
            case LITE_TOPIC -> !value.isEmpty() && !value.equals(message.messageGroup());
            case PRIORITY -> message.priority() == 0 && number(value) > 0;
            case DELAY_LEVEL ->
                message.delayLevel() == 0 && BatchKind.of(message) != BatchKind.TIMED && number(value) > 0;
            case TIMER_DELAY -> !hasOrHadTimer(message) && number(value) > 0;
            case TIMER_DUE, CLOUD_TIMER -> !hasOrHadTimer(message) && number(value) > nowMs;
            default -> row.handling() == RocketMqProperty.Handling.REPORTED;
        };
    }

    private static boolean hasOrHadTimer(MessageRecord message) {
        return BatchKind.of(message) == BatchKind.TIMED
                || message.properties().containsKey(RocketMqProperty.TIMER_USED.key());
    }

    private static String why(RocketMqProperty row, MessageRecord message) {
        return switch (row) {
            case LIGHT_QUEUES -> "there are no light message queues, so only the topic gets the message";
            case LITE_TOPIC ->
                "no subscriber gets the message unless its topic has lite topics; see raftmq topic alter --lite";
            case CLOUD_TIMER -> "as in Apache RocketMQ, use a delay level or a timer instead";
            case DELAY_LEVEL, TIMER_DELAY, TIMER_DUE ->
                BatchKind.of(message) == BatchKind.HALF
                        ? "a transactional message is delivered at its commit"
                        : "delay a single message, with the client's setter";
            default -> "set it on each message, with the client's setter";
        };
    }
}
