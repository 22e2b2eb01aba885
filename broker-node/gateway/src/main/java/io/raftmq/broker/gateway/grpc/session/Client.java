package io.raftmq.broker.gateway.grpc.session;

import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Rights;
import io.raftmq.broker.api.LocalCaller;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.lease.LeaseClient;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.client.wire.proto.ClientInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client on one connection. A client with several connections has one of these for each, and they share no state, because
 * the connections may as well end on different nodes. Owned by the connection's event loop.
 */
public final class Client implements LeaseClient {
    private static final CompletableFuture<Boolean> ALLOWED = CompletableFuture.completedFuture(true);
    /** Three heartbeats of the slowest client. */
    private static final int IDLE_SECONDS = 90;

    private static final int SHUTDOWN_SECONDS = 10;

    private final GrpcConnection connection;
    private final String id;
    private final String software;
    private final ClientNames names;
    private final Map<Class<?>, Role> roles = new LinkedHashMap<>();
    private LocalCaller caller;
    private volatile @Nullable Principal user;
    private volatile String group = "";
    private volatile boolean open = true;
    private final List<Rpc> streams = new ArrayList<>();
    private boolean terminated;
    private int idleSeconds;

    /** Read by other connections. */
    volatile DuplicateIds.@Nullable Declared declared;

    /** What a handler keeps for a client. */
    public interface Role {
        /** Called once a second. */
        default void tick() {}

        /** The client has left or lost its connection. */
        default void close() {}
    }

    Client(GrpcConnection connection, String id, String software, String namespace, @Nullable Principal user) {
        this.connection = connection;
        this.id = id;
        this.software = software;
        this.user = user;
        this.caller = newCaller(() -> true);
        this.names = new ClientNames(this, namespace);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean hasLiteTopics() {
        return true;
    }

    public ClientNames names() {
        return names;
    }

    public boolean isPython() {
        return software.startsWith("PYTHON");
    }

    public boolean isCpp() {
        return software.startsWith("CPP");
    }

    /** Whether its push consumer asks for what fits in its cache. C++ and Rust ask for a fixed number. Node.js calls itself HTTP. */
    public boolean asksByCacheRoom() {
        return isJava()
                || isPython()
                || Stream.of("GO", "DOTNET", "HTTP", "NODE").anyMatch(software::startsWith);
    }

    /** Whether its producer ignores the permissions of a route's queues. */
    public boolean sendsToEveryQueue() {
        return software.startsWith("GO") || software.startsWith("RUST");
    }

    public boolean isJava() {
        return software.startsWith("JAVA");
    }

    @Override
    public @Nullable Principal user() {
        return user;
    }

    /** From any thread. */
    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public EventLoop loop() {
        return connection.loop();
    }

    GrpcConnection connection() {
        return connection;
    }

    public ServerContext server() {
        return connection.server();
    }

    @Override
    public GatewayServices node() {
        return server().node();
    }

    public <R extends Role> R role(Class<R> type, Function<Client, R> create) {
        Role role = roles.get(type);
        if (role == null) {
            role = create.apply(this);
            roles.put(type, role);
        }
        return type.cast(role);
    }

    public <R extends Role> @Nullable R roleIfAny(Class<R> type) {
        return type.cast(roles.get(type));
    }

    /**
     * The client's newest open telemetry stream on this connection. Null also from a change of {@code rocketmq.namespaces} until the
     * client's next call, since a transaction check would name a topic that the application does not know.
     */
    public @Nullable Rpc telemetry() {
        streams.removeIf(stream -> !stream.isOpen());
        return streams.isEmpty() || names.isOutdated() ? null : streams.get(streams.size() - 1);
    }

    /**
     * Returns false, and ends the stream, if the client has announced its shutdown. Java's client may reopen a broken stream while
     * it shuts down, and then waits for that stream to end.
     */
    public boolean addTelemetry(Rpc stream) {
        if (terminated || !open) {
            stream.respond(List.of());
            return false;
        }
        streams.removeIf(known -> !known.isOpen() || known.equals(stream));
        streams.add(stream);
        return true;
    }

    public void showGroup(String name) {
        group = name;
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> call(Request<T> request) {
        return server().node().api().call(caller, request);
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> poll(Request<T> request, BooleanSupplier wanted) {
        return server().node().api().call(newCaller(() -> open && wanted.getAsBoolean()), request);
    }

    /**
     * Completes on the event loop if the user has a permission. A denial is confirmed with the metadata leader.
     *
     * @param action what the user may not do, followed by {@code name} in the message
     * @param flag the option of {@code raftmq user alter} that grants it
     */
    public CompletableFuture<Boolean> require(
            BiPredicate<Rights, String> permission, String name, String action, String flag) {
        if (has(permission, name)) {
            return ALLOWED;
        }
        return catchUp().thenApply(newest -> {
            if (has(permission, name)) {
                return true;
            }
            server().node().access().counters().forbidden();
            String who = Objects.requireNonNull(user).name();
            throw new StatusException(
                    Code.FORBIDDEN,
                    "user " + who + " may not " + action + " " + name
                            + "; an administrator can allow it with: raftmq user alter " + who + " " + flag + " "
                            + name);
        });
    }

    public CompletableFuture<Boolean> requireGroup(String name) {
        return require(Rights::mayBe, name, "act as group", "--group");
    }

    public boolean maySendTo(String topic) {
        return has(Rights::maySendTo, topic);
    }

    boolean maySee(String topic) {
        return has(Rights::maySee, topic);
    }

    private boolean has(BiPredicate<Rights, String> permission, String name) {
        if (user == null) {
            return true;
        }
        Rights rights = caller.session().rights(image());
        return rights != null && permission.test(rights, name);
    }

    /** From any thread. */
    public ClientInfo describe() {
        Principal who = user;
        String consumerGroup = group;
        return ClientInfo.newBuilder()
                .setProtocol("grpc")
                .setAddress(NetUtil.toSocketAddressString(connection.remote()))
                .setClientId(id)
                .setUser(who == null ? "" : who.name())
                .setSoftware(software)
                .addAllGroups(consumerGroup.isEmpty() ? List.of() : List.of(consumerGroup))
                .build();
    }

    /**
     * The client has announced its shutdown. Only Java's streams are ended: the Node.js client ends its own a moment later, and
     * would reopen one that the node has ended, so that its process never exits.
     */
    public void terminate() {
        terminated = true;
        if (!isJava()) {
            streams.clear();
        }
        close();
    }

    /** Whether it has shut down so recently that further calls may follow. */
    boolean isShuttingDown() {
        return terminated && idleSeconds <= SHUTDOWN_SECONDS;
    }

    /** Continues a closed client that calls again. */
    void succeed(Client closed) {
        terminated = closed.terminated;
    }

    void close() {
        if (open) {
            open = false;
            server().clients().remove(this);
            roles.values().forEach(Role::close);
            streams.forEach(stream -> stream.respond(List.of()));
        }
    }

    /** @param current differs from the last one after a change of password */
    void called(@Nullable Principal current) {
        idleSeconds = 0;
        if (!Objects.equals(current, user)) {
            user = current;
            caller = newCaller(() -> true);
        }
    }

    /** A client that has stopped calling is gone, even if its connection stands. */
    void tick() {
        if (++idleSeconds > IDLE_SECONDS) {
            close();
        } else if (open) {
            List.copyOf(roles.values()).forEach(Role::tick);
        }
    }

    private LocalCaller newCaller(BooleanSupplier wanted) {
        LocalCaller made =
                new LocalCaller(connection.loop(), connection.remote().getAddress(), wanted, user);
        made.nameClient(id);
        return made;
    }
}
