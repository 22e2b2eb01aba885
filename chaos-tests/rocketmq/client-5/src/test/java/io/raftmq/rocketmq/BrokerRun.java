package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.BrokerLoader.call;
import static io.raftmq.rocketmq.BrokerLoader.create;
import static io.raftmq.rocketmq.BrokerLoader.type;

import io.raftmq.simulation.Host;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One run of a node in this JVM, from its start to its stop. All its threads belong to its host. */
final class BrokerRun {
    private final Host host;
    private final ThreadGroup threads;
    /** An InProcessNode. */
    private final Object node;

    private final Thread starter;
    private volatile boolean started;
    private volatile Throwable startFailure;
    private volatile CompletableFuture<Void> stopped;
    private boolean failureTaken;

    /** Writes the configuration file and begins the start. */
    BrokerRun(Host host, ThreadGroup threads, Path file, List<String> config) {
        this.host = host;
        this.threads = threads;
        node = BrokerLoader.inside(() -> {
            Files.createDirectories(file.getParent());
            Files.write(file, config);
            Object loaded = call(type("io.raftmq.broker.config.LoadedConfig"), "load", file, Map.of());
            return create("io.raftmq.broker.InProcessNode", call(loaded, "config"));
        });
        starter = spawn("start", this::start);
    }

    private void start() {
        try {
            call(node, "start");
            started = true;
        } catch (AssertionError e) {
            if (stopped == null) {
                startFailure = e.getCause();
                call(node, "abort");
            }
        }
    }

    boolean isRunning() {
        return stopped == null && failure().isEmpty();
    }

    /** Empty if the node is ready. */
    List<?> notReadyBecause() {
        return started ? (List<?>) call(node, "notReadyBecause") : List.of("it is starting");
    }

    synchronized CompletableFuture<Void> stop(boolean gracefully) {
        if (stopped == null) {
            stopped = new CompletableFuture<>();
            if (!started && startFailure == null) {
                starter.interrupt(); // it may be waiting for other nodes
            }
            stopped.completeAsync(() -> (Void) call(node, gracefully ? "close" : "abort"), task -> spawn("stop", task));
        }
        return stopped;
    }

    /** Returns a failure only once. */
    synchronized Optional<Throwable> takeFailure() {
        Optional<Throwable> failure = failureTaken ? Optional.empty() : failure();
        failureTaken |= failure.isPresent();
        return failure;
    }

    private Optional<Throwable> failure() {
        return ((Optional<?>) call(node, "failure"))
                .map(Throwable.class::cast)
                .or(() -> Optional.ofNullable(startFailure));
    }

    private Thread spawn(String name, Runnable task) {
        return BrokerLoader.inside(() -> host.call(() -> {
            Thread thread = new Thread(threads, task, name);
            thread.setDaemon(true);
            thread.start();
            return thread;
        }));
    }
}
