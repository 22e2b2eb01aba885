package io.raftmq.client.otel;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.raftmq.client.Message;
import io.raftmq.client.ProducerInterceptor;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Records a span for each send. Thread-safe. */
final class SendSpans implements ProducerInterceptor {
    private static final int MAX_OPEN = 10_000;

    private final Tracer tracer;
    /** By span id, oldest first. A later interceptor may replace the message, so its identity cannot be the key. */
    private final Map<String, Span> open = new LinkedHashMap<>();

    SendSpans(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public Message beforeSend(Message message) {
        // A message that is forwarded outside any span stays in its trace.
        Context parent = Span.current().getSpanContext().isValid()
                ? Context.current()
                : MessageSpans.extract(message.properties());
        Span span = MessageSpans.builder(tracer, "send", message.topic())
                .setSpanKind(SpanKind.PRODUCER)
                .setParent(parent)
                .startSpan();
        if (!span.getSpanContext().isValid()) {
            return message;
        }
        Message traced = MessageSpans.inject(parent.with(span), message);
        if (span.isRecording()) {
            keep(span).ifPresent(Span::end);
        }
        return traced;
    }

    @Override
    public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable RaftMqException failure) {
        Span span = take(Span.fromContext(MessageSpans.extract(message.properties()))
                .getSpanContext()
                .getSpanId());
        if (span == null) {
            return;
        }
        if (receipt != null) {
            span.setAttribute(MessageSpans.MESSAGE_ID, receipt.messageId().toString())
                    .setAttribute(MessageSpans.PARTITION, Integer.toString(receipt.partition()));
        }
        if (failure != null) {
            span.recordException(failure)
                    .setStatus(StatusCode.ERROR)
                    .setAttribute("error.type", failure.code().name());
        }
        span.end();
    }

    /** Returns the oldest span if it has to end without an outcome because too many are open. */
    private synchronized Optional<Span> keep(Span span) {
        open.put(span.getSpanContext().getSpanId(), span);
        return open.size() > MAX_OPEN
                ? Optional.ofNullable(take(open.keySet().iterator().next()))
                : Optional.empty();
    }

    private synchronized @Nullable Span take(String spanId) {
        return open.remove(spanId);
    }
}
