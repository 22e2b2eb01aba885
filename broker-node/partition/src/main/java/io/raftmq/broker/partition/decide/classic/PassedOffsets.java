package io.raftmq.broker.partition.decide.classic;

import io.raftmq.client.wire.proto.ClassicPull;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * How far lite pull consumers have read past messages that their filters drop. They commit only what they have polled, so a backlog
 * limit that counted those messages would also refuse the match that moves the commit. Nothing that is stored or delivered depends on this.
 */
final class PassedOffsets {
    /** The filter of a queue that is not split. */
    static final long WHOLE_QUEUE = 0;

    /** @param passed the result as of the previous pull */
    private record Read(long passed, long deliveredTo, long offset) {
        static final Read NONE = new Read(0, 0, 0);

        long passed(long committed) {
            return Math.max(committed, committed >= deliveredTo ? offset : passed);
        }
    }

    private final int maxGroups;
    /** By group, least recently used first, and then by filter. */
    private final Map<String, Map<Long, Read>> groups = new LinkedHashMap<>(2, 0.75f, true);

    PassedOffsets(int maxGroups) {
        this.maxGroups = maxGroups;
    }

    boolean has(String group) {
        return groups.containsKey(group);
    }

    /** @param committed gives a filter's offset, at least 0 */
    void pulled(String group, ClassicPull pull, boolean split, long offset, LongUnaryOperator committed) {
        long own = split ? pull.getFilters().getOwn() : WHOLE_QUEUE;
        if (split && own == WHOLE_QUEUE) {
            return; // the client's filter is not known yet
        }
        Map<Long, Read> before = groups.getOrDefault(group, Map.of());
        Map<Long, Read> reads = new HashMap<>();
        if (split) {
            pull.getFilters().getOthersList().forEach(other -> reads.put(other, before.getOrDefault(other, Read.NONE)));
        }
        long passed = Math.min(offset, before.getOrDefault(own, Read.NONE).passed(committed.applyAsLong(own)));
        reads.put(own, pull.hasDeliveredTo() ? new Read(passed, pull.getDeliveredTo(), offset) : Read.NONE);
        if (reads.values().stream().allMatch(Read.NONE::equals)) {
            groups.remove(group);
        } else if (groups.put(group, reads) == null && groups.size() > maxGroups) {
            groups.remove(groups.keySet().iterator().next());
        }
    }

    /** The offset below which no filter of the group has anything left to commit; 0 if that is not known. */
    long of(String group, LongUnaryOperator committed) {
        return groups.getOrDefault(group, Map.of()).entrySet().stream()
                .mapToLong(read -> read.getValue().passed(committed.applyAsLong(read.getKey())))
                .min()
                .orElse(0);
    }
}
