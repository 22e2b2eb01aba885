package io.raftmq.client.routing;

import io.raftmq.client.FailureCode;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The cluster's nodes and where they listen; begins with the bootstrap addresses, which stay in use. */
public final class Nodes {
    private final List<Endpoint> bootstrap;
    private final Set<Endpoint> answeredBootstrap = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Endpoint> byId = new ConcurrentHashMap<>();
    private final AtomicInteger turn = new AtomicInteger();
    private volatile List<Endpoint> all;
    private volatile Set<Endpoint> alive = Set.of();
    private volatile Set<Endpoint> standby = Set.of();
    /** Who served nothing when asked last: is down, or set up differently from this client. */
    private final Map<Endpoint, RequestException> notServing = new ConcurrentHashMap<>();

    Nodes(List<Endpoint> bootstrap) {
        this.bootstrap = List.copyOf(bootstrap);
        this.all = this.bootstrap;
    }

    /** Where that node listens, or null if it is not known. */
    public @Nullable Endpoint endpoint(int nodeId) {
        return byId.get(nodeId);
    }

    /** Some node: first one, and after each {@link #skip} the next. */
    public Endpoint any() {
        List<Endpoint> nodes = all;
        return nodes.get(Math.floorMod(turn.get(), nodes.size()));
    }

    /** That node did not serve; ask another one. */
    public void skip(Endpoint failed) {
        if (any().equals(failed)) {
            advance();
        }
    }

    /** A standby site may be far away or dead, so it gets its turn only once all other nodes have failed. */
    private void advance() {
        turn.incrementAndGet();
        if (standby.contains(any())
                && all.stream().anyMatch(node -> !standby.contains(node) && !notServing.containsKey(node))) {
            for (int i = 0; i < all.size() && standby.contains(any()); i++) {
                turn.incrementAndGet();
            }
        }
    }

    /**
     * What a node's failure comes to for the cluster: one node that is set up differently must not keep a client from the others.
     *
     * @return what to tell who asked, worth another try unless every node refuses or is down
     */
    RequestException weighed(Endpoint by, RequestException failure) {
        boolean down = failure.code() == FailureCode.CONNECTION_LOST && !failure.outcomeUnknown();
        if (!down && !failure.isOfOneNode()) {
            return failure;
        }
        notServing.put(by, failure);
        // Of a node that is down and others that refuse, the second is what a person can mend.
        RequestException told = notServing.values().stream()
                .filter(RequestException::isOfOneNode)
                .findAny()
                .orElse(null);
        if (told == null) {
            return failure;
        }
        if (!notServing.keySet().containsAll(all)) {
            return told.elsewhere();
        }
        notServing.clear(); // who tries again later has them all asked again
        return told;
    }

    /** That node does serve this client. */
    void served(Endpoint by) {
        if (bootstrap.contains(by)) {
            answeredBootstrap.add(by);
        }
        notServing.remove(by);
        notServing.values().removeIf(failure -> !failure.isOfOneNode()); // who was down may be back
    }

    /** The next question goes to another node of which it is said that it is alive, if there is one. */
    void askAnotherAlive(Endpoint last) {
        if (!any().equals(last)) {
            return;
        }
        for (int i = 1; i < all.size(); i++) {
            turn.incrementAndGet();
            if (alive.contains(any()) && !any().equals(last)) {
                return;
            }
        }
        turn.incrementAndGet(); // back to the same
    }

    /** The next question goes to another node than the last one, and not to this one if there are others. */
    void askAnother(Endpoint than) {
        advance();
        skip(than);
    }

    synchronized void learn(MetadataResponse metadata) {
        Set<Endpoint> onStandby = new HashSet<>();
        Set<Endpoint> endpoints = new LinkedHashSet<>();
        for (NodeInfo node : metadata.getNodesList()) {
            Endpoint endpoint = new Endpoint(node.getHost(), node.getPort());
            byId.put(node.getId(), endpoint);
            if (node.getStandby()) {
                onStandby.add(endpoint);
            } else if (node.getAlive()) {
                endpoints.add(endpoint);
            }
        }
        alive = Set.copyOf(endpoints);
        standby = Set.copyOf(onStandby);
        bootstrap.stream().filter(address -> !isOtherPort(address, metadata)).forEach(endpoints::add);
        List<Endpoint> next = new ArrayList<>(endpoints);
        if (!next.equals(all)) {
            Endpoint current = any();
            int at = next.indexOf(current);
            all = List.copyOf(next);
            turn.set(Math.max(0, at));
        }
        // Without a metadata leader, the active site may be lost.
        if (standby.contains(any()) && metadata.getMetaLeader() > 0) {
            askAnotherAlive(any());
        }
    }

    /**
     * Whether a bootstrap address is a node's Raft or HTTP port, as in the command line's default list with a standalone node.
     * One that has answered is a tunnel or a port mapping with the same address.
     */
    private boolean isOtherPort(Endpoint address, MetadataResponse metadata) {
        String text = address.toString();
        return !answeredBootstrap.contains(address)
                && metadata.getNodesList().stream()
                        .anyMatch(node -> text.equals(node.getRaft()) || text.equals(node.getHttp()));
    }

    void learn(LeaderHint hint) {
        if (!hint.getHost().isEmpty()) {
            byId.put(hint.getNodeId(), new Endpoint(hint.getHost(), hint.getPort()));
        }
    }
}
