package io.raftmq.store;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A part of a scrub pass that checks data outside this store. It runs on the scrub's thread, and may block. */
@FunctionalInterface
public interface ScrubStep {
    /** @param pace takes the bytes just read and waits for the rate limit; throws CancellationException if the pass was cancelled */
    void run(LongConsumer pace, Consumer<ScrubFinding> found);

    /** @param acceptLoss whether the operator lets the step give up what cannot be repaired */
    default void run(boolean acceptLoss, LongConsumer pace, Consumer<ScrubFinding> found) {
        run(pace, found);
    }
}
