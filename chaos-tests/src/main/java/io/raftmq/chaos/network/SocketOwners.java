package io.raftmq.chaos.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Knows the processes of the nodes, and reads in {@code /proc} which of them has a connection's other end.
 * That is slow, so the connections that arrive meanwhile share the next reading. Thread-safe.
 */
public final class SocketOwners implements Source {
    private static final Path TABLE = Path.of("/proc/net/tcp");
    private static final Path IPV6_TABLE = Path.of("/proc/net/tcp6");
    /** How that table begins an IPv4 address on a dual-stack socket. */
    private static final String MAPPED = "0000000000000000FFFF0000";

    private static final int INODE = 9;

    private final Supplier<Map<Integer, Long>> pids;

    private volatile Reading latest = new Reading();

    /** @param pids the nodes' process ids at this moment */
    public SocketOwners(Supplier<Map<Integer, Long>> pids) {
        this.pids = pids;
    }

    /** Whether this system can be asked. */
    public static boolean known() {
        return Files.isReadable(TABLE);
    }

    @Override
    public int of(InetSocketAddress from, InetSocketAddress to) {
        Reading tooOld = latest; // it may have begun before this connection existed
        synchronized (this) {
            if (latest.equals(tooOld)) {
                latest = new Reading();
            }
            Reading reading = latest;
            return reading.inode(IPV6_TABLE, MAPPED + hex(from), MAPPED + hex(to))
                    .or(() -> reading.inode(TABLE, hex(from), hex(to)))
                    .flatMap(inode -> reading.owner(inode, pids.get()))
                    .orElse(Links.CLIENTS);
        }
    }

    /** The files of {@code /proc}, each read when it is first needed. */
    private static final class Reading {
        private final Map<Path, List<String>> tables = new HashMap<>();
        private final Map<Long, Set<Path>> filesByPid = new HashMap<>();

        Optional<String> inode(Path table, String local, String remote) {
            String ends = local + " " + remote;
            return tables.computeIfAbsent(table, SocketOwners::lines).stream()
                    .filter(line -> line.contains(ends))
                    .map(line -> line.strip().split("\\s+", -1)[INODE])
                    .findFirst();
        }

        Optional<Integer> owner(String inode, Map<Integer, Long> pids) {
            Path socket = Path.of("socket:[" + inode + "]");
            return pids.entrySet().stream()
                    .filter(node -> filesByPid
                            .computeIfAbsent(node.getValue(), SocketOwners::openFiles)
                            .contains(socket))
                    .map(Map.Entry::getKey)
                    .findFirst();
        }
    }

    private static List<String> lines(Path table) {
        try {
            return Files.isReadable(table) ? Files.readAllLines(table) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + table, e);
        }
    }

    private static Set<Path> openFiles(long pid) {
        Set<Path> files = new HashSet<>();
        try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc", String.valueOf(pid), "fd"))) {
            for (Path descriptor : open) {
                target(descriptor).ifPresent(files::add);
            }
            return files;
        } catch (IOException | DirectoryIteratorException gone) {
            return Set.of();
        }
    }

    private static Optional<Path> target(Path descriptor) throws IOException {
        try {
            return Optional.of(Files.readSymbolicLink(descriptor));
        } catch (NoSuchFileException closed) {
            return Optional.empty();
        }
    }

    /** The kernel's way to write it: the address as a number of this machine's byte order, the port as one of the net's. */
    private static String hex(InetSocketAddress address) {
        byte[] ip = address.getAddress().getAddress();
        return String.format(Locale.ROOT, "%02X%02X%02X%02X:%04X", ip[3], ip[2], ip[1], ip[0], address.getPort());
    }
}
