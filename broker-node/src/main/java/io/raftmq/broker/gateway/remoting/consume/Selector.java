package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.BadFilterException;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.FilterCompiler;
import io.raftmq.broker.filter.Properties;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A subscription's expression, compiled. Two selectors are equal if they differ only in the order and spacing of tags. Immutable. */
final class Selector {
    static final String TAG = "TAG";
    private static final String SQL = "SQL92";
    private static final int MAX_CHARS = 64 << 10;
    private static final int CACHED = 256;
    private static final Pattern PLAIN_TAG = Pattern.compile("[\\p{L}\\p{N}_-]+");

    private static final Map<List<String>, Selector> CACHE =
            Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<List<String>, Selector> eldest) {
                    return size() > CACHED;
                }
            });

    private final String text;
    private final boolean fitsNative;
    private final Predicate<Properties> matcher;

    private Selector(String text, boolean fitsNative, Predicate<Properties> matcher) {
        this.text = text;
        this.fitsNative = fitsNative;
        this.matcher = matcher;
    }

    /** @throws RefusedException if the expression does not compile */
    static Selector of(String type, String expression) {
        if (expression.length() > MAX_CHARS) {
            throw refusal("a subscription has at most " + MAX_CHARS + " characters, not " + expression.length());
        }
        return CACHE.computeIfAbsent(List.of(type, expression), key -> compile(type, expression));
    }

    static Selector of(GatewaySubscription subscription) {
        return of(subscription.getType(), subscription.getExpression());
    }

    /** Empty if the expression does not compile. Its client learns that from its pulls. */
    static Optional<Selector> ifValid(GatewaySubscription subscription) {
        try {
            return Optional.of(of(subscription));
        } catch (RefusedException e) {
            return Optional.empty();
        }
    }

    private static Selector compile(String type, String expression) {
        if (type.isEmpty() || type.equals(TAG)) {
            return ofTags(expression);
        }
        if (!type.equals(SQL)) {
            throw refusal(
                    "the expression type " + RefusedException.quote(type) + " is not supported; use TAG or SQL92");
        }
        try {
            return ofNative(FilterSyntax.SQL_PREFIX + expression);
        } catch (BadFilterException e) {
            throw refusal("the SQL92 expression " + RefusedException.quote(expression) + " is not valid: "
                    + Printable.line(String.valueOf(e.getMessage())));
        }
    }

    private static Selector ofTags(String expression) {
        SortedSet<String> tags = Arrays.stream(expression.split("\\|\\|", -1))
                .map(String::trim)
                .filter(tag -> !tag.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
        if (tags.isEmpty() || expression.equals(FilterSyntax.ALL)) {
            return ofNative(FilterSyntax.ALL);
        }
        // The native tag syntax gives some characters a meaning that RocketMQ's does not.
        String text = tags.stream().allMatch(PLAIN_TAG.asMatchPredicate())
                ? String.join(" || ", tags)
                : tags.stream()
                        .map(tag -> "'" + tag.replace("'", "''") + "'")
                        .collect(Collectors.joining(", ", FilterSyntax.SQL_PREFIX + "TAGS IN (", ")"));
        try {
            return ofNative(text);
        } catch (BadFilterException beyondNativeLimits) {
            return new Selector(text, false, message -> message.tag() != null && tags.contains(message.tag()));
        }
    }

    private static Selector ofNative(String text) {
        Filter filter = FilterCompiler.compile(text);
        return new Selector(text, true, filter::matches);
    }

    private static RefusedException refusal(String remark) {
        return new RefusedException(ResponseCode.SUBSCRIPTION_PARSE_FAILED, remark);
    }

    /** Whether a partition can apply it. If not, the gateway fetches everything and filters. */
    boolean fitsNative() {
        return fitsNative;
    }

    /** The narrowest native filter that passes all matching messages. */
    String nativeFilter() {
        return fitsNative ? text : FilterSyntax.ALL;
    }

    boolean matches(MessageRecord message) {
        return matcher.test(new MessageProperties(message));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Selector selector && text.equals(selector.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }

    private record MessageProperties(MessageRecord message) implements Properties {
        @Override
        public @Nullable String tag() {
            return message.tag();
        }

        @Override
        public @Nullable String property(String name) {
            return switch (name) {
                case TAGS -> message.tag();
                case KEYS -> message.keys().isEmpty() ? null : String.join(" ", message.keys());
                default -> message.properties().get(name);
            };
        }
    }
}
