package io.raftmq.broker.partition.decide.common;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Limits that groups have reached, for the runtime to log: each subject once a minute at most. */
public final class LimitWarnings {
    private static final long QUIET_MS = 60_000;
    private static final int MAX_SUBJECTS = 1_000;

    private final Map<String, Long> warnedAt = new HashMap<>();
    private final List<String> pending = new ArrayList<>();

    public void warn(String subject, String text, long timeMs) {
        Long last = warnedAt.get(subject);
        if (last == null || timeMs - last >= QUIET_MS) {
            warnedAt.values().removeIf(at -> timeMs - at >= QUIET_MS);
            if (warnedAt.size() < MAX_SUBJECTS && pending.size() < MAX_SUBJECTS) {
                warnedAt.put(subject, timeMs);
                pending.add(text);
            }
        }
    }

    public List<String> take() {
        List<String> taken = List.copyOf(pending);
        pending.clear();
        return taken;
    }
}
