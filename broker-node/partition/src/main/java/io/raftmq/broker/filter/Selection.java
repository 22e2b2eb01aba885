package io.raftmq.broker.filter;

import java.util.List;

/**
 * The filters that apply when one member of a group reads a topic. It gets what its own filter matches, and may skip only what no
 * other filter matches either.
 *
 * @param awaited the filters of other members that are live or have just left
 * @param retired those of members that left earlier; their messages are kept only where that holds up no others
 */
public record Selection(Filter own, List<Filter> awaited, List<Filter> retired) {
    public static final Selection ALL = of(Filter.ALL);

    public static Selection of(Filter own) {
        return new Selection(own, List.of(), List.of());
    }

    /** Keeps all that the member does not want, as if for a retired filter. */
    public Selection keepingAll() {
        return new Selection(own, awaited, List.of(Filter.ALL));
    }

    /** Matches the messages at which a member that reads by offset has to stop. */
    public Filter stops() {
        return new Filter() {
            @Override
            public boolean matches(Properties message) {
                return !own.matches(message) && awaited.stream().anyMatch(other -> other.matches(message));
            }

            @Override
            public boolean mayMatch(long tagSummary) {
                return awaited.stream().anyMatch(other -> other.mayMatch(tagSummary));
            }
        };
    }
}
