package com.lmax.disruptor;

import java.util.concurrent.Executor;

/** Where a ring's events are handled. It may change; then what waits moves along. It never refuses a task. */
public interface Place extends Executor {
    /** Whether the calling thread, to which this place once gave a task, is still the right one. */
    boolean isHere();

    /** Has a ring's events handled. At least one waits, and the ring is not scheduled again before they are. */
    default void schedule(Backlog backlog) {
        execute(backlog::handleAll);
    }
}
