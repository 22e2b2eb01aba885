package io.raftmq.meta.limit;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Keeps the fullest instance of each limit, so its size does not depend on the number of partitions or groups. Not thread-safe. */
public final class LimitUsage {
    private final Map<Limit, Use> fullest = new EnumMap<>(Limit.class);

    /** The subject is who uses it, such as "group billing"; empty for the node or partition that was measured */
    public record Use(Limit limit, long used, long max, String subject) {}

    public void add(Limit limit, long used, long max) {
        add(limit, used, max, () -> "");
    }

    /** The subject is evaluated at once, and only if this instance is the fullest so far */
    public void add(Limit limit, long used, long max, Supplier<String> subject) {
        Use known = fullest.get(limit);
        if (max > 0 && (known == null || (double) used / max > (double) known.used() / known.max())) {
            fullest.put(limit, new Use(limit, used, max, subject.get()));
        }
    }

    public void addAll(List<Use> uses) {
        uses.forEach(use -> add(use.limit(), use.used(), use.max(), use::subject));
    }

    public List<Use> uses() {
        return List.copyOf(fullest.values());
    }
}
