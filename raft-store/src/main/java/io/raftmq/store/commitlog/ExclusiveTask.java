package io.raftmq.store.commitlog;

import java.io.IOException;

/** Rare work that needs the log's files to itself: the writer runs it between two batches. */
final class ExclusiveTask extends Request {
    final String what;
    private final Work work;

    /** An {@link IOException} is a failed write, after which the log takes nothing more. */
    interface Work {
        void run() throws IOException;
    }

    ExclusiveTask(String what, Work work) {
        this.what = what;
        this.work = work;
    }

    void run() throws IOException {
        try {
            work.run();
        } catch (LogFullException full) {
            fail(full);
        }
    }
}
