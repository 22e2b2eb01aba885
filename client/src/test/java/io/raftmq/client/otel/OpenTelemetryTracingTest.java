package io.raftmq.client.otel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.ProducerInterceptor;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OpenTelemetryTracingTest {
    private static final MessageId ID = new MessageId(1, 0, 7);
    private static final Message ORDER = Message.of("orders", new byte[1]);

    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetry sdk = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .build();
    private final OpenTelemetryTracing tracing = OpenTelemetryTracing.create(sdk);
    private final ProducerInterceptor producer = tracing.producerInterceptor();

    @Test
    void theTraceContinuesFromTheSenderIntoTheListener() throws Exception {
        Span checkout = sdk.getTracer("shop").spanBuilder("checkout").startSpan();
        Message sent;
        try (Scope ignored = checkout.makeCurrent()) {
            sent = producer.beforeSend(ORDER);
        }
        assertThat(exporter.getFinishedSpanItems()).isEmpty();
        Message changedLater = sent.toBuilder().tag("paid").build();
        producer.afterSend(changedLater, new SendReceipt(ID, "orders", 0, 7, Instant.EPOCH, false), null);

        tracing.traced(message -> {
                    sdk.getTracer("billing").spanBuilder("charge").startSpan().end();
                    return ConsumeResult.SUCCESS;
                })
                .onMessage(tracing.consumerInterceptor().beforeConsume(received(sent.properties())));

        SpanData send = span("send orders");
        assertThat(send.getParentSpanId()).isEqualTo(checkout.getSpanContext().getSpanId());
        assertThat(span("receive orders").getLinks().get(0).getSpanContext().getSpanId())
                .isEqualTo(send.getSpanId());
        assertThat(span("process orders").getParentSpanId()).isEqualTo(send.getSpanId());
        assertThat(span("charge").getTraceId()).isEqualTo(send.getTraceId());
        assertThat(Span.current().getSpanContext().isValid()).isFalse();
    }

    @Test
    void failuresMarkTheirSpansAndAMalformedContextIsIgnored() {
        producer.afterSend(
                producer.beforeSend(ORDER), null, new RaftMqException(FailureCode.CLOSED, false, false, "closed"));
        MessageListener failing = tracing.traced(message -> {
            throw new IllegalStateException("declined");
        });
        assertThatThrownBy(() -> failing.onMessage(received(Map.of("traceparent", "nonsense"))))
                .hasMessage("declined");

        assertThat(exporter.getFinishedSpanItems())
                .hasSize(2)
                .allMatch(span -> span.getStatus().getStatusCode() == StatusCode.ERROR);
        assertThat(span("process orders").getLinks()).isEmpty();
    }

    @Test
    void withoutAnSdkMessagesAreUnchanged() {
        assertThat(OpenTelemetryTracing.create(OpenTelemetry.noop())
                        .producerInterceptor()
                        .beforeSend(ORDER))
                .isSameAs(ORDER);
    }

    private SpanData span(String name) {
        return exporter.getFinishedSpanItems().stream()
                .filter(span -> span.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static MessageView received(Map<String, String> properties) {
        return new MessageView(
                ID,
                "orders",
                new byte[1],
                null,
                List.of(),
                properties,
                null,
                null,
                0,
                0,
                Instant.EPOCH,
                null,
                Instant.EPOCH,
                1,
                null);
    }
}
