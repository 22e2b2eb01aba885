package io.raftmq.broker.metrics;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.store.Durations;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Request times and errors by API. Thread-safe. */
public final class ApiCounters {
    private final Map<ApiKey<?, ?>, Api> apis = new ConcurrentHashMap<>();

    /** @param durations of all requests, failed or not */
    public record Api(Durations durations, Map<ErrorCode, LongAdder> errors) {}

    /** @param error null if the request succeeded */
    public void finished(ApiKey<?, ?> key, long nanos, @Nullable ErrorCode error) {
        Api api = apis.get(key);
        if (api == null) {
            api = apis.computeIfAbsent(key, absent -> new Api(new Durations(), new ConcurrentHashMap<>()));
        }
        api.durations().add(nanos);
        if (error != null) {
            api.errors().computeIfAbsent(error, absent -> new LongAdder()).increment();
        }
    }

    /** The APIs that have been called. */
    public Map<ApiKey<?, ?>, Api> apis() {
        return Collections.unmodifiableMap(apis);
    }
}
