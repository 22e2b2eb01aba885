package io.raftmq.broker.request.common;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Call;
import io.raftmq.client.wire.ApiKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Which handler serves which API; the others are NOT_READY. Must not be changed once a dispatcher has it. */
public final class ApiTable {
    private record Entry<Q extends Message>(ApiKey<Q, ?> api, ApiHandler<Q> handler) implements Consumer<Call> {
        @Override
        public void accept(Call call) {
            handler.handle(call, call.header(api.request()));
        }
    }

    private final Map<ApiKey<?, ?>, Entry<?>> entries = new HashMap<>();

    /** Sets or replaces an API's handler. */
    public <Q extends Message> ApiTable put(ApiKey<Q, ?> api, ApiHandler<Q> handler) {
        entries.put(api, new Entry<>(api, handler));
        return this;
    }

    /** Returns this table, or throws if an API has no handler. */
    public ApiTable requireComplete() {
        for (ApiKey<?, ?> api : ApiKey.values()) {
            if (!entries.containsKey(api)) {
                throw new IllegalArgumentException("no handler for " + api);
            }
        }
        return this;
    }

    /** A copy of this table with one API's handler wrapped. */
    @SuppressWarnings("unchecked") // put pairs an API with a handler of its type
    public <Q extends Message> ApiTable wrapping(ApiKey<Q, ?> api, UnaryOperator<ApiHandler<Q>> wrapper) {
        ApiTable copy = new ApiTable();
        copy.entries.putAll(entries);
        copy.entries.computeIfPresent(
                api, (key, entry) -> new Entry<>(api, wrapper.apply((ApiHandler<Q>) entry.handler)));
        return copy;
    }

    /** Parses a call's header and passes it to the API's handler. */
    public @Nullable Consumer<Call> handler(ApiKey<?, ?> api) {
        return entries.get(api);
    }
}
