package io.raftmq.broker;

import io.raftmq.broker.admin.AdminServer;
import io.raftmq.broker.admin.NodeView;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.cluster.ClusterEntry;
import io.raftmq.broker.cluster.NotTakenException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.identity.DataDirectory;
import io.raftmq.broker.identity.IdentityException;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.api.UnsupportedFormatException;
import io.raftmq.store.state.StateException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker: construct, {@link #start}, {@link #close}. It puts the rooms together in order and takes them apart in
 * reverse; whatever a broker does is done in them. Not thread-safe, but {@link #close} may be called while another thread
 * starts.
 */
public final class BrokerNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);

    private final BrokerConfig config;
    private final FaultHandler faults;
    private final Consumer<String> stopNode;
    private final ClosingOrder closing = new ClosingOrder();
    private @Nullable NodeView view;
    private @Nullable AdminServer admin;
    private @Nullable BrokerApi api;

    /**
     * A node that does nothing yet.
     *
     * @param faults told of what a node must not survive
     * @param stopNode told why this process must end, when the cluster does not want it (any more)
     */
    public BrokerNode(BrokerConfig config, FaultHandler faults, Consumer<String> stopNode) {
        this.config = config;
        this.faults = faults;
        this.stopNode = stopNode;
    }

    /**
     * Starts; returns when the node is part of a cluster and answers requests, which for a new cluster means that all its
     * initial nodes are there. Call {@link #close} whether this succeeds or not.
     *
     * @throws StartException if it cannot start
     */
    public void start() throws StartException, InterruptedException {
        try {
            DataDirectory directory =
                    closing.add(DataDirectory.open(config.dataDir(), config.nodeId(), UUID.randomUUID()));
            startIn(directory);
        } catch (IdentityException e) {
            throw new StartException(StartException.DATA_DIRECTORY, String.valueOf(e.getMessage()), e);
        } catch (NotTakenException e) {
            throw new StartException(StartException.NOT_TAKEN, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new StartException(StartException.PORT, String.valueOf(e.getMessage()), e);
        } catch (UncheckedIOException
                | IllegalStateException
                | UnreadableRecordException
                | UnsupportedFormatException
                | LogFullException
                | StateException e) {
            throw StartException.ofStore(e);
        }
    }

    /** The client port it listens on. */
    public int clientPort() {
        return view().server().port();
    }

    /** The port of health, metrics and status; -1 if off. */
    public int httpPort() {
        return admin == null ? -1 : admin.port();
    }

    /** The running node as its operators see it. */
    public NodeView view() {
        return Objects.requireNonNull(view, "the node has not started");
    }

    /** What this node's front ends call. */
    BrokerApi api() {
        return Objects.requireNonNull(api, "the node has not started");
    }

    /** Hands leadership over, for at most {@code shutdown.transfer}, and stops; what was acknowledged stays. */
    @Override
    public void close() {
        closing.close();
    }

    private void startIn(DataDirectory directory)
            throws IdentityException, NotTakenException, IOException, InterruptedException {
        NodeAssembly assembly = new NodeAssembly(config, directory, closing);
        NodeAssembly.Network network = assembly.openNetwork();
        int port = network.server().port();
        RegisterNodeRequest registration = Startup.registration(config, directory.identity(), port);
        ClusterEntry entry = new ClusterEntry(config, directory, network.links(), registration);
        if (config.httpPort() >= 0) {
            admin = closing.add(new AdminServer(config.listenHost(), config.httpPort(), entry::waitsFor));
        }
        entry.enter();
        NodeAssembly.Storage storage = assembly.openStorage(network, faults);
        NodeAssembly.Hosting hosting = assembly.hostPartitions(network, storage, registration, stopNode);
        view = hosting.view();
        if (admin != null) {
            admin.show(view);
            closing.add(admin); // a second time: it must close before the parts that it shows
        }
        api = assembly.serve(network, storage, hosting);
        LOG.info("node {}: serves clients at {}:{}", config.nodeId(), config.advertisedHost(), port);
    }
}
