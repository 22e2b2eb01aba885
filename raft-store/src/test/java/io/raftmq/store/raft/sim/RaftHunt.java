package io.raftmq.store.raft.sim;

import java.util.function.LongConsumer;

/** Looks for bugs of replication by one {@link Schedule}, which needs no seed; throws at the first violation. */
public final class RaftHunt implements LongConsumer {
    /** A bug that stalls a group costs this much time. The correct code needs well under a second. */
    private static final long BOUND_MILLIS = 10_000;

    private final Schedule schedule;

    public RaftHunt(String schedule) {
        this.schedule = Schedule.valueOf(schedule);
    }

    @Override
    public void accept(long seed) {
        // JRaft finds the store's transport and timers through the context class loader.
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(RaftHunt.class.getClassLoader());
        try {
            schedule.run(BOUND_MILLIS);
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
