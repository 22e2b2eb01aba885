package io.raftmq.broker.tool.promotion;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.tool.recovery.RecoveryFiles;
import io.raftmq.broker.tool.recovery.Survivor;
import io.raftmq.broker.tool.recovery.SurvivorHandler;
import io.raftmq.client.wire.proto.PromotionPhase;
import io.raftmq.client.wire.proto.PromotionStepRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import io.raftmq.store.FaultHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses a running node for a promotion, and starts it again. The node stays paused while an attempt holds its lease or it has
 * an unfinished plan. Thread-safe.
 */
public final class NodePause implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodePause.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /** Each method first closes whatever the node has open. They are called by one thread at a time. */
    public interface Lifecycle {
        /** Opens the store for a recovery, and passes RECOVER to the handler. */
        Survivor pause(SurvivorHandler handler) throws IdentityException, IOException;

        void resume() throws Exception;
    }

    private final int nodeId;
    private final RecoveryFiles files;
    private final Lifecycle node;
    private final FaultHandler faults;
    private final PauseLease lease = new PauseLease(System::nanoTime);
    /** Held while the node is paused or restarts. */
    private final ReentrantLock working = new ReentrantLock();

    private PromotionPhase phase = PromotionPhase.PROMOTION_CHANGING;
    private volatile boolean closed;

    public NodePause(BrokerConfig config, Lifecycle node, FaultHandler faults) {
        this.nodeId = config.nodeId();
        this.files = new RecoveryFiles(config.dataDir());
        this.node = node;
        this.faults = faults;
    }

    /** For a starting node: if a promotion was interrupted here, takes part in it until it is finished. */
    public void awaitInterruptedPromotion() throws IdentityException, IOException, InterruptedException {
        if (files.isFenced()
                || files.pending()
                        .filter(plan -> !plan.getPromotedSite().isEmpty())
                        .isEmpty()) {
            return;
        }
        working.lock();
        try {
            stayPaused();
        } finally {
            working.unlock();
        }
        if (closed) {
            throw new IdentityException("the node was stopped while it waited for raftmq site promote");
        }
    }

    /** The node serves, and can be paused from now on. */
    public void running() {
        enter(PromotionPhase.PROMOTION_RUNNING);
    }

    /** Why the paused node is not ready. */
    public synchronized String reason() {
        return phase == PromotionPhase.PROMOTION_WAITING
                ? "the promotion of this site was interrupted: repeat raftmq site promote --confirm"
                : "paused for raftmq site promote";
    }

    synchronized PromotionStepResponse.Builder step(PromotionStepRequest request) {
        PromotionStepResponse.Builder response = lease.apply(request);
        if (response.getHolder() != 0 && phase == PromotionPhase.PROMOTION_RUNNING) {
            LOG.info("node {}: pausing for raftmq site promote on node {}", nodeId, response.getHolderNode());
            phase = PromotionPhase.PROMOTION_CHANGING;
            new DefaultThreadFactory("site-pause", true)
                    .newThread(this::pauseAndResume)
                    .start();
        }
        return response.setPhase(phase);
    }

    private void pauseAndResume() {
        working.lock();
        try {
            stayPaused();
            if (!closed) {
                node.resume();
            }
        } catch (Exception | Error e) {
            faults.fatal("restarting for raftmq site promote", e);
        } finally {
            working.unlock();
        }
    }

    private void stayPaused() throws IdentityException, IOException, InterruptedException {
        for (boolean again = true; again && !closed; again = files.isPending()) {
            Survivor survivor = null;
            try {
                SurvivorHandler handler = new SurvivorHandler();
                survivor = node.pause(handler);
                while (remainsPaused(files.isPending())) {
                    handler.serveNext(survivor, this::isHeldBy, CHECK_INTERVAL);
                }
            } catch (IdentityException | IOException | RuntimeException e) {
                if (survivor == null && files.isPending()) {
                    throw e; // it can neither start nor finish its plan
                }
                LOG.error("node {}: a step of the promotion failed", nodeId, e);
                failed(e);
            }
        }
    }

    private synchronized boolean remainsPaused(boolean pending) {
        if (closed || (lease.holder() == 0 && !pending)) {
            enter(PromotionPhase.PROMOTION_CHANGING);
            return false;
        }
        enter(lease.holder() == 0 && pending ? PromotionPhase.PROMOTION_WAITING : PromotionPhase.PROMOTION_PAUSED);
        return true;
    }

    private synchronized void enter(PromotionPhase next) {
        boolean changed = phase != next;
        phase = next;
        if (changed && next == PromotionPhase.PROMOTION_WAITING) {
            LOG.warn("node {}: {}", nodeId, reason());
        }
    }

    private synchronized boolean isHeldBy(long attempt) {
        return attempt != 0 && lease.holder() == attempt;
    }

    private synchronized void failed(Exception cause) {
        lease.end(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        enter(PromotionPhase.PROMOTION_CHANGING);
    }

    /** Waits for the current step. An interrupt would close the log's files under it. */
    @Override
    public void close() {
        closed = true;
        working.lock();
        working.unlock();
    }
}
