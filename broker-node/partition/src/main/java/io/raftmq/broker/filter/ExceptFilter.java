package io.raftmq.broker.filter;

import java.util.Set;

/** Matches what one filter matches and none of some others. SQL's {@code NOT} would also drop the messages that lack a property. */
record ExceptFilter(Filter included, Set<Filter> excluded) implements Filter {
    @Override
    public boolean matches(Properties message) {
        for (Filter filter : excluded) {
            if (filter.matches(message)) {
                return false;
            }
        }
        return included.matches(message);
    }

    @Override
    public boolean mayMatch(long tagSummary) {
        return included.mayMatch(tagSummary);
    }

    @Override
    public String normalForm() {
        return "except:" + excluded.stream().map(Filter::normalForm).sorted().toList() + included.normalForm();
    }
}
