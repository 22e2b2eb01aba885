package io.raftmq.embedded;

import io.raftmq.embedded.internal.Broker;
import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** One node of a cluster, across its restarts. The cluster's lock guards it. */
final class EmbeddedNode {
    private final int id;
    private final BrokerRuntime runtime;
    private final Ports ports;
    private final Map<String, String> settings;
    private @Nullable Run run;

    private record Run(Broker.Node node, BrokerRuntime.Task<?> start) {}

    EmbeddedNode(int id, BrokerRuntime runtime, Ports ports, Map<String, String> settings) {
        this.id = id;
        this.runtime = runtime;
        this.ports = ports;
        this.settings = settings;
    }

    /** Starts in the background, because the nodes of a new cluster wait for each other. */
    void beginStart() throws BindException {
        Broker.Node node =
                outcome(runtime.run("configure-" + id, () -> runtime.broker().node(settings))
                        .result());
        ports.beforeStart();
        run = new Run(node, runtime.run("start-" + id, () -> {
            node.start();
            return true;
        }));
    }

    /**
     * Returns what the node is waiting for, or nothing if it is ready or stopped. Throws if its start has failed.
     *
     * @param hasQuorum false to wait only for the start: without a quorum no node becomes ready
     */
    List<String> pending(boolean hasQuorum) throws BindException {
        Run current = run;
        if (current == null) {
            return List.of();
        }
        if (!current.start().result().isDone()) {
            return List.of("starting");
        }
        outcome(current.start().result());
        return hasQuorum && isRunning() ? current.node().notReadyBecause() : List.of();
    }

    boolean isRunning() {
        return run != null && failure().isEmpty();
    }

    Optional<Throwable> failure() {
        return run == null ? Optional.empty() : run.node().failure();
    }

    /** Stops in the background. Does nothing if the node is stopped. */
    CompletableFuture<?> beginStop(boolean transferLeadership) {
        Run current = run;
        if (current == null) {
            return CompletableFuture.completedFuture(true);
        }
        run = null;
        current.start().thread().interrupt();
        return runtime.run("stop-" + id, () -> {
                    current.start().thread().join();
                    current.node().stop(transferLeadership);
                    ports.afterStop();
                    return true;
                })
                .result();
    }

    private <T> T outcome(CompletableFuture<T> result) throws BindException {
        try {
            return result.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof BindException inUse) {
                throw inUse;
            }
            if (cause instanceof IllegalArgumentException invalid) {
                throw new IllegalArgumentException(invalid.getMessage(), invalid);
            }
            throw new IllegalStateException("RaftMQ node " + id + " cannot start: " + cause, cause);
        }
    }
}
