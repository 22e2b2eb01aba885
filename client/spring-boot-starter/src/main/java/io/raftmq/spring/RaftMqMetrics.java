package io.raftmq.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.ProducerInterceptor;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Counts sends and times listener calls. It depends on no bean, so the client and the registry can be created in any order. */
final class RaftMqMetrics implements MeterBinder, RaftMqCustomizer, ProducerInterceptor, ListenerObserver {
    private final CompositeMeterRegistry registries = new CompositeMeterRegistry();

    @Override
    public void bindTo(MeterRegistry registry) {
        registries.add(registry);
    }

    @Override
    public void producer(ProducerOptions.Builder options) {
        options.intercept(this);
    }

    @Override
    public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable RaftMqException failure) {
        String result = failure == null ? "success" : tag(failure.code());
        registries
                .counter("raftmq.producer.sends", "topic", message.topic(), "result", result)
                .increment();
    }

    @Override
    public void called(String group, String topic, ConsumeResult.Outcome outcome, long nanos) {
        registries
                .timer("raftmq.listener.calls", "group", group, "topic", topic, "result", tag(outcome))
                .record(Duration.ofNanos(nanos));
    }

    private static String tag(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
