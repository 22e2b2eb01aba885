package io.raftmq.store.raft.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Five nodes and the faults that hit all their groups. No history takes a step while a fault is being applied. */
final class Cluster implements AutoCloseable {
    private static final Path TMPFS = Path.of("/dev/shm");
    private static final long TMPFS_BYTES_NEEDED = 4L << 30;

    final Coverage coverage;
    final Network network;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "sim");
        thread.setDaemon(true);
        return thread;
    });
    private final Path root = temporaryDirectory();
    private final List<Node> nodes = new ArrayList<>();
    private final List<History> histories = new ArrayList<>();
    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private final Map<Logger, @Nullable Level> levels = new HashMap<>();

    Cluster(Coverage coverage) {
        this.coverage = coverage;
        for (String name : List.of("io.raftmq.store", "com.alipay.sofa.jraft")) {
            Logger logger = (Logger) LoggerFactory.getLogger(name);
            levels.put(logger, logger.getLevel());
            logger.setLevel(Level.toLevel(System.getProperty("raft.sim.log"), Level.OFF));
        }
        network = new Network(threads);
        for (char name : Topology.NODES) {
            nodes.add(new Node(
                    root.resolve(String.valueOf(name)),
                    network.address(name),
                    (what, cause) -> fatal.add(name + ": " + what + ": " + cause)));
        }
        open(Topology.NODES);
    }

    private static Path temporaryDirectory() {
        try {
            return Files.isWritable(TMPFS) && Files.getFileStore(TMPFS).getUsableSpace() > TMPFS_BYTES_NEEDED
                    ? Files.createTempDirectory(TMPFS, "raft-sim")
                    : Files.createTempDirectory("raft-sim");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A new group; {@code boundMillis} is how long it may take to commit or to catch up. */
    History newHistory(long boundMillis) {
        History history = new History(this, histories.size() + 1, boundMillis);
        histories.add(history);
        return history;
    }

    Node node(char name) {
        return nodes.get(Topology.NODES.indexOf(name));
    }

    Topology topology() {
        return network.topology();
    }

    /** The nodes go silent at once, and lose the state that they had not flushed. */
    void kill(Set<Character> names) {
        Set<Character> victims = running(names);
        if (!victims.isEmpty()) {
            announce("kill " + victims, Event.KILL);
            markDown(victims);
            inParallel(victims, name -> node(name).kill());
        }
    }

    /** A clean shutdown, in which leaders hand over, and a start. */
    void restart(char name) {
        if (topology().isUp(name)) {
            announce("shut down " + name, Event.RESTART);
            histories.forEach(history -> history.nodeStops(name));
            node(name).stop();
            markDown(Set.of(name));
        }
        start(Set.of(name));
    }

    /** The nodes' replicas start with {@link History#resume}. */
    void start(Set<Character> names) {
        Set<Character> down = new TreeSet<>(names);
        down.retainAll(topology().down());
        if (!down.isEmpty()) {
            note("start " + down);
            open(down);
        }
    }

    void partition(Set<Character> side, boolean silent) {
        announce("cut off " + new TreeSet<>(side) + (silent ? " silently" : ""), Event.PARTITION);
        network.become(new Topology(topology().down(), Set.copyOf(side), silent));
    }

    void reconnect() {
        if (!topology().cutOff().isEmpty()) {
            note("heal the partition");
            network.become(Topology.HEALTHY.withDown(topology().down()));
        }
    }

    void heal() {
        reconnect();
        start(topology().down());
    }

    <T> void inParallel(Collection<T> items, Consumer<T> action) {
        CompletableFuture.allOf(items.stream()
                        .map(item -> CompletableFuture.runAsync(() -> action.accept(item), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private void open(Collection<Character> names) {
        inParallel(names, name -> network.forward(name, node(name).open()));
        Set<Character> down = new TreeSet<>(topology().down());
        down.removeAll(names);
        network.become(topology().withDown(down));
    }

    private void markDown(Set<Character> names) {
        Set<Character> down = new TreeSet<>(topology().down());
        down.addAll(names);
        network.become(topology().withDown(down));
        names.forEach(name -> histories.forEach(history -> history.nodeStops(name)));
    }

    private Set<Character> running(Collection<Character> names) {
        Set<Character> running = new TreeSet<>(names);
        running.removeAll(topology().down());
        return running;
    }

    private void announce(String fault, Event event) {
        coverage.count(event);
        note(fault);
    }

    private void note(String fault) {
        histories.forEach(history -> history.note("NODES: " + fault));
    }

    @Override
    public void close() {
        Set<Character> running = running(Topology.NODES);
        network.close();
        inParallel(running, name -> node(name).stop());
        threads.shutdown();
        levels.forEach(Logger::setLevel);
        try {
            Node.delete(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!fatal.isEmpty()) {
            throw new AssertionError("a store reported a fatal fault: " + fatal);
        }
    }
}
