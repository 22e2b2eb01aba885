package io.raftmq.store.raft.sim;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.FreePorts;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.SimulatedDisk;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.transport.TransportOptions;
import io.raftmq.store.transport.net.ConnectionSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One machine, whose stores have the smallest caches and segments that they accept. The log and the votes are on a {@link
 * SimulatedDisk}. RocksDB has real files, which hold its last flush.
 */
final class Node {
    static final int LOG_CACHE_MIB = 1;
    static final int SEGMENT_MIB = 16;
    private static final int[] BLOCKS = {1, 512, 4096};

    final char name;
    private final Path root;
    private final PeerAddress self;
    private final Duration flushInterval;
    private final FaultHandler faults;
    private final Consumer<Moment> moments;
    private final Queue<Flip> flips = new ConcurrentLinkedQueue<>();
    private volatile SimulatedDisk disk;
    private volatile Path directory;
    private volatile @Nullable Boot boot;
    private int crashes;

    /** A bit to flip in the payload that begins with {@code start} at {@code position} of some segment. */
    private record Flip(long position, ByteBuffer start, Runnable done) {}

    Node(
            char name,
            Path root,
            PeerAddress self,
            Random random,
            Duration flushInterval,
            FaultHandler faults,
            Consumer<Moment> moments) {
        this.name = name;
        this.root = root;
        this.self = self;
        this.flushInterval = flushInterval;
        this.faults = faults;
        this.moments = moments;
        this.disk = new SimulatedDisk(random).withBlock(BLOCKS[random.nextInt(BLOCKS.length)]);
        this.directory = root.resolve(name + ".0");
    }

    /** The next run, which is yet to be opened. The one before must be closed. */
    Boot powerOn() {
        Boot[] next = new Boot[1];
        NodeDisk attached = new NodeDisk(disk, moment -> {
            if (!next[0].crashed) {
                moments.accept(moment);
            }
        });
        next[0] = new Boot(name, attached, options(FreePorts.next()), faults);
        boot = next[0];
        return next[0];
    }

    private RaftStoreOptions options(int port) {
        RaftStoreOptions defaults = RaftStoreOptions.of(directory, "sim", self);
        ConnectionSettings usual = defaults.transport().connections();
        TransportOptions transport = defaults.transport()
                .withBindTo(new InetSocketAddress(self.host(), port))
                .withConnections(new ConnectionSettings(
                        usual.cluster(),
                        usual.self(),
                        usual.maxBody(),
                        usual.maxUnansweredBytes(),
                        Duration.ofSeconds(5),
                        usual.firstBackoff(),
                        Duration.ofMillis(300),
                        usual.pingInterval(),
                        usual.deadAfter(),
                        usual.tls()));
        return defaults.withTransport(transport)
                .withState(new RaftStoreOptions.StateMemory(4 << 20, 4 << 20, flushInterval))
                .withGroups(new RaftStoreOptions.GroupLimits(32 << 20, LOG_CACHE_MIB << 20))
                .withCommitLog(CommitLogOptions.of(directory.resolve("log"))
                        .withSegments(SEGMENT_MIB << 20, 128 << 10)
                        .withLimits(Long.MAX_VALUE, 0, 2)
                        .withSpareBytes(0));
    }

    /** Null from the end of one run to the beginning of the next. */
    @Nullable
    Boot boot() {
        return boot;
    }

    Boot running() {
        return Objects.requireNonNull(boot, "the node is down");
    }

    /**
     * Sets aside what the next run will find. On virtual time no other thread runs meanwhile. The node must be cut off already.
     *
     * @param powerCut whether writes that were not fsynced are lost or torn; a killed process keeps them
     */
    void crash(boolean powerCut) {
        Boot ending = running();
        ending.crashed = true;
        Path copy = root.resolve(name + "." + ++crashes);
        synchronized (ending.disk) {
            try {
                while (!copiedAtRest(directory, copy)) {
                    delete(copy);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            disk = powerCut ? disk.afterPowerCut() : disk.copy();
        }
        directory = copy;
    }

    /** Closes the store: a clean shutdown, unless it has crashed. */
    void close() {
        Boot ending = running();
        ending.close();
        if (ending.crashed) {
            delete(ending.options.directory());
        }
        flips.removeIf(this::flipIfSealed);
        boot = null;
    }

    /** Corrupts a payload when the node is next down and the payload's segment is sealed, and then runs {@code done}. */
    void corruptLater(long position, ByteBuffer start, Runnable done) {
        flips.add(new Flip(position, start, done));
    }

    private boolean flipIfSealed(Flip flip) {
        List<String> files = disk.list();
        for (String file : files) {
            int at = (int) flip.position();
            if (file.endsWith(".log")
                    && files.contains(file.replace(".log", ".index"))
                    && disk.size(file) >= at + flip.start().remaining()
                    && ByteBuffer.wrap(disk.bytes(file), at, flip.start().remaining())
                            .equals(flip.start())) {
                disk.bytes(file)[at] ^= 1;
                disk = disk.copy();
                flip.done().run();
                return true;
            }
        }
        return false;
    }

    /** False if a flush or a compaction changed the files meanwhile. */
    private static boolean copiedAtRest(Path source, Path target) throws IOException {
        Files.createDirectories(source);
        Files.createDirectories(target);
        try {
            Map<Path, Long> before = sizes(source);
            for (Path file : before.keySet()) {
                Path copy = target.resolve(source.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
            return before.equals(sizes(source));
        } catch (NoSuchFileException | UncheckedIOException compacted) {
            return false;
        }
    }

    private static Map<Path, Long> sizes(Path directory) throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("LOCK")) {
                    sizes.put(file, Files.size(file));
                }
            }
        }
        return sizes;
    }

    static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
