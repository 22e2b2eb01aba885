package io.raftmq.client.otel;

import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.raftmq.client.Message;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Span names and attributes after OpenTelemetry's messaging conventions, and trace context in message properties. */
final class MessageSpans {
    static final String MESSAGE_ID = "messaging.message.id";
    static final String PARTITION = "messaging.destination.partition.id";

    private static final TextMapGetter<Map<String, String>> PROPERTIES = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // applications may bring an older API, in which it is abstract
        public Iterable<String> keys(Map<String, String> properties) {
            return properties.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Map<String, String> properties, String key) {
            return properties == null ? null : properties.get(key);
        }
    };

    private MessageSpans() {}

    static SpanBuilder builder(Tracer tracer, String operation, String topic) {
        return tracer.spanBuilder(operation + ' ' + topic)
                .setAttribute("messaging.system", "raftmq")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation)
                .setAttribute("messaging.destination.name", topic);
    }

    static Context extract(Map<String, String> properties) {
        return W3CTraceContextPropagator.getInstance().extract(Context.root(), properties, PROPERTIES);
    }

    static Message inject(Context context, Message message) {
        Message.Builder traced = message.toBuilder();
        if (message.properties().containsKey("tracestate")) {
            traced.property("tracestate", ""); // it may belong to another trace
        }
        W3CTraceContextPropagator.getInstance()
                .inject(context, traced, (unused, key, value) -> traced.property(key, value));
        return traced.build();
    }
}
