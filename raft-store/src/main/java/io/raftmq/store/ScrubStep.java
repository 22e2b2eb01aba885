package io.raftmq.store;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A part of a scrub pass that checks data outside this store. It runs on the scrub's thread, and may block. */
@FunctionalInterface
public interface ScrubStep {
    /**
     * @param acceptLoss whether the operator lets it give up what cannot be repaired
     * @param pace takes the bytes just read and waits for the rate limit; throws CancellationException if the pass was cancelled
     */
    void run(boolean acceptLoss, LongConsumer pace, Consumer<ScrubFinding> found);
}
