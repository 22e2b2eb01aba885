package io.raftmq.client.otel;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.ConsumerInterceptor;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.ProducerInterceptor;

/** Carries trace context from producers to consumers in the W3C properties {@code traceparent} and {@code tracestate}. Thread-safe. */
public final class OpenTelemetryTracing {
    private final Tracer tracer;

    private OpenTelemetryTracing(Tracer tracer) {
        this.tracer = tracer;
    }

    public static OpenTelemetryTracing create(OpenTelemetry openTelemetry) {
        return new OpenTelemetryTracing(openTelemetry.getTracer("io.raftmq.client"));
    }

    /** Records a span from each send to its outcome, as a child of the sender's current span, and writes its context into the message. */
    public ProducerInterceptor producerInterceptor() {
        return new SendSpans(tracer);
    }

    /** Records a span for each received message, linked to the span that sent it. For any kind of consumer. */
    public ConsumerInterceptor consumerInterceptor() {
        return new ConsumerInterceptor() {
            @Override
            public MessageView beforeConsume(MessageView message) {
                consumerSpan("receive", message).startSpan().end();
                return message;
            }
        };
    }

    /** Runs a listener inside a span that continues the sender's trace, so that the listener's own spans join it. */
    public MessageListener traced(MessageListener listener) {
        return message -> {
            Span span = consumerSpan("process", message)
                    .setParent(senderContext(message))
                    .startSpan();
            try (Scope ignored = span.makeCurrent()) {
                ConsumeResult result = listener.onMessage(message);
                if (!ConsumeResult.SUCCESS.equals(result)) {
                    span.setStatus(StatusCode.ERROR);
                }
                return result;
            } catch (RuntimeException | Error e) {
                span.recordException(e)
                        .setStatus(StatusCode.ERROR)
                        .setAttribute("error.type", e.getClass().getName());
                throw e;
            } finally {
                span.end();
            }
        };
    }

    /** The context of the span that sent a message; the root context if the message carries no valid one. */
    public Context senderContext(MessageView message) {
        return MessageSpans.extract(message.properties());
    }

    private SpanBuilder consumerSpan(String operation, MessageView message) {
        return MessageSpans.builder(tracer, operation, message.topic())
                .setSpanKind(SpanKind.CONSUMER)
                .addLink(Span.fromContext(senderContext(message)).getSpanContext())
                .setAttribute(MessageSpans.MESSAGE_ID, message.id().toString())
                .setAttribute(MessageSpans.PARTITION, Integer.toString(message.partition()));
    }
}
