package io.raftmq.broker;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.cluster.Majority;
import io.raftmq.broker.gateway.common.Gateway;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.net.Serving;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.threads.Periodic;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the gateways' ports while this node is cut off from the majority, so that their clients move there. */
final class MajorityWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MajorityWatch.class);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    private final GatewayServices node;
    private final int nodeId;
    private final Serving serving;
    private final RaftStore store;
    private final List<Gateway> gateways;
    private final Majority majority = new Majority();
    private final Set<Integer> unanswered = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("node-majority", true));
    private boolean failing;
    private volatile boolean othersServe = true;
    private volatile boolean alone;

    MajorityWatch(GatewayServices node, RaftStore store, List<Gateway> gateways) {
        this.node = node;
        this.nodeId = node.config().nodeId();
        this.serving = node.server().serving();
        this.store = store;
        this.gateways = gateways;
    }

    void start() {
        Periodic.start(thread, this::check, 0, Majority.CHECK_MS, TimeUnit.MILLISECONDS);
    }

    /** Whether clients have a node to go to when this one stops. */
    boolean othersServe() {
        return othersServe && !alone;
    }

    /** Whether all other nodes are stopping or gone. */
    boolean isAlone() {
        return alone;
    }

    private void check() {
        try {
            store.group(GroupId.METADATA).ifPresent(this::observe);
            IntPredicate leaving = id -> id == nodeId || serving.isPeerLeaving(id);
            othersServe = !majority.isLostWithout(leaving);
            alone = majority.isNobodyLeftWithout(leaving);
            if (majority.isLostWithout(id -> false)) {
                sendClientsAway();
            } else if (serving.isCutOff() && !serving.isLeaving()) {
                takeClients();
            }
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing) {
                LOG.error("node {}: cannot open or close the gateways' ports; retrying", nodeId, e);
            }
            failing = true;
        }
    }

    private void observe(RaftGroup metadata) {
        MetadataImage image = node.api().image();
        Set<Integer> voters = new HashSet<>();
        Set<Integer> silent = new HashSet<>();
        for (PeerAddress voter : metadata.membership().voters()) {
            // A voter that has not registered yet still counts.
            int id = voter.equals(metadata.self())
                    ? nodeId
                    : image.nodeAt(voter).map(Node::id).orElse(-1 - voters.size());
            voters.add(id);
            if (id != nodeId && !metadata.isReachable(voter)) {
                silent.add(id);
            }
        }
        // Clients have no use for a standby site, however many nodes it has.
        List<Node> active = image.nodes().values().stream()
                .filter(image.sites()::servesClients)
                .toList();
        if (2 * silent.size() > voters.size()) {
            // The failure detector watches only the nodes that share a Raft group with this one.
            active.stream()
                    .filter(other -> other.id() != nodeId && !voters.contains(other.id()))
                    .forEach(this::ping);
            silent.addAll(unanswered);
            // Peers seem silent to an event loop that is behind, so time passes only as the loops turn.
            node.loops().settle();
        } else {
            unanswered.clear();
        }
        Set<Integer> all = new HashSet<>(voters);
        active.forEach(each -> all.add(each.id()));
        majority.check(all, voters, silent, store.timeoutSlackMillis());
    }

    private void ping(Node other) {
        var unused = node.links()
                .call(
                        other.client().host(),
                        other.client().port(),
                        ApiKey.PING,
                        PingRequest.getDefaultInstance(),
                        PING_TIMEOUT)
                .handle((response, thrown) ->
                        thrown == null ? unanswered.remove(other.id()) : unanswered.add(other.id()));
    }

    /** Repeated with each check, which also closes a connection that was being accepted during the last. */
    private void sendClientsAway() {
        if (!serving.isCutOff()) {
            LOG.warn("node {}: does not reach a majority of the cluster; sending clients to other nodes", nodeId);
            serving.setCutOff(true);
        }
        gateways.forEach(Gateway::suspend);
    }

    private void takeClients() throws IOException {
        for (Gateway gateway : gateways) {
            gateway.resume();
        }
        serving.setCutOff(false);
        LOG.info("node {}: reaches a majority again, and takes clients", nodeId);
    }

    /** Waits for the last check, which could otherwise open the port of a closed gateway. */
    @Override
    public void close() {
        CompletableFuture.runAsync(thread::shutdown, thread).join();
    }
}
