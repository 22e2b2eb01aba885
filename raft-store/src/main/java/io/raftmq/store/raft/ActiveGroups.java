package io.raftmq.store.raft;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The groups that have periodic work, so that idle ones need not be visited. Thread-safe. */
final class ActiveGroups<G> {
    private final Set<G> active = ConcurrentHashMap.newKeySet();
    private final Predicate<G> hasWork;

    ActiveGroups(Predicate<G> hasWork) {
        this.hasWork = hasWork;
    }

    /** To be called after a change that may have given the group work. */
    void wake(G group) {
        if (!active.contains(group)) {
            active.add(group);
        }
    }

    /** Finds work that nobody announced. */
    void scan(Collection<G> all) {
        all.stream().filter(hasWork).forEach(this::wake);
    }

    /** Visits each, and drops those that have no work left. */
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the set is concurrent
    void visit(Consumer<G> visitor) {
        for (G group : active) {
            visitor.accept(group);
            if (!hasWork.test(group)) {
                active.remove(group);
                if (hasWork.test(group)) { // woken just before the removal
                    active.add(group);
                }
            }
        }
    }

    Collection<G> view() {
        return Collections.unmodifiableSet(active);
    }
}
