package io.raftmq.broker.gateway.common;

import com.google.protobuf.Message;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.LocalCaller;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.config.ReleaseDefaults;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.WireServer;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.store.EventLoops;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The parts of a node that a gateway may use. */
public record GatewayServices(
        BrokerConfig config,
        LiveSettings settings,
        BrokerApi api,
        Access access,
        WireServer server,
        PeerLinks links,
        EventLoops loops,
        LongSupplier clock,
        HiddenRefusals refusals,
        NamespaceClashes namespaceClashes) {
    public GatewayServices(
            BrokerConfig config,
            LiveSettings settings,
            BrokerApi api,
            Access access,
            WireServer server,
            PeerLinks links,
            EventLoops loops,
            LongSupplier clock,
            HiddenRefusals refusals) {
        this(
                config,
                settings,
                api,
                access,
                server,
                links,
                loops,
                clock,
                refusals,
                new NamespaceClashes(refusals::report, System::nanoTime));
    }

    /** Whether {@code rocketmq.namespaces} is in force. */
    public boolean separatesNamespaces() {
        return settings.separatesNamespaces(api.image());
    }

    public ReleaseDefaults defaults() {
        return settings.defaults(api.image());
    }

    /** The time by most nodes' clocks. This node's own may be wrong. */
    public long clockMs() {
        return clock.getAsLong();
    }

    /** A caller with all permissions, for requests that a gateway makes on its own behalf. */
    public Caller nodeCaller(EventExecutor loop) {
        ClusterKey key = access.key();
        return new LocalCaller(
                loop,
                InetAddress.getLoopbackAddress(),
                () -> true,
                key == null ? null : new Principal(ClusterKey.USER, key.verifier()));
    }

    /**
     * A caller for a client that a gateway has admitted, where its connection is not at hand. An anonymous one came through a
     * listener that allows it, whatever the node's own access mode is.
     */
    public Caller admittedCaller(EventExecutor loop, BooleanSupplier open, @Nullable Principal user) {
        LocalCaller caller = new LocalCaller(loop, InetAddress.getLoopbackAddress(), open, user);
        if (user == null && access.mode() == Access.Mode.REQUIRE) {
            caller.session().useMode(Access.Mode.ACCEPT);
        }
        return caller;
    }

    /** Makes a request on the gateway's own behalf, from any thread. The result is completed on {@code loop}. */
    public <T extends Message> CompletableFuture<Response<T>> callAsNode(EventExecutor loop, Request<T> request) {
        return CompletableFuture.supplyAsync(() -> api.call(nodeCaller(loop), request), loop)
                .thenCompose(call -> call);
    }
}
