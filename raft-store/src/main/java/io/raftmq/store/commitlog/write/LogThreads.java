package io.raftmq.store.commitlog.write;

import java.util.concurrent.Executor;

/** Who carries the log's work out: threads of its own, or in simulations the caller itself. */
public interface LogThreads extends Submitter, AutoCloseable {
    /** Preallocation, sealing and deletion; tasks run one after the other. */
    Executor background();

    /** For tasks that append, and wait for it: as many at once as there are. */
    Executor appenders();

    /** The core is ready to be driven. */
    void start(LogCore core, LogCounters counters);

    /** Carries out what was handed over, and ends the threads. */
    @Override
    void close();

    /** Those of a running node. */
    static LogThreads real() {
        return new RealThreads();
    }
}
