package io.raftmq.broker;

import io.raftmq.broker.config.BrokerConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node inside another application's JVM; the counterpart of {@link NodeProcess}. It installs no shutdown hook, does
 * not configure logging, and a fatal error stops only this node. It can be started once. Applications use it through
 * raftmq-embedded. Thread-safe.
 */
public final class InProcessNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InProcessNode.class);

    private final int id;
    private final BrokerNode node;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    public InProcessNode(BrokerConfig config) {
        id = config.nodeId();
        node = new BrokerNode(config, this::fail, why -> fail(why, null));
    }

    /** As {@link BrokerNode#start}. Stopping waits for this call, so interrupt a start that waits for other nodes. */
    public synchronized void start() throws StartException, InterruptedException {
        node.start();
    }

    /** Why the started node does not serve yet; empty if it is ready. */
    public List<String> notReadyBecause() {
        return node.view().notReadyBecause();
    }

    /** The fatal error for which the node has stopped or is stopping. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Transfers leadership and stops. */
    @Override
    public synchronized void close() {
        if (failure.get() == null) {
            node.close();
        } else {
            node.abort();
        }
    }

    /** Stops without transferring leadership, for when the other nodes stop too. */
    public synchronized void abort() {
        node.abort();
    }

    /** Called on the node's own threads, which closing joins, so another thread closes. */
    private void fail(String what, @Nullable Throwable cause) {
        if (failure.compareAndSet(
                null, new IllegalStateException("node " + id + " stopped after a fatal error: " + what, cause))) {
            Thread stopper = new Thread(this::abort, "node-" + id + "-abort");
            stopper.setDaemon(true);
            stopper.start();
            LOG.error("node {}: stopping after a fatal error: {}", id, what, cause);
        }
    }
}
