package io.raftmq.store.raft;

import com.lmax.disruptor.Place;
import java.util.ArrayDeque;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One group's line of calls to its listener: in order, one at a time, and none before this node's own log holds what it
 * tells of. Whoever adds a call makes it at once if nothing stands before it; a call that waits for the disk is made by
 * another thread when the log has advanced. JRaft's state machine thread therefore never waits for the disk, which its
 * log thread might be unable to reach while it waits for the state machine.
 */
final class Delivery {
    /** Calls that may stand in line before an adder waits for a slow listener. */
    private static final int MAX_WAITING = 64;

    /** One call to the listener. */
    interface Call {
        /** Makes the call. */
        void make();

        /** Is told instead that the call will never be made. */
        default void dropped() {}
    }

    /** Tells whether this node's log has an entry.  */
    interface OnDisk {
        boolean has(long index, long term);
    }

    private record Waiting(long index, long term, Call call) {}

    private final OnDisk onDisk;
    private final Place place;
    private final BooleanSupplier mayWait;
    private final Consumer<RuntimeException> broken;
    private final ArrayDeque<Waiting> line = new ArrayDeque<>();
    private boolean delivering;
    private boolean closed;

    /**
     * @param onDisk which entries may be told of
     * @param place where calls are made that had to wait
     * @param mayWait whether the calling thread may
     * @param broken told of a listener that threw; nothing more is delivered
     */
    Delivery(OnDisk onDisk, Place place, BooleanSupplier mayWait, Consumer<RuntimeException> broken) {
        this.onDisk = onDisk;
        this.place = place;
        this.mayWait = mayWait;
        this.broken = broken;
    }

    /**
     * Adds a call that tells of entries up to that of {@code term} at {@code index}. May make it, and others, before it
     * returns; waits, where it may, while a slow listener has a long line before it.
     */
    void add(long index, long term, Call call) {
        if (enqueue(new Waiting(index, term, call), mayWait.getAsBoolean())) {
            deliver();
        } else {
            call.dropped();
        }
    }

    /** The same for a call that tells of no entry. */
    void add(Call call) {
        add(0, 0, call);
    }

    /** As {@link #add}, but never waits and never makes a call on this thread. */
    void post(Call call) {
        if (enqueue(new Waiting(0, 0, call), false)) {
            place.execute(this::deliver);
        } else {
            call.dropped();
        }
    }

    /** As {@link #post}, ahead of all calls that wait. */
    void postFirst(Call call) {
        synchronized (this) {
            if (closed) {
                return;
            }
            line.addFirst(new Waiting(0, 0, call));
        }
        place.execute(this::deliver);
    }

    /** Adds a call and returns when it was made; false if it was dropped. */
    boolean addAndWait(Call call) throws InterruptedException {
        CountDownLatch over = new CountDownLatch(1);
        boolean[] made = new boolean[1];
        add(new Call() {
            @Override
            public void make() {
                try {
                    call.make();
                    made[0] = true;
                } finally {
                    over.countDown();
                }
            }

            @Override
            public void dropped() {
                call.dropped();
                over.countDown();
            }
        });
        over.await();
        return made[0];
    }

    /** The log has more on disk than before. */
    void logAdvanced() {
        boolean ready;
        synchronized (this) {
            ready = !delivering && headIsReady();
        }
        if (ready) {
            place.execute(this::deliver);
        }
    }

    /** Drops what waits and everything that will be added. A call being made ends by itself. */
    void close() {
        ArrayDeque<Waiting> dropped;
        synchronized (this) {
            closed = true;
            dropped = new ArrayDeque<>(line);
            line.clear();
            notifyAll();
        }
        dropped.forEach(waiting -> waiting.call().dropped());
    }

    /** As {@link #close}, with one last call after what is being made. */
    void closeAfter(Call last) {
        ArrayDeque<Waiting> dropped;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            dropped = new ArrayDeque<>(line);
            line.clear();
            line.add(new Waiting(0, 0, last));
            notifyAll();
        }
        dropped.forEach(waiting -> waiting.call().dropped());
        place.execute(this::deliver);
    }

    private synchronized boolean enqueue(Waiting call, boolean mayWait) {
        boolean interrupted = false;
        while (mayWait && !closed && delivering && line.size() >= MAX_WAITING) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (closed) {
            return false;
        }
        line.add(call);
        return true;
    }

    private void deliver() {
        synchronized (this) {
            if (delivering) {
                return;
            }
            delivering = true;
        }
        while (true) {
            Waiting next;
            synchronized (this) {
                notifyAll();
                if (!headIsReady()) {
                    delivering = false;
                    return;
                }
                if (!place.isHere()) {
                    delivering = false;
                    break;
                }
                next = line.remove();
            }
            try {
                next.call().make();
            } catch (RuntimeException e) {
                broken.accept(e);
            }
        }
        place.execute(this::deliver);
    }

    private boolean headIsReady() {
        Waiting head = line.peek();
        return head != null && (head.index() == 0 || onDisk.has(head.index(), head.term()));
    }
}
