package io.raftmq.broker.gateway.remoting.session;

import com.google.protobuf.Message;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Rights;
import io.raftmq.broker.api.LocalCaller;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.config.GroupAdmission;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.Workers;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.broker.net.ProcessPauses;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AclAction;
import io.raftmq.client.wire.proto.AclResource;
import io.raftmq.meta.model.MetadataImage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One request being served, with its user's permissions. Use it on the connection's event loop, where all its futures complete. */
public final class Exchange {
    private final GatewayServices node;
    private final Workers workers;
    private final ClientConnection connection;
    private final Command request;
    private final ReservedMemory memory;
    private final @Nullable Principal user;
    private final AtomicLong reserved = new AtomicLong();
    private final long arrivedNanos = System.nanoTime();
    private volatile boolean released;
    private String group = "";
    private volatile boolean observer;

    Exchange(
            GatewayServices node,
            Workers workers,
            ClientConnection connection,
            Command request,
            @Nullable Principal user,
            ReservedMemory memory) {
        this.memory = memory;
        this.node = node;
        this.workers = workers;
        this.connection = connection;
        this.request = request;
        this.user = user;
    }

    public Command request() {
        return request;
    }

    /** Counts the messages that its calls return, until its response has left. */
    public ReservedMemory memory() {
        return memory;
    }

    public ClientConnection connection() {
        return connection;
    }

    /** Null for an anonymous client, which exists only where the node requires no authentication for the request. */
    public @Nullable Principal user() {
        return user;
    }

    /** Empty for an anonymous client. */
    public String userName() {
        return user == null ? "" : user.name();
    }

    public MetadataImage image() {
        return node.api().image();
    }

    /** Makes a native request with the client's permissions and quotas. */
    public <T extends Message> CompletableFuture<Response<T>> call(Request<T> nativeRequest) {
        if (observer && nativeRequest.api().isObservation(nativeRequest::header)) {
            return callAsNode(nativeRequest);
        }
        LocalCaller caller = connection.caller(user, () -> connection.isOpen() || request.isUnawaited());
        return node.api().call(caller, nativeRequest.into(memory));
    }

    /** Makes a native request with all permissions. The handler has checked what the client needs for it. */
    public <T extends Message> CompletableFuture<Response<T>> callAsNode(Request<T> nativeRequest) {
        return node.api().call(node.nodeCaller(connection.loop()), nativeRequest.into(memory));
    }

    /** When the request was read, by {@link System#nanoTime}. */
    public long arrivedNanos() {
        return arrivedNanos;
    }

    /**
     * Tells on any thread whether the client has given this send up. Some clients keep their connection after a timeout, and go on
     * through another node, so in a cluster a long pause is enough.
     *
     * @param bornMs when it was sent, by the client's clock; it only spares a send that was made as the pause ended
     */
    public BooleanSupplier givenUp(long bornMs) {
        ProcessPauses pauses = node.server().pauses();
        return () -> !request.isOneWay()
                && (pauses.isGivenUp(arrivedNanos, !connection.departure().hasMovedOn())
                        || (!connection.isOpen() && pauses.mayHaveDelayed(arrivedNanos))
                        || (pauses.mayHaveTimedOut(arrivedNanos)
                                && image().nodes().size() > 1
                                && Math.abs(System.currentTimeMillis() - bornMs)
                                        > ProcessPauses.CLIENT_TIMEOUT.toMillis()));
    }

    /** Runs long work off the event loop. */
    public <T> CompletableFuture<T> offLoop(Supplier<T> work) {
        return workers.run(work, connection.loop());
    }

    /** Continues on the connection's event loop after a future that completes elsewhere. */
    public <T> CompletableFuture<T> onLoop(CompletableFuture<T> future) {
        return future.whenCompleteAsync((result, thrown) -> {}, connection.loop());
    }

    public CompletableFuture<@Nullable Void> after(int ms) {
        CompletableFuture<@Nullable Void> due = new CompletableFuture<>();
        var unused = connection.loop().schedule(() -> due.complete(null), ms, TimeUnit.MILLISECONDS);
        return due;
    }

    /**
     * Counts more bytes against the node's request memory until the request is answered. From any thread.
     *
     * @throws RefusedException if the memory is full
     */
    public void reserve(long bytes) {
        boolean fits = node.server().memory().take(bytes);
        reserved.addAndGet(bytes);
        if (released) { // by work that outlasted its request
            release();
        }
        if (!fits) {
            throw Refusals.memoryFull();
        }
    }

    void release() {
        released = true;
        node.server().memory().release(reserved.getAndSet(0));
    }

    /** Whether the user may know of a topic. Topics here and below have their native names. */
    public boolean maySee(String topic) {
        return has(rights -> rights.maySee(topic) || isGrantedAnAction(rights, AclResource.ACL_TOPIC, topic));
    }

    /** Whether lists show the group to the user. */
    public boolean maySeeGroup(String group) {
        return has(rights -> rights.mayBe(group) || isGrantedAnAction(rights, AclResource.ACL_GROUP, group));
    }

    private static boolean isGrantedAnAction(Rights rights, AclResource resource, String name) {
        return Stream.of(AclAction.ACL_GET, AclAction.ACL_LIST, AclAction.ACL_UPDATE)
                .anyMatch(action -> rights.isGranted(action, resource, name));
    }

    /**
     * An action grant covers what this request names. The handler's own checks then pass, and it reads figures as the node. A call that
     * returns messages or changes something still has the user's permissions.
     */
    void admitAsObserver() {
        observer = true;
    }

    /** Null for an anonymous client, and for a user that is gone. */
    @Nullable
    Rights rights() {
        return user == null ? null : user.in(image());
    }

    public boolean mayBe(String group) {
        return has(rights -> rights.mayBe(group));
    }

    public boolean mayReceive(String topic) {
        return has(rights -> rights.mayReceiveFrom(topic));
    }

    /** The copies that the user must not get, if this is the group's retry topic and the user may consume it but not read all of it. */
    public Optional<Predicate<MessageRecord>> withheldRetries(String ofGroup, String topic) {
        if (user == null
                || !SystemTopic.RETRY.matches(topic)
                || !SystemTopic.RETRY.group(topic).equals(ofGroup)) {
            return Optional.empty();
        }
        return Optional.ofNullable(user.in(image()))
                .filter(rights -> rights.mayReceiveFrom(topic) && !rights.mayRead(topic))
                .map(rights -> rights.withheldFrom(topic));
    }

    public void requireRead(String topic) {
        require(rights -> rights.mayRead(topic), "receive from topic", topic, "--receive");
    }

    public void requireSend(String topic) {
        require(rights -> rights.maySendTo(topic), "send to topic", topic, "--send");
    }

    /** For the topic that a producer names. */
    public void requirePublish(String topic) {
        require(rights -> rights.mayPublishTo(topic), "send to topic", topic, "--send");
    }

    public void requireReceive(String topic) {
        require(rights -> rights.mayReceiveFrom(topic), "receive from topic", topic, "--receive");
    }

    /** The group that the request was last checked for; empty if none. */
    String group() {
        return group;
    }

    public void requireGroup(String group) {
        this.group = group;
        require(rights -> rights.mayBe(group), "act as group", group, "--group");
    }

    /** Refuses a group that does not exist while {@code group.auto-create} is false. */
    public void requireAdmitted(String group) {
        if (!GroupAdmission.admits(node.settings().current(), image(), group)) {
            throw new RefusedException(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, GroupAdmission.refusal(group))
                    .as(Refusal.Kind.SUBSCRIPTION);
        }
    }

    public void requireAdministrator() {
        require(Rights::isAdministrator, "send request", Integer.toString(request.code()), "--administrator");
    }

    private void require(Predicate<Rights> needed, String action, String name, String grant) {
        if (user != null && !has(needed)) {
            throw forbidden("may not " + action + " " + RefusedException.quote(name)
                    + "; an administrator can allow it with raftmq user alter " + user.name() + " " + grant
                    + (grant.equals("--administrator") ? "" : " " + RefusedException.quote(name.replace('\'', '?'))));
        }
    }

    RefusedException forbidden(String why) {
        node.access().counters().forbidden();
        return new RefusedException(ResponseCode.NO_PERMISSION, "user " + userName() + " " + why);
    }

    private boolean has(Predicate<Rights> needed) {
        if (user == null || observer) {
            return true;
        }
        Rights rights = user.in(image());
        return rights != null && needed.test(rights);
    }
}
