package io.raftmq.broker.cluster;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.NodeEndpoint;
import io.raftmq.meta.model.MetadataImage;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses that requests between nodes are taken from: those of the initial list, of {@code cluster.join-from}, and of
 * the nodes that the metadata knows. A node may come back under another address, or have a name only later: when a stranger
 * calls, names are looked up anew, on a thread of their own. Thread-safe.
 */
public final class NodeAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);
    private static final String ANY = "*";
    /** Strangers may call often; name servers are asked no more often for their sake. */
    private static final long LOOKUPS_APART_MS = 1_000;

    private final Set<String> configured = new HashSet<>();
    private final Names names;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("node-names", true));
    private final AtomicBoolean lookupAhead = new AtomicBoolean();
    private Set<String> joining;
    private Set<String> members = Set.of();
    private volatile boolean any;
    private volatile Set<String> hosts;
    private volatile Set<InetAddress> addresses = Set.of();
    /** By host; touched by the lookup thread alone once the constructor is done. */
    private final Map<String, Set<InetAddress>> found = new HashMap<>();

    /** How names are looked up. */
    interface Names {
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    /** Looks up the configured names before it returns. */
    public NodeAddresses(BrokerConfig config) {
        this(config, InetAddress::getAllByName);
    }

    NodeAddresses(BrokerConfig config, Names names) {
        this.names = names;
        any = config.joinFrom().contains(ANY);
        joining = config.joinFrom();
        configured.add(config.advertisedHost());
        config.initialNodes().stream().map(NodeEndpoint::host).forEach(configured::add);
        hosts = wantedHosts();
        lookUp();
    }

    /** Takes in the nodes of a newer image. */
    public synchronized void update(MetadataImage image) {
        members = image.nodes().values().stream()
                .filter(node -> node.registered())
                .flatMap(node -> Stream.of(node.client().host(), node.raft().host()))
                .collect(Collectors.toSet());
        refresh();
    }

    /** Replaces the hosts of {@code cluster.join-from}. */
    public synchronized void joinFrom(Set<String> allowed) {
        joining = allowed;
        any = allowed.contains(ANY);
        refresh();
    }

    private Set<String> wantedHosts() {
        return Stream.of(configured, joining, members)
                .flatMap(Set::stream)
                .filter(host -> !host.equals(ANY))
                .collect(Collectors.toUnmodifiableSet());
    }

    private void refresh() {
        Set<String> wanted = wantedHosts();
        if (!wanted.equals(hosts)) {
            hosts = wanted;
            lookUpIn(0);
        }
    }

    /** Whether a node may call from there, as far as is known now. If not, it is worth asking again after a second or two. */
    public boolean contains(InetAddress address) {
        if (any || addresses.contains(address)) {
            return true;
        }
        if (lookupAhead.compareAndSet(false, true)) {
            lookUpIn(LOOKUPS_APART_MS);
        }
        return false;
    }

    private void lookUpIn(long ms) {
        try {
            var unused = thread.schedule(this::lookUp, ms, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the node is stopping");
        }
    }

    private void lookUp() {
        lookupAhead.set(false);
        Set<String> wanted = hosts;
        found.keySet().retainAll(wanted);
        for (String name : wanted) {
            try {
                found.put(name, Set.copyOf(List.of(names.lookUp(name))));
            } catch (UnknownHostException e) {
                // What it stood for stays: a name server that is away must not shut nodes out.
                if (found.putIfAbsent(name, Set.of()) == null) {
                    LOG.warn("node address {} cannot be resolved; requests from there are refused until it can", name);
                }
            }
        }
        addresses = found.values().stream().flatMap(Collection::stream).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
