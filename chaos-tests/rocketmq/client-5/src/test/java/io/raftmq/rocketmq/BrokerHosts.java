package io.raftmq.rocketmq;

import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Nodes in this JVM, each on a host of its own. */
final class BrokerHosts implements BrokerNodes {
    private static final Duration START_LIMIT = Duration.ofMinutes(4);

    private final BrokerLayout layout;
    private final BrokerLog log;
    private final List<Host> hosts;
    /** The latest run of each node. */
    private final Map<Integer, BrokerRun> runs = new ConcurrentSkipListMap<>();
    /** The first that has not been reported. */
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    BrokerHosts(BrokerLayout layout) {
        this.layout = layout;
        this.log = new BrokerLog(layout.directory(), this::fail);
        this.hosts = layout.ids().stream().map(id -> new Host("n" + id)).toList();
    }

    @Override
    public void create() {
        layout.deleteAll();
        log.open();
        restart(all());
    }

    Host host(int id) {
        return hosts.get(id - 1);
    }

    void set(String... settings) {
        layout.set(settings);
    }

    boolean isRunning(int id) {
        return runs.containsKey(id) && runs.get(id).isRunning();
    }

    void launch(int... ids) {
        for (int id : ids) {
            if (!isRunning(id)) {
                kill(id); // waits until the last run has released its ports and files
                takeFailure(id).ifPresent(this::fail);
                runs.put(id, new BrokerRun(host(id), log.newThreadGroup(id), layout.configFile(id), layout.config(id)));
            }
        }
    }

    void awaitReady(int... ids) {
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        for (List<?> reasons = notReadyBecause(ids); !reasons.isEmpty(); reasons = notReadyBecause(ids)) {
            if (System.nanoTime() - deadline > 0) {
                throw error("not ready after " + START_LIMIT + ": " + reasons, null);
            }
            try {
                Thread.sleep(50);
            } catch (InterruptedException e) {
                throw error("interrupted while not ready: " + reasons, e);
            }
        }
    }

    private List<String> notReadyBecause(int... ids) {
        List<String> reasons = new ArrayList<>();
        for (int id : ids) {
            if (!isRunning(id)) {
                throw error("node " + id + " is not running", takeFailure(id).orElse(null));
            }
            runs.get(id).notReadyBecause().forEach(reason -> reasons.add("node " + id + ": " + reason));
        }
        return reasons;
    }

    @Override
    public void kill(int... ids) {
        end(ids, false);
    }

    @Override
    public void stop(int... ids) {
        end(ids, true);
    }

    private void end(int[] ids, boolean gracefully) {
        try {
            CompletableFuture.allOf(IntStream.of(ids)
                            .mapToObj(runs::get)
                            .filter(Objects::nonNull)
                            .map(run -> run.stop(gracefully))
                            .toArray(CompletableFuture<?>[]::new))
                    .get();
        } catch (InterruptedException | ExecutionException e) {
            throw error("a node did not stop", e);
        }
    }

    @Override
    public void restart(int... ids) {
        stop(ids);
        launch(ids);
        awaitReady(ids);
    }

    @Override
    public void wipe(int... ids) {
        stop(ids);
        IntStream.of(ids).forEach(layout::deleteData);
    }

    @Override
    public String raftmq(List<String> arguments) {
        return BrokerCommands.run(arguments);
    }

    Optional<Throwable> takeFailure(int id) {
        return Optional.ofNullable(runs.get(id)).flatMap(BrokerRun::takeFailure);
    }

    /** Throws if a node has had a fatal error or a failed assertion since the last call. */
    void assertNoFailure() {
        runs.values().forEach(run -> run.takeFailure().ifPresent(this::fail));
        Throwable first = failure.getAndSet(null);
        if (first != null) {
            throw error("a node has failed: " + first, first);
        }
    }

    @Override
    public void close() {
        if (Simulation.isActive()) {
            hosts.forEach(Host::heal);
        }
        kill(all());
        log.close();
        runs.values().forEach(run -> run.takeFailure().ifPresent(this::fail));
        runs.clear(); // the thread groups outlive the cluster, and must not retain its nodes
    }

    private void fail(Throwable thrown) {
        failure.compareAndSet(null, thrown);
    }

    private int[] all() {
        return IntStream.rangeClosed(1, hosts.size()).toArray();
    }

    private AssertionError error(String message, Throwable cause) {
        return new AssertionError(message + "; the log is in " + layout.directory(), cause);
    }
}
