package io.raftmq.store.raft.sim;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.EventLoops;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.FreePorts;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.transport.TransportOptions;
import io.raftmq.store.transport.net.ConnectionSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One real store with the smallest caches and segments that it accepts. */
final class Node {
    static final int LOG_CACHE_MIB = 1;
    static final int SEGMENT_MIB = 16;

    private final Path directory;
    private final PeerAddress self;
    private final FaultHandler faults;
    private final Queue<Flip> flips = new ConcurrentLinkedQueue<>();
    private volatile @Nullable RaftStore store;
    private volatile @Nullable EventLoops loops;

    /** A bit to flip in the payload that begins with {@code start} at {@code position} of some segment. */
    private record Flip(long position, ByteBuffer start, Runnable done) {}

    Node(Path directory, PeerAddress self, FaultHandler faults) {
        this.directory = directory;
        this.self = self;
        this.faults = faults;
    }

    /** Answers the port on which the store listens. */
    int open() {
        int port = FreePorts.next();
        EventLoops opened = new EventLoops("sim-" + directory.getFileName(), 1);
        loops = opened;
        store = RaftStore.open(options(port), opened, faults);
        return port;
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
                        Duration.ofMillis(100),
                        usual.pingInterval(),
                        usual.deadAfter(),
                        usual.tls()));
        return defaults.withTransport(transport)
                .withState(new RaftStoreOptions.StateMemory(4 << 20, 4 << 20, Duration.ofMinutes(5)))
                .withGroups(new RaftStoreOptions.GroupLimits(32 << 20, LOG_CACHE_MIB << 20))
                .withCommitLog(CommitLogOptions.of(directory.resolve("log"))
                        .withSegments(SEGMENT_MIB << 20, 1 << 20)
                        .withLimits(Long.MAX_VALUE, 0, 2)
                        .withSpareBytes(0));
    }

    RaftStore store() {
        return Objects.requireNonNull(store, "the node is down");
    }

    EventExecutor loop() {
        return Objects.requireNonNull(loops, "the node is down").next();
    }

    /** A clean shutdown. */
    void stop() {
        store().close();
        store = null;
        Objects.requireNonNull(loops).close();
        flips.removeIf(this::flipIfSealed);
    }

    /** Leaves on disk what a killed process leaves: the state as of its last flush. The node must be cut off already. */
    void kill() {
        store().localGroups().forEach(id -> store().group(id).ifPresent(RaftGroup::stop));
        Path state = directory.resolve("state");
        Path flushed = directory.resolve("flushed");
        try {
            while (!copiedAtRest(state, flushed)) {
                delete(flushed);
            }
            stop();
            delete(state);
            Files.move(flushed, state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Corrupts a payload when the node is next down and the payload's segment is sealed, and then runs {@code done}. */
    void corruptLater(long position, ByteBuffer start, Runnable done) {
        flips.add(new Flip(position, start, done));
    }

    private boolean flipIfSealed(Flip flip) {
        try {
            for (Path file : list(directory.resolve("log"))) {
                String name = file.getFileName().toString();
                if (name.endsWith(".log")
                        && Files.exists(file.resolveSibling(name.replace(".log", ".index")))
                        && flipIn(file, flip)) {
                    flip.done().run();
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean flipIn(Path segment, Flip flip) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer found = ByteBuffer.allocate(flip.start().remaining());
            file.read(found, flip.position());
            if (!found.flip().equals(flip.start())) {
                return false;
            }
            file.write(found.put(0, (byte) (found.get(0) ^ 1)), flip.position());
            return true;
        }
    }

    /** False if a flush or a compaction changed the files meanwhile. */
    private static boolean copiedAtRest(Path source, Path target) throws IOException {
        Files.createDirectories(target);
        try {
            Map<Path, Long> before = sizes(source);
            for (Path file : before.keySet()) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
            return before.equals(sizes(source));
        } catch (NoSuchFileException compacted) {
            return false;
        }
    }

    private static Map<Path, Long> sizes(Path directory) throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        for (Path file : list(directory)) {
            if (!file.endsWith("LOCK")) {
                sizes.put(file, Files.size(file));
            }
        }
        return sizes;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
