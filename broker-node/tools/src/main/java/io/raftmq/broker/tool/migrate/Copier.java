package io.raftmq.broker.tool.migrate;

import java.util.concurrent.TimeUnit;

/** A part of a topic that the mirror copies in steps. One thread at a time runs steps; any may read the lag. */
interface Copier {
    int MAX_BATCH_MESSAGES = 2_048;
    long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Keeps an idle queue's checkpoint from expiring, and ahead of retention. */
    long REFRESH_NANOS = TimeUnit.MINUTES.toNanos(10);

    long IDLE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** @param caughtUp whether the step reached the source's end */
    record Step(int messages, int bytes, boolean caughtUp) {}

    /** @throws MigrationException if it cannot continue; after any other exception the step can be repeated */
    Step step();

    long lag();
}
