package io.raftmq.broker.request;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.net.RequestHandler;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the requests of a named listener: applies its access mode, refuses node-to-node APIs, and responds with its addresses. Thread-safe. */
public final class NamedListener implements RequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(NamedListener.class);
    private static final int RETRY_MS = 500;
    private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int nodeId;
    private final Listener listener;
    private final RequestHandler dispatcher;
    private final Access access;
    private final ListenerAnswers answers = new ListenerAnswers(this::endpointOf);
    private volatile @Nullable Endpoint own;
    private volatile long warnedNanos = System.nanoTime() - WARN_EVERY_NANOS;

    public NamedListener(int nodeId, Listener listener, RequestHandler dispatcher, Access access) {
        this.nodeId = nodeId;
        this.listener = listener;
        this.dispatcher = dispatcher;
        this.access = access;
    }

    /** Takes the port that was bound, and returns the advertised address. */
    public Endpoint boundTo(int port) {
        Endpoint endpoint =
                new Endpoint(listener.advertisedHost(), listener.client().advertisedOr(port));
        own = endpoint;
        return endpoint;
    }

    @Override
    public void opened(Caller connection) {
        connection.session().useMode(Access.Mode.of(listener.access()));
    }

    @Override
    public boolean isStranger(Caller connection) {
        return dispatcher.isStranger(connection);
    }

    @Override
    public void handle(Call call) {
        ApiKey<?, ?> api = call.api();
        if (api != null && api.isBetweenNodes()) {
            call.fail(
                    ErrorCode.FORBIDDEN,
                    api + " is only for nodes, and listener " + listener.name()
                            + " is only for clients: list client.port in cluster.initial");
        } else if (api == ApiKey.METADATA && lacksOtherNodes() && !isStranger(call.caller())) {
            call.fail(Failures.of(
                    ErrorCode.NOT_READY,
                    "listener " + listener.name() + " needs feature level " + FeatureLevel.ADDRESSES
                            + ": upgrade all nodes, then run raftmq cluster alter --feature-level "
                            + FeatureLevel.ADDRESSES + " on the default listener",
                    RETRY_MS));
        } else {
            dispatcher.handle(new ListenerCall(call, answers));
        }
    }

    /** A cluster that is still forming is below the level for a moment too, so clients are told to retry. */
    private boolean lacksOtherNodes() {
        MetadataImage image = access.image();
        return image.featureLevel() < FeatureLevel.ADDRESSES && image.nodes().size() > 1;
    }

    private @Nullable Endpoint endpointOf(int id) {
        if (id == nodeId) {
            return own;
        }
        Endpoint endpoint = access.image()
                .node(id)
                .map(node -> node.endpoints().listeners().get(listener.name()))
                .orElse(null);
        if (endpoint == null && System.nanoTime() - warnedNanos >= WARN_EVERY_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "node {}: node {} has not registered listener {}, so that listener's clients cannot reach its partitions; configure the listener on every node",
                    nodeId,
                    id,
                    listener.name());
        }
        return endpoint;
    }
}
