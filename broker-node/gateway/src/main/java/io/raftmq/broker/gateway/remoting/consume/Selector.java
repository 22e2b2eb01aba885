package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.BadFilterException;
import io.raftmq.broker.filter.Canaries;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.FilterCache;
import io.raftmq.broker.filter.RocketMqFilters;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A subscription's expression as a native filter. Two selectors are equal if their filters are. Immutable. */
public final class Selector {
    public static final String TAG = "TAG";

    private static final String SQL = "SQL92";
    private static final int CACHED = 256;
    private static final Map<List<String>, Selector> CACHE =
            Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<List<String>, Selector> eldest) {
                    return size() > CACHED;
                }
            });

    private final String text;
    private final Filter filter;

    private Selector(String text) {
        this.text = text;
        this.filter = FilterCache.get(text);
    }

    /** @throws RefusedException if the expression does not compile */
    public static Selector of(String type, String expression) {
        return CACHE.computeIfAbsent(List.of(type, expression), key -> compile(type, expression));
    }

    public static Selector of(GatewaySubscription subscription) {
        return of(subscription.getType(), subscription.getExpression());
    }

    /** Empty if the expression does not compile. Its client learns that from its pulls. */
    public static Optional<Selector> ifValid(GatewaySubscription subscription) {
        try {
            return Optional.of(of(subscription));
        } catch (RefusedException e) {
            return Optional.empty();
        }
    }

    private static Selector compile(String type, String expression) {
        if (!type.isEmpty() && !type.equals(TAG) && !type.equals(SQL)) {
            throw refusal(
                    "the expression type " + RefusedException.quote(type) + " is not supported; use TAG or SQL92");
        }
        try {
            return new Selector(
                    type.equals(SQL) ? RocketMqFilters.ofSql(expression) : RocketMqFilters.ofTags(expression));
        } catch (BadFilterException e) {
            throw refusal("the " + (type.isEmpty() ? TAG : type) + " expression " + RefusedException.quote(expression)
                    + " is not valid: " + Printable.line(String.valueOf(e.getMessage())));
        }
    }

    private static RefusedException refusal(String remark) {
        return new RefusedException(ResponseCode.SUBSCRIPTION_PARSE_FAILED, remark);
    }

    /** Whether it can go with every fetch. If not, the gateway fetches everything and filters. */
    boolean fitsNative() {
        return RocketMqFilters.fitsFetch(text, filter);
    }

    /** The narrowest native filter that passes all matching messages. */
    public String nativeFilter() {
        return fitsNative() ? text : FilterSyntax.ALL;
    }

    boolean isCanary(String property) {
        return Canaries.isCanary(filter, property);
    }

    Filter filter() {
        return filter;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Selector selector && filter.equals(selector.filter);
    }

    @Override
    public int hashCode() {
        return filter.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
