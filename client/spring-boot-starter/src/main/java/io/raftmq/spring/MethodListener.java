package io.raftmq.spring;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One {@link RaftMqListener} method: its consumer's options, and its calls. */
final class MethodListener implements MessageListener {
    private static final Logger LOG = LoggerFactory.getLogger(MethodListener.class);

    private final AnnotatedMethod<RaftMqListener> method;
    private final PayloadConverter converter;
    private final ListenerObserver observer;
    private final PushConsumerOptions options;

    MethodListener(
            AnnotatedMethod<RaftMqListener> method,
            RaftMqProperties.ListenerProperties defaults,
            List<RaftMqCustomizer> customizers,
            PayloadConverter converter,
            ListenerObserver observer) {
        method.requireReturnType(void.class, ConsumeResult.class);
        this.method = method;
        this.converter = converter;
        this.observer = observer;
        this.options = method.setUp(() -> options(method, defaults, customizers));
    }

    private static PushConsumerOptions options(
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
                .threads(threads.isEmpty() ? defaults.threads() : number("threads", threads))
                .startFrom(startFrom(startFrom.isEmpty() ? defaults.startFrom() : startFrom))
                .revision(number("revision", method.resolve(listener.revision())))
                .maxProcessing(defaults.maxProcessing())
                .closeTimeout(defaults.shutdownTimeout())
                .keepAlive(defaults.keepAlive());
        if (!member.isEmpty()) {
            options.broadcast(member);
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

    String group() {
        return options.group();
    }

    /** Starts a new consumer for this method, or has it stand by while a higher revision runs. */
    PushConsumer start(RaftMqClient client) {
        return method.setUp(() -> {
            PushConsumer consumer = client.pushConsumer(options, this);
            try {
                if (!Standby.start(consumer, options.group())) {
                    return consumer;
                }
            } catch (RuntimeException e) {
                consumer.close();
                throw e;
            }
            LOG.info(
                    "{} consumes {} in group {}",
                    method,
                    options.subscriptions().keySet(),
                    options.group());
            return consumer;
        });
    }

    @Override
    public ConsumeResult onMessage(MessageView message) {
        long began = System.nanoTime();
        ConsumeResult result = ConsumeResult.RETRY;
        try {
            result = call(message);
            return result;
        } finally {
            observer.called(options.group(), message.topic(), result.outcome(), System.nanoTime() - began);
        }
    }

    private ConsumeResult call(MessageView message) {
        Object payload;
        try {
            payload = method.payload(converter, message.body());
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "{} rejects message {} of topic {}: it cannot be converted",
                    method,
                    message.id(),
                    message.topic(),
                    e);
            return ConsumeResult.DEAD_LETTER;
        }
        if (method.invoke(payload, message) instanceof ConsumeResult result) {
            return result;
        }
        return method.returnsVoid() ? ConsumeResult.SUCCESS : ConsumeResult.RETRY;
    }
}
