package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.Message;
import io.netty.util.NetUtil;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.FreePorts;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.sim.Topology.Way;
import io.raftmq.store.transport.frame.Hello;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/** A proxy on loopback in front of each node. Its {@link Link}s enforce the {@link Topology}, and show each frame to its group. */
final class Network implements AutoCloseable {
    private static final InetAddress HOST = NetUtil.LOCALHOST4;

    final FaultHandler faults;
    /** How long the frames that a node sends are delayed. */
    final Map<Character, Long> delayNanos = new ConcurrentHashMap<>();

    private final Executor threads;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final List<PeerAddress> addresses = new ArrayList<>();
    private final List<PeerId> peers = new ArrayList<>();
    private final Map<Character, Integer> storePorts = new ConcurrentHashMap<>();
    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final List<Link> links = new CopyOnWriteArrayList<>();
    private volatile Topology topology = Topology.HEALTHY.withDown(Set.copyOf(Topology.NODES));

    Network(Executor threads, FaultHandler faults) {
        this.threads = threads;
        this.faults = faults;
        for (char node : Topology.NODES) {
            try {
                ServerSocket listener = new ServerSocket(FreePorts.next(), 64, HOST);
                listeners.add(listener);
                addresses.add(new PeerAddress(HOST.getHostAddress(), listener.getLocalPort(), 0));
                peers.add(GroupMonitor.peer(address(node)));
                threads.execute(() -> accept(listener, node));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** The address by which the other nodes know {@code node}. */
    PeerAddress address(char node) {
        return addresses.get(node - 'A');
    }

    PeerId peer(char node) {
        return peers.get(node - 'A');
    }

    char node(PeerAddress address) {
        return Topology.NODES.get(addresses.indexOf(address));
    }

    char node(PeerId peer) {
        return Topology.NODES.get(peers.indexOf(peer));
    }

    Set<PeerAddress> addresses(Set<Character> nodes) {
        return Set.copyOf(nodes.stream().map(this::address).toList());
    }

    Set<Character> nodes(Set<PeerAddress> some) {
        return new TreeSet<>(some.stream().map(this::node).toList());
    }

    /** The text with the nodes' letters in place of their addresses. */
    String named(String text) {
        String named = text;
        for (char node : Topology.NODES) {
            named = named.replace(address(node).toString(), String.valueOf(node))
                    .replace(peer(node).toString(), String.valueOf(node));
        }
        return named;
    }

    void forward(char node, int storePort) {
        storePorts.put(node, storePort);
    }

    void carry(Group group) {
        groups.put(group.id.toString(), group);
    }

    Group group(String id) {
        return Objects.requireNonNull(groups.get(id), id);
    }

    Topology topology() {
        return topology;
    }

    /** Takes effect at once, and does not wait for anything: it may be called in the middle of a write. */
    synchronized void setUp(char node, boolean up) {
        Set<Character> down = new TreeSet<>(topology.down());
        if (up ? down.remove(node) : down.add(node)) {
            become(topology.withDown(down));
        }
    }

    synchronized void setLinks(Set<Way> blocked, Set<Way> muted, boolean silent) {
        become(topology.withLinks(blocked, muted, silent));
    }

    private void become(Topology next) {
        topology = next;
        links.forEach(Link::noteEnds);
        later(() -> links.forEach(Link::topologyChanged));
    }

    /** Closes the node's connections, and loses what is on its way. */
    void resetLinks(char node) {
        List<Link> reset = links(link -> link.from == node || link.to == node);
        reset.forEach(Link::cut);
        later(() -> reset.forEach(Link::close));
    }

    /** Delivers a request that its sender does not wait for, if its receiver can be reached at all. */
    boolean replay(Group group, char from, char to, Message request) {
        List<Link> usable = links(link -> link.to == to && link.isUsable());
        usable.stream().findFirst().ifPresent(link -> link.replay(group, from, request));
        return !usable.isEmpty();
    }

    private List<Link> links(Predicate<Link> test) {
        return links.stream().filter(test).toList();
    }

    void forget(Link link) {
        links.remove(link);
    }

    void later(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException closed) {
            // The simulation is over.
        }
    }

    @Override
    public void close() {
        topology = Topology.HEALTHY.withDown(Set.copyOf(Topology.NODES));
        links.forEach(Link::close);
        listeners.forEach(FrameSocket::closeQuietly);
    }

    private void accept(ServerSocket listener, char to) {
        try {
            while (true) {
                Socket caller = listener.accept();
                later(() -> serve(caller, to));
            }
        } catch (IOException closed) {
            // The simulation is over.
        }
    }

    private void serve(Socket socket, char to) {
        try {
            FrameSocket caller = new FrameSocket(socket);
            byte[] hello = caller.read();
            char from = node(PeerAddress.parse(
                    Hello.decode(FrameSocket.frame(hello).body()).from() + ":0"));
            if (!topology.connects(from, to)) {
                socket.close();
                return;
            }
            Link link = new Link(
                    this,
                    from,
                    to,
                    caller,
                    new FrameSocket(new Socket(HOST, Objects.requireNonNull(storePorts.get(to)))));
            links.add(link);
            link.noteEnds();
            link.topologyChanged();
            link.run(hello);
        } catch (IOException broken) {
            FrameSocket.closeQuietly(socket); // the caller dials again
        }
    }
}
