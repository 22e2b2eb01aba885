package io.raftmq.spring;

import io.raftmq.client.BatchResult;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.StartFrom;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.convert.DurationStyle;

/** Reads the attributes of {@link RaftMqListener}. */
final class ListenerOptions {
    private ListenerOptions() {}

    static PushConsumerOptions of(
            AnnotatedMethod<RaftMqListener> method,
            RaftMqProperties.ListenerProperties defaults,
            List<RaftMqCustomizer> customizers) {
        RaftMqListener listener = method.annotation();
        String group = method.resolve(listener.group());
        String threads = method.resolve(listener.threads());
        String startFrom = method.resolve(listener.startFrom());
        String member = method.resolve(listener.member());
        if (member.isEmpty() == (listener.mode() == PushMode.BROADCAST)) {
            throw new IllegalArgumentException("member is required with mode BROADCAST and not allowed otherwise");
        }
        PushConsumerOptions.Builder options = PushConsumerOptions.builder(group)
                .mode(listener.mode())
                .orderly(listener.orderly())
                .messageGroupAckWindow(
                        number("messageGroupAckWindow", method.resolve(listener.messageGroupAckWindow())))
                .threads(threads.isEmpty() ? defaults.threads() : number("threads", threads))
                .startFrom(startFrom(startFrom.isEmpty() ? defaults.startFrom() : startFrom))
                .revision(number("revision", method.resolve(listener.revision())))
                .maxProcessing(defaults.maxProcessing())
                .closeTimeout(defaults.shutdownTimeout())
                .keepAlive(defaults.keepAlive());
        if (!member.isEmpty()) {
            options.broadcast(member);
        }
        String batchSize = method.resolve(listener.batchSize());
        if (!batchSize.isEmpty()) {
            options.batchSize(number("batchSize", batchSize));
        }
        String batchWait = method.resolve(listener.batchWait());
        if (!batchWait.isEmpty()) {
            options.batchWait(DurationStyle.detectAndParse(batchWait));
        }
        String filter = method.resolve(listener.filter());
        method.resolve(listener.topics()).forEach(topic -> options.subscribe(topic, filter));
        customizers.forEach(customizer -> customizer.listener(group, options));
        return options.build();
    }

    private static int number(String attribute, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(attribute + " must be a number, not '" + text + "'", e);
        }
    }

    private static StartFrom startFrom(String text) {
        try {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "earliest" -> StartFrom.earliest();
                case "latest" -> StartFrom.latest();
                default -> StartFrom.time(Instant.parse(text));
            };
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "startFrom must be earliest, latest or a time such as 2026-01-31T08:00:00Z, not '" + text + "'", e);
        }
    }

    static boolean isBatch(AnnotatedMethod<RaftMqListener> method) {
        RaftMqListener listener = method.annotation();
        return listener.batch()
                || !listener.batchSize().isEmpty()
                || !listener.batchWait().isEmpty()
                || method.returnType() == BatchResult.class
                || Arguments.takesListOfMessages(method);
    }

    static boolean autoStartup(AnnotatedMethod<RaftMqListener> method) {
        String text = method.resolve(method.annotation().autoStartup());
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw method.invalid("autoStartup must be true or false, not '" + text + "'");
        };
    }

    /** Returns why two listeners cannot run in one application. */
    static Optional<String> conflict(PushConsumerOptions one, PushConsumerOptions other) {
        if (!one.group().equals(other.group())) {
            return Optional.empty();
        }
        if (one.mode() != other.mode() || one.revision() != other.revision()) {
            return Optional.of("they need the same mode and revision");
        }
        if (one.mode() == PushMode.BROADCAST) {
            return Objects.equals(one.member(), other.member())
                            && !one.subscriptions().equals(other.subscriptions())
                    ? Optional.of("they need different member names")
                    : Optional.empty();
        }
        return one.subscriptions().entrySet().stream()
                .filter(own -> !own.getValue().equals(other.subscriptions().getOrDefault(own.getKey(), own.getValue())))
                .findAny()
                .map(own -> "their filters for topic " + own.getKey()
                        + " differ, so whichever runs alone would skip the other's messages; give each its own group");
    }
}
