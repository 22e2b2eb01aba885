package io.raftmq.store.commitlog.write;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Something the log is to do, and its caller waits for. */
public abstract class Request {
    private volatile boolean over;
    private volatile boolean called;
    private volatile @Nullable RuntimeException failure;
    private volatile @Nullable Thread caller;

    public final void complete() {
        over = true;
        LockSupport.unpark(caller);
    }

    final void fail(RuntimeException why) {
        failure = why;
        complete();
    }

    public final boolean failed() {
        return failure != null;
    }

    final boolean isOver() {
        return over;
    }

    /** Has its caller look whether it can carry it out itself. */
    final void call() {
        called = true;
        LockSupport.unpark(caller);
    }

    /** Returns when it is over, or its caller was called. An interrupt is kept for later. */
    final void pause() {
        caller = Thread.currentThread();
        boolean interrupted = false;
        while (!over && !called) {
            LockSupport.park(this);
            interrupted |= Thread.interrupted();
        }
        called = false;
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns when it was carried out, or throws what it failed with. */
    public final void await() {
        while (!over) {
            pause();
        }
        RuntimeException why = failure;
        if (why != null) {
            why.addSuppressed(new IllegalStateException("requested here"));
            throw why;
        }
    }
}
