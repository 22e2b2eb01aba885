package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.ops.json.Shape;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Paging. A cursor names the last item returned, so items that come and go between requests do not shift the next page. */
record Page<T>(List<T> items, @Nullable String lastKey, Collection<Integer> missingNodes) {

    static final List<Field> PARAMETERS = List.of(
            Field.of("limit:int", "The page size, 1 to 1,000; default 100"),
            Field.of("after", "The previous page's `next`"));

    private static final String SEPARATOR = " ";

    static <T> Shape<Page<T>> shape(Shape<T> item) {
        return new Shape<Page<T>>()
                .with("items", item.list(), Page::items)
                .with("next", TEXT.orNull(), Page::next)
                .with("missingNodes", INT.list(), Page::missingNodes);
    }

    static int limit(Input in) {
        return in.integer("limit", 1, 1_000, 100);
    }

    /** Joins the parts of a cursor. Numbers are padded, so that cursors sort like their parts. */
    static String key(Object... parts) {
        return Stream.of(parts)
                .map(part -> part instanceof Number number
                        ? String.format(Locale.ROOT, "%019d", number.longValue())
                        : part.toString())
                .collect(Collectors.joining(SEPARATOR));
    }

    /** The request's cursor, parsed from the parts of its {@link #key}. */
    static <T> Optional<T> after(Input in, Function<List<String>, T> parser) {
        return in.optional("after", text -> {
            try {
                return parser.apply(List.of(
                        new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(SEPARATOR, -1)));
            } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
                throw new IllegalArgumentException("use the 'next' of the previous page", e);
            }
        });
    }

    static String afterKey(Input in) {
        return after(in, parts -> String.join(SEPARATOR, parts)).orElse("");
    }

    /** One page of a complete list, in the order of its unique keys. */
    static <T> Page<T> of(Input in, List<T> all, Function<T, String> key, Collection<Integer> missingNodes) {

        NavigableMap<String, T> sorted = new TreeMap<>();
        all.forEach(item -> sorted.put(key.apply(item), item));
        List<T> rest = sorted.tailMap(afterKey(in), false).values().stream()
                .limit(limit(in) + 1L)
                .toList();
        return first(rest, limit(in), key, missingNodes);
    }

    /** The first {@code count} of the items that follow the cursor; any further item shows that there is a next page. */
    static <T> Page<T> first(List<T> rest, int count, Function<T, String> key, Collection<Integer> missingNodes) {

        return new Page<>(
                rest.stream().limit(count).toList(),
                rest.size() > count ? key.apply(rest.get(count - 1)) : null,
                missingNodes);
    }

    private @Nullable String next() {
        return lastKey == null
                ? null
                : Base64.getUrlEncoder().withoutPadding().encodeToString(lastKey.getBytes(StandardCharsets.UTF_8));
    }
}
