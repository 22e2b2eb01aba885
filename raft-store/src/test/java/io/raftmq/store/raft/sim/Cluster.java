package io.raftmq.store.raft.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftmq.simulation.Simulation;
import io.raftmq.simulation.hooks.StateFlushes;
import io.raftmq.store.raft.sim.Coverage.Event;
import io.raftmq.store.raft.sim.Topology.Way;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.slf4j.LoggerFactory;

/** Five nodes, their groups, and the faults that hit all groups of a node or a link. */
final class Cluster implements AutoCloseable {
    private static final Path TMPFS = Path.of("/dev/shm");
    private static final long TMPFS_BYTES_NEEDED = 1L << 30;

    final Coverage coverage;
    final Network network;
    final Trace trace = new Trace();
    final List<Group> groups = new CopyOnWriteArrayList<>();
    volatile Moment.Listener moments = Moment.Listener.NONE;

    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "sim");
        thread.setDaemon(true);
        return thread;
    });
    private final Path root = temporaryDirectory();
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private final Map<Logger, @Nullable Level> levels = new HashMap<>();

    /** All nodes are down. The seed decides what power cuts lose. */
    Cluster(Coverage coverage, long seed, Duration flushInterval) {
        this.coverage = coverage;
        for (String name : List.of("io.raftmq.store", "com.alipay.sofa.jraft")) {
            Logger logger = (Logger) LoggerFactory.getLogger(name);
            levels.put(logger, logger.getLevel());
            logger.setLevel(Level.toLevel(System.getProperty("raft.sim.log"), Level.OFF));
        }
        network = new Network(threads, this::fail);
        for (char name : Topology.NODES) {
            nodes.add(new Node(
                    name,
                    root,
                    network.address(name),
                    new Random(31 * seed + name),
                    flushInterval,
                    (what, cause) -> fail(name + ": " + what, cause),
                    moment -> at(moment, name)));
        }
        StateFlushes.listen(database -> nodes.stream()
                .map(Node::boot)
                .filter(boot ->
                        boot != null && Path.of(((RocksDB) database).getName()).startsWith(boot.options.directory()))
                .forEach(boot -> boot.disk.stateFlushed()));
    }

    /** With all nodes up, and no periodic flush. */
    static Cluster started(Coverage coverage) {
        Cluster cluster = new Cluster(coverage, 1, Duration.ofMinutes(5));
        cluster.start(Set.copyOf(Topology.NODES));
        return cluster;
    }

    private static Path temporaryDirectory() {
        try {
            return Files.isWritable(TMPFS) && TMPFS.toFile().getFreeSpace() > TMPFS_BYTES_NEEDED
                    ? Files.createTempDirectory(TMPFS, "raft-sim")
                    : Files.createTempDirectory("raft-sim");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Group newGroup() {
        Group group = new Group(this, groups.size() + 1);
        groups.add(group);
        network.carry(group);
        return group;
    }

    Node node(char name) {
        return nodes.get(Topology.NODES.indexOf(name));
    }

    Topology topology() {
        return network.topology();
    }

    /** The runs whose stores are open and have not crashed. */
    List<Boot> running() {
        return powered().stream().filter(boot -> topology().isUp(boot.name)).toList();
    }

    /** Includes the nodes that are still starting. */
    List<Boot> powered() {
        return nodes.stream()
                .map(Node::boot)
                .filter(Objects::nonNull)
                .filter(boot -> !boot.crashed)
                .toList();
    }

    boolean hasPower(char name) {
        Boot boot = node(name).boot();
        return boot != null && !boot.crashed;
    }

    void at(Moment moment, char node) {
        moments.at(moment, node);
    }

    /** Opens a run that {@link Node#powerOn} has returned, and connects it unless it has crashed meanwhile. */
    void open(Boot boot) {
        note("start " + boot.name);
        boot.open();
        network.forward(boot.name, boot.options.transport().bindTo().getPort());
        if (!boot.crashed) {
            network.setUp(boot.name, true);
        }
    }

    /** The node goes silent in this instant, wherever its threads are. Its store is still to be {@linkplain #close(char) closed}. */
    void crash(char name, boolean powerCut) {
        Boot boot = node(name).boot();
        if (boot == null || boot.crashed) {
            return;
        }
        Moment.Listener listener = moments;
        moments = Moment.Listener.NONE;
        groups.forEach(group -> group.check(name));
        moments = listener;
        announce((powerCut ? "power cut on " : "kill ") + name, powerCut ? Event.POWER_CUT : Event.KILL);
        network.setUp(name, false);
        node(name).crash(powerCut);
        boot.disk.extraFsyncNanos = 0;
        if (Simulation.isActive()) {
            boot.host.heal();
        }
    }

    /** Without a crash before it, this is a clean shutdown in which leaders hand over. */
    void close(char name) {
        if (hasPower(name)) {
            announce("shut down " + name, Event.RESTART);
        }
        node(name).running().replicas.clear();
        node(name).close();
        network.setUp(name, false);
    }

    /** Cuts the nodes' power, and returns when they can be started again. */
    void kill(Set<Character> names) {
        Set<Character> victims = new TreeSet<>(names);
        victims.removeAll(topology().down());
        victims.forEach(name -> crash(name, true));
        inParallel(victims, this::close);
    }

    void restart(char name) {
        close(name);
        start(Set.of(name));
    }

    /** Starts the stores of those that are down, but no replicas. */
    void start(Set<Character> names) {
        Set<Character> down = new TreeSet<>(names);
        down.retainAll(topology().down());
        inParallel(down, name -> open(node(name).powerOn()));
    }

    void partition(Set<Character> side, boolean silent) {
        announce("cut off " + new TreeSet<>(side) + (silent ? " silently" : ""), Event.LINK_FAULT);
        network.setLinks(Topology.ways((from, to) -> side.contains(from) != side.contains(to)), Set.of(), silent);
    }

    void cutLinks(Set<Way> blocked, Set<Way> muted, boolean silent) {
        announce("block " + blocked + (silent ? " silently" : "") + ", mute " + muted, Event.LINK_FAULT);
        network.setLinks(blocked, muted, silent);
    }

    void reconnect() {
        if (topology().hasLinkFault()) {
            note("heal the links");
        }
        network.setLinks(Set.of(), Set.of(), false);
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

    void announce(String fault, Event event) {
        coverage.count(event);
        note(fault);
    }

    void note(String fault) {
        trace.note(null, fault);
    }

    /** Something has failed that no group is to blame for. */
    void fail(String what, @Nullable Throwable cause) {
        fatal.add(what + ": " + cause);
        if (cause != null && fatal.size() == 1) {
            cause.printStackTrace(System.out);
        }
    }

    void throwIfViolated() {
        groups.forEach(group -> group.ledger.throwIfViolated());
        if (!fatal.isEmpty()) {
            throw Invariant.HEALTHY_STAYS.violated("a node has failed: " + fatal);
        }
    }

    /** Leaves the stores as they are, because one does not close. */
    void abandon() {
        nodes.clear();
    }

    @Override
    public void close() {
        groups.forEach(Group::stopWatching);
        StateFlushes.listen(null);
        network.close();
        inParallel(nodes.stream().filter(node -> node.boot() != null).toList(), Node::close);
        threads.shutdown();
        levels.forEach(Logger::setLevel);
        Node.delete(root);
        if (!fatal.isEmpty()) {
            throw Invariant.HEALTHY_STAYS.violated("a node has failed: " + fatal);
        }
    }
}
