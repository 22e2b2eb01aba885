package io.raftmq.broker.gateway;

import io.raftmq.broker.gateway.common.DueChecks;
import io.raftmq.broker.gateway.common.Gateway;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.client.wire.proto.ClientInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A gateway as the node's assembly, status and metrics see it. It exists even if the gateway is off, so that every node has the
 * same status keys and metrics. Thread-safe once declared.
 */
public final class FrontEnd<G extends Gateway> {
    private final String protocol;
    private final String clientName;
    private final boolean on;
    private final String notReady;
    private final Factory<G> factory;
    private final Map<String, Function<G, String>> addresses = new LinkedHashMap<>();
    private final List<Count> counts = new ArrayList<>();
    private @Nullable G created;
    private volatile BooleanSupplier suspended = () -> false;
    private volatile Optional<G> running = Optional.empty();

    interface Factory<G> {
        G create(GatewayServices node, GatewayPeers peers, DueChecks checks) throws IOException;
    }

    /** A counter; 0 while the gateway does not run. */
    public record Count(String name, String description, LongSupplier value) {}

    FrontEnd(String protocol, String clientName, boolean on, String notReady, Factory<G> factory) {
        this.protocol = protocol;
        this.clientName = clientName;
        this.on = on;
        this.notReady = notReady;
        this.factory = factory;
    }

    void address(String statusKey, Function<G, String> address) {
        addresses.put(statusKey, address);
    }

    void count(String name, String description, Function<G, Number> value) {
        counts.add(
                new Count(name, description, () -> running.map(value).orElse(0).longValue()));
    }

    /** Creates the gateway, which registers its handlers for other nodes' requests. */
    public void create(GatewayServices node, GatewayPeers peers, DueChecks checks) throws IOException {
        suspended = node.server().serving()::isCutOff;
        created = factory.create(node, peers, checks);
    }

    /** Passes the gateway to {@code closeLater}, and then starts it. */
    public void start(Consumer<Gateway> closeLater) throws IOException {
        G gateway = Objects.requireNonNull(created);
        closeLater.accept(gateway);
        gateway.start();
        running = Optional.of(gateway);
    }

    /** Its name in metrics. */
    public String protocol() {
        return protocol;
    }

    /** What descriptions call its clients. */
    public String clientName() {
        return clientName;
    }

    public boolean isOn() {
        return on;
    }

    /** Empty while the gateway is off or has not started. */
    public Optional<G> running() {
        return running;
    }

    public Optional<String> notReadyBecause() {
        return on && (running.isEmpty() || suspended.getAsBoolean()) ? Optional.of(notReady) : Optional.empty();
    }

    /** Passes each address with its key in the node's status. */
    public void forEachAddress(BiConsumer<String, Optional<String>> action) {
        addresses.forEach((key, address) -> action.accept(key, running.map(address)));
    }

    public List<Count> counts() {
        return List.copyOf(counts);
    }

    public int connections() {
        return running.map(Gateway::connections).orElse(0);
    }

    public List<ClientInfo> clients() {
        return running.map(Gateway::clients).orElse(List.of());
    }
}
