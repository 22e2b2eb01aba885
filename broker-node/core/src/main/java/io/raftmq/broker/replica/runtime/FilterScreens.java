package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.Screen;
import io.raftmq.broker.filter.Selection;
import io.raftmq.broker.partition.decide.Sifting;
import io.raftmq.client.wire.proto.Failure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The screens of one shared group, one for each filter of its members. Owned by the partition's loop. */
public final class FilterScreens {
    /** Of so many messages it is known what a filter says of them before more are looked at. */
    private static final int ENOUGH_AHEAD = 4_096;

    private final Map<Filter, GroupScreen> byFilter = new HashMap<>(2);
    /** Outlasts the receives of other members, or a member that keeps unmatched messages would never see its read complete. */
    private final GroupScreen unfiltered = new GroupScreen(Filter.ALL, 0);

    private Selection selection = Selection.ALL;
    private long version;
    private long cursor;
    /** Outstanding messages below it may have entered the table under other filters. */
    private long checkedFrom;

    void prepare(Selection next, long nextVersion, long from, long prioritiesEnd) {
        if (!next.equals(selection) || nextVersion != version || from < cursor) {
            Set<Filter> all = new HashSet<>(next.awaited());
            all.addAll(next.retired());
            all.add(next.own());
            byFilter.keySet().retainAll(all);
            all.forEach(filter -> byFilter.computeIfAbsent(
                    filter, key -> filter == Filter.ALL ? unfiltered : new GroupScreen(filter, from)));
            checkedFrom = all.size() > 1 ? Long.MAX_VALUE : Math.max(from, prioritiesEnd);
        }
        selection = next;
        version = nextVersion;
        cursor = from;
        byFilter.values().forEach(screen -> screen.startAt(from));
    }

    public Sifting sifting(boolean settle) {
        return new Sifting(
                screen(selection.own()),
                screens(selection.awaited()),
                screens(selection.retired()),
                checkedFrom,
                settle);
    }

    private List<Screen> screens(List<Filter> filters) {
        return filters.isEmpty()
                ? List.of()
                : filters.stream().map(this::screen).toList();
    }

    private Screen screen(Filter filter) {
        return Objects.requireNonNull(byFilter.get(filter)).screen();
    }

    /** Why a read failed, once; null if none did. */
    public @Nullable Failure takeFailure() {
        Failure last = null;
        for (GroupScreen screen : byFilter.values()) {
            Failure failure = screen.takeFailure();
            last = failure == null ? last : failure;
        }
        return last;
    }

    /** Whether all that is in the queue was looked at. */
    public boolean isAtEnd(LeaderContext leader) {
        return byFilter.values().stream().allMatch(screen -> screen.isAtEnd(leader));
    }

    /** Reads what a receive lacked, and as far ahead as is needed soon, or as messages with a priority go. */
    public void read(Sifting decided, LeaderContext leader, PartitionRuntime partition) {
        for (GroupScreen known : byFilter.values()) {
            if (!decided.unchecked().isEmpty()) {
                known.recheck(decided.unchecked(), leader, partition);
            }
            if (known.screen().size() < ENOUGH_AHEAD
                    || known.screen().end() < leader.leader().prioritiesEnd()) {
                known.lookFurther(leader, partition);
            }
        }
    }
}
