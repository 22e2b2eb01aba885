package io.raftmq.embedded.internal;

import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The isolated broker, in JDK types only. */
public interface Broker {
    /**
     * Creates a node without starting it.
     *
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    Node node(Map<String, String> settings);

    /** Ends the idle threads of the pools that all nodes share. The pools remain usable. */
    void endIdleThreads() throws ReflectiveOperationException, InterruptedException;

    /** One run of a node. */
    interface Node {
        /** Returns when the node has joined its cluster. Call {@link #stop} whether or not this succeeds. */
        void start() throws BindException, InterruptedException;

        List<String> notReadyBecause();

        Optional<Throwable> failure();

        void stop(boolean transferLeadership);
    }
}
