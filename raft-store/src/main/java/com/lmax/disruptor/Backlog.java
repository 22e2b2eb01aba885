package com.lmax.disruptor;

import java.util.List;

/** The waiting events of a ring that has been scheduled. Its {@link Place} calls exactly one of the two handle methods. */
public interface Backlog {
    /** The first events, at most {@code limit}, oldest first. They stay in the ring. */
    List<?> peek(int limit);

    /** Handles the first {@code count} events on the calling thread, and schedules the ring again if more wait. */
    void handleFirst(int count);

    /** Handles events on the calling thread until none waits, or the ring is scheduled again. */
    void handleAll();
}
