package io.raftmq.broker.tool.promotion;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.net.NodeLogin;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.tool.recovery.Coordinator;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.broker.tool.recovery.RemoteSurvivor;
import io.raftmq.broker.tool.recovery.Survivor;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PromotionPhase;
import io.raftmq.client.wire.proto.PromotionStep;
import io.raftmq.client.wire.proto.PromotionStepRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.Node;
import io.raftmq.store.EventLoops;
import io.raftmq.store.threads.Periodic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes of this site as one attempt's coordinator reaches them. It has connections of its own, which outlast this node's
 * pause and name no cluster id, since that changes midway. Not thread-safe.
 */
final class SiteNodes implements Coordinator.Network, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SiteNodes.class);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);
    /** Probes may wait for a name server. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(60);
    /** A node's port is closed for a moment when it pauses or resumes. */
    private static final Duration SILENCE = Duration.ofSeconds(15);

    private static final int POLL_MS = 50;

    private final LocalNode self;
    private final PromotionStepRequest template;
    private final PortTls tls;
    private final EventLoops loops;
    private final PeerLinks links;
    private final SortedMap<Integer, Endpoint> addresses = new TreeMap<>();
    private final SortedMap<Integer, PromotionStepResponse> checks = new TreeMap<>();
    private final Map<Integer, Endpoint> leased = new ConcurrentSkipListMap<>();
    private final Set<String> toProbe = new TreeSet<>();
    private final List<Integer> waiting = new ArrayList<>();

    SiteNodes(LocalNode self, long attempt, List<Integer> lost) throws IOException {
        this.self = self;
        template = PromotionStepRequest.newBuilder()
                .setAttempt(attempt)
                .setCoordinator(self.id())
                .addAllLostNodes(lost)
                .build();
        tls = PortTls.of(self.config().clientTls());
        loops = new EventLoops("site-promote-loop", 1);
        links = new PeerLinks(
                self.id(),
                tls,
                loops,
                new NodeLogin(self.access().key(), self.access().mode() == Access.Mode.REQUIRE));
        Periodic.start(loops.next(), this::renew, 1, 1, TimeUnit.SECONDS);
    }

    static String busy(int coordinator) {
        return "node " + coordinator
                + " is running another raftmq site promote: repeat the command when that has ended";
    }

    /**
     * Checks the site's nodes that this node knows of.
     *
     * @return those that do not answer; the recovery decides whether it needs them, from newer metadata
     */
    List<Integer> find() {
        add(self.address(), ask(self.id(), self.address(), step(PromotionStep.PROMOTION_CHECK)));
        SortedMap<Integer, Endpoint> silent = new TreeMap<>();
        for (Node node : self.access().image().nodes().values()) {
            if (node.id() != self.id()
                    && node.registered()
                    && self.survives(node, template.getLostNodesList())
                    && !tryAdd(node.client())) {
                silent.put(node.id(), node.client());
            }
        }
        // Only its coordinator can tell whether a lease is still in use.
        for (PromotionStepResponse check : List.copyOf(checks.values())) {
            Endpoint address = check.getHolder() == 0 ? null : silent.remove(check.getHolderNode());
            if (address != null) {
                add(address, ask(check.getHolderNode(), address, step(PromotionStep.PROMOTION_CHECK)));
            }
        }
        return List.copyOf(silent.keySet());
    }

    private boolean tryAdd(Endpoint address) {
        try {
            RemoteSurvivor.join(send(address, template)); // a frozen node fails this sooner than a check
            return add(
                    address,
                    RemoteSurvivor.join(
                            send(address, step(PromotionStep.PROMOTION_CHECK).build())));
        } catch (PeerFailureException e) {
            LOG.info("node {}: {} takes no part in the promotion: {}", self.id(), address, e.getMessage());
            return false;
        }
    }

    private boolean add(Endpoint address, PromotionStepResponse check) {
        boolean member =
                check.getSite().equals(self.site()) && !check.getClusterId().isEmpty();
        if (member) {
            addresses.put(check.getNodeId(), address);
            checks.put(check.getNodeId(), check);
        }
        return member;
    }

    /** What each node said when it was last checked. */
    Collection<PromotionStepResponse> checks() {
        return checks.values();
    }

    void checkAgain() {
        addresses.forEach((node, address) -> checks.put(
                node, ask(node, address, step(PromotionStep.PROMOTION_CHECK).addAllAddresses(toProbe))));
    }

    /** Leases are taken in the order of the node ids, so that one of two concurrent attempts gets them all. */
    void pause() {
        addresses.forEach((node, address) -> {
            leased.put(node, address);
            pause(node, address);
        });
        addresses.forEach((node, address) -> {
            while (pause(node, address) != PromotionPhase.PROMOTION_PAUSED) {
                sleep();
            }
        });
    }

    private PromotionPhase pause(int node, Endpoint address) {
        PromotionStepResponse state =
                ask(node, address, step(PromotionStep.PROMOTION_PAUSE).setReplaces(abandoned(node)));
        requireNoFailure(node, state);
        if (state.getHolder() != template.getAttempt()) {
            leased.remove(node);
            throw new RecoveryException(busy(state.getHolderNode()));
        }
        return state.getPhase();
    }

    /** The attempt that holds the node's lease, if its coordinator no longer runs it; else 0. */
    private long abandoned(int node) {
        PromotionStepResponse held = Objects.requireNonNull(checks.get(node));
        PromotionStepResponse coordinator = checks.get(held.getHolderNode());
        boolean over = coordinator == null
                ? template.getLostNodesList().contains(held.getHolderNode())
                : coordinator.getCoordinating() != held.getHolder();
        return over ? held.getHolder() : 0;
    }

    /** Releases all leases and waits for the nodes to start. Returns what went wrong. */
    List<String> resume() {
        PromotionStepRequest.Builder resume = step(PromotionStep.PROMOTION_RESUME);
        sendToAll(resume.build());
        List<String> problems = new ArrayList<>();
        leased.forEach((node, address) -> {
            try {
                PromotionStepResponse state = ask(node, address, resume);
                while (state.getHolder() == 0
                        && state.getPhase() != PromotionPhase.PROMOTION_RUNNING
                        && state.getPhase() != PromotionPhase.PROMOTION_WAITING) {
                    sleep();
                    state = ask(node, address, resume);
                }
                if (state.getPhase() == PromotionPhase.PROMOTION_WAITING) {
                    waiting.add(node);
                }
                requireNoFailure(node, state);
            } catch (RecoveryException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        });
        leased.clear();
        return problems;
    }

    /** The nodes that {@link #resume} left paused, because they have an unfinished plan. */
    List<Integer> waiting() {
        return waiting;
    }

    private static void requireNoFailure(int node, PromotionStepResponse state) {
        if (!state.getFailure().isEmpty()) {
            throw new RecoveryException("node " + node + " has left the promotion: " + state.getFailure());
        }
    }

    /** The metadata logs may know of nodes that the running node did not. */
    @Override
    public Survivor survivorAt(Endpoint client) {
        if (!addresses.containsValue(client) && tryAdd(client)) {
            pause();
        }
        return new RemoteSurvivor(links, client, template.getAttempt());
    }

    /** Deferred to {@link #checkAgain}, which probes all addresses at once and from every node. */
    @Override
    public boolean answers(Endpoint address) {
        toProbe.add(address.toString());
        return false;
    }

    private void renew() {
        sendToAll(template);
    }

    /** Without waiting: the next step that needs a node notices its failure. */
    private void sendToAll(PromotionStepRequest request) {
        for (Endpoint address : leased.values()) {
            var unused = send(address, request);
        }
    }

    private PromotionStepRequest.Builder step(PromotionStep step) {
        return template.toBuilder().setStep(step);
    }

    private PromotionStepResponse ask(int node, Endpoint address, PromotionStepRequest.Builder request) {
        long start = System.nanoTime();
        while (true) {
            try {
                return RemoteSurvivor.join(send(address, request.build()));
            } catch (PeerFailureException e) {
                if (e.code().retry() == ErrorCode.Retry.NEVER) {
                    throw new RecoveryException("node " + node + " cannot take part: " + e.getMessage());
                } else if (System.nanoTime() - start > SILENCE.toNanos()) {
                    throw RecoveryException.unreachable("node " + node + " does not answer (" + e.getMessage()
                            + "): start it, or name it in --lost-nodes if its data is gone");
                }
                sleep();
            }
        }
    }

    private CompletableFuture<PromotionStepResponse> send(Endpoint address, PromotionStepRequest request) {
        Duration timeout = request.getStep() == PromotionStep.PROMOTION_CHECK ? CHECK_TIMEOUT : STEP_TIMEOUT;
        return links.call(address.host(), address.port(), ApiKey.PROMOTION_STEP, request, timeout);
    }

    static void sleep() {
        try {
            Thread.sleep(POLL_MS);
        } catch (InterruptedException e) {
            throw RecoveryException.interrupted();
        }
    }

    @Override
    public void close() {
        links.close();
        loops.close();
        tls.close();
    }
}
