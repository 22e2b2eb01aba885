package io.raftmq.store.raft.sim;

import io.raftmq.store.GroupId;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What happened in a cluster, for the message of a failure. */
final class Trace {
    private static final boolean PRINTS = Boolean.getBoolean("raft.sim.steps");

    /** @param group null for what concerns all groups */
    private record Step(long millis, @Nullable GroupId group, String text) {
        @Override
        public String toString() {
            return String.format("%6d ms  %s%s", millis, group == null ? "NODES: " : "", text);
        }
    }

    private final long startNanos = System.nanoTime();
    private final Collection<Step> steps = new ConcurrentLinkedQueue<>();

    long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    void note(@Nullable GroupId group, String text) {
        Step step = new Step(millis(), group, text);
        steps.add(step);
        if (PRINTS) {
            System.out.println(step + (group == null ? "" : " (" + group + ")"));
        }
    }

    String of(GroupId group) {
        return steps.stream()
                .filter(step -> step.group == null || step.group.equals(group))
                .map(Step::toString)
                .collect(Collectors.joining("\n"));
    }
}
