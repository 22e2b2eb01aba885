package io.raftmq.broker.filter;

import io.raftmq.client.wire.FilterSyntax;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The most recently used filters, compiled. Thread-safe. */
public final class FilterCache {
    private static final int MAX_FILTERS = 10_000;
    private static final int MAX_CHARS = 2 << 20;
    private static final Map<String, Filter> BY_TEXT = new LinkedHashMap<>(16, 0.75f, true);

    private static int chars;

    private FilterCache() {}

    /**
     * The compiled filter; {@link Filter#ALL} for {@code *} and for an empty text.
     *
     * @throws BadFilterException if the text is not a valid filter
     */
    public static Filter get(String text) {
        if (text.isEmpty() || text.equals(FilterSyntax.ALL)) {
            return Filter.ALL;
        }
        Filter known = find(text);
        return known != null ? known : add(text, FilterCompiler.compile(text));
    }

    private static synchronized @Nullable Filter find(String text) {
        return BY_TEXT.get(text);
    }

    private static synchronized Filter add(String text, Filter filter) {
        if (BY_TEXT.put(text, filter) == null) {
            chars += text.length();
        }
        Iterator<String> oldest = BY_TEXT.keySet().iterator();
        while (BY_TEXT.size() > MAX_FILTERS || chars > MAX_CHARS) {
            chars -= oldest.next().length();
            oldest.remove();
        }
        return filter;
    }
}
