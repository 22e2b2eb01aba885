package io.raftmq.store.commitlog.write;

import io.raftmq.store.commitlog.api.LogFullException;
import java.io.IOException;

/** Rare work that needs the log's files to itself: the writer runs it between two batches. */
public final class ExclusiveTask extends Request {
    final String what;
    private final Work work;

    /** An {@link IOException} is a failed write, after which the log takes nothing more. */
    public interface Work {
        void run() throws IOException;
    }

    public ExclusiveTask(String what, Work work) {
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
