package com.lmax.disruptor;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Where the rings of one Raft node run. JRaft makes them itself and says nothing of whose they are, but it makes them on the
 * thread that starts the node, and each is known by the class that makes its events.
 *
 * @param steps of proposals and of the state machine: they do not wait
 * @param log of the log's events: they wait for the disk
 * @param reads of read barriers: they may look an entry up in the log, and wait for whoever sends to a lagging follower
 */
public record Rings(Place steps, Place log, Place reads) {
    private static final String LOG = "LogManager";
    private static final String READS = "ReadOnlyService";

    private static final ThreadLocal<@Nullable Rings> BEING_MADE = new ThreadLocal<>();

    /** For nodes that nobody found a place for: a thread for as long as something waits. */
    private static final Rings ANYWHERE = anywhere();

    /** Has the rings that {@code start} makes run here. */
    public void during(Runnable start) {
        BEING_MADE.set(this);
        try {
            start.run();
        } finally {
            BEING_MADE.remove();
        }
    }

    /** The place of a ring that is being made, for such events. */
    public static Place placeOf(EventFactory<?> events) {
        Rings given = BEING_MADE.get();
        Rings rings = given == null ? ANYWHERE : given;
        String name = events.getClass().getName();
        if (name.contains(LOG)) {
            return rings.log;
        }
        return name.contains(READS) ? rings.reads : rings.steps;
    }

    /** A place where any of the executor's threads is as good as another. */
    public static Place on(Executor threads) {
        return new Place() {
            @Override
            public boolean isHere() {
                return true;
            }

            @Override
            public void execute(Runnable task) {
                threads.execute(task);
            }
        };
    }

    private static Rings anywhere() {
        AtomicInteger number = new AtomicInteger();
        Place place = on(Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "raft-ring-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        }));
        return new Rings(place, place, place);
    }
}
