package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.metrics.ApiCounters;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.ProcessPauses;
import io.raftmq.broker.net.RequestHandler;
import io.raftmq.broker.net.RequestMemory;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.LeaderHeard;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** {@link BrokerApi} over this node's request handlers and its links to other nodes. */
public final class RoutedApi implements BrokerApi {
    private static final int RETRY_WHEN_FULL_MS = 100;
    private static final int CHECK_MS = 100;
    private static final int CHECK_LONG_POLL_MS = 500;

    private final Map<EventExecutor, Sweep> requestSweeps = new ConcurrentHashMap<>();
    private final Map<EventExecutor, Sweep> pollSweeps = new ConcurrentHashMap<>();
    private final int nodeId;
    private final RequestHandler dispatcher;
    private final PeerLinks links;
    private final Forwarder forwarder;
    private final RequestMemory memory;
    private final ProcessPauses pauses;
    private final ApiCounters counters;
    private final Expansions expansions = new Expansions();
    private final Supplier<MetadataImage> image;
    private final Function<GroupId, @Nullable LeaderHeard> localView;
    private final ToLongFunction<GroupId> appliedIndexes;
    private final Predicate<GroupId> unavailable;

    /** @param localView the leader that this node's replica of a partition knows, if it has one */
    public RoutedApi(
            int nodeId,
            RequestHandler dispatcher,
            PeerLinks links,
            Access access,
            RequestMemory memory,
            ProcessPauses pauses,
            ApiCounters counters,
            Supplier<MetadataImage> image,
            Function<GroupId, @Nullable LeaderHeard> localView,
            ToLongFunction<GroupId> appliedIndexes,
            Predicate<GroupId> unavailable) {
        this.nodeId = nodeId;
        this.dispatcher = dispatcher;
        this.links = links;
        this.forwarder = new Forwarder(links, access);
        this.memory = memory;
        this.pauses = pauses;
        this.counters = counters;
        this.image = image;
        this.localView = localView;
        this.appliedIndexes = appliedIndexes;
        this.unavailable = unavailable;
    }

    @Override
    public <T extends Message> CompletableFuture<Response<T>> call(Caller caller, Request<T> request) {
        ApiKey<?, ?> api = request.api();
        if (api.isBetweenNodes() || api == ApiKey.HANDSHAKE || api == ApiKey.AUTHENTICATE) {
            return CompletableFuture.failedFuture(
                    new CallFailedException(ErrorCode.FORBIDDEN, api + " is not available to front ends"));
        }
        int size = LocalCall.sizeOf(request);
        if (!memory.take(size)) {
            memory.release(size);
            return CompletableFuture.failedFuture(new CallFailedException(
                    Failures.of(ErrorCode.BUSY, "the node's request memory is full; retry later", RETRY_WHEN_FULL_MS)));
        }
        long begun = System.nanoTime();
        CompletableFuture<Response<T>> result = new CompletableFuture<>();
        var unused = route(caller, request).whenComplete((response, thrown) -> {
            memory.release(size);
            counters.finished(
                    api,
                    System.nanoTime() - begun,
                    thrown instanceof CallFailedException failed ? failed.code() : null);
            if (thrown == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(thrown);
            }
        });
        return result;
    }

    private <T extends Message> CompletableFuture<Response<T>> route(Caller caller, Request<T> request) {
        ReservedMemory reserved = request.memory();
        return reserved != null && BudgetedRead.returnsMessages(request.api())
                ? new BudgetedRead<>(this, caller, request, reserved, expansions).start()
                : new RoutedCall<>(this, caller, request, ResponseRoom.UNCOUNTED).start();
    }

    @Override
    public int leaderOf(long topicUid, int partition) {
        if (topicUid < 1 || partition < 0) {
            return Replica.UNKNOWN_NODE;
        }
        GroupId id = new GroupId(topicUid, partition);
        MetadataImage now = image.get();
        Partition known = now.partition(id).orElse(null);
        if (known == null) {
            return Replica.UNKNOWN_NODE;
        }
        LeaderHeard heard = localView.apply(id);
        if (heard == null || heard.term() < known.term()) {
            return known.leader();
        }
        Node reported = now.nodes().get(known.leader());
        return reported != null && reported.peer().equals(heard.leader())
                ? known.leader()
                : now.nodeAt(heard.leader()).map(Node::id).orElse(known.leader());
    }

    @Override
    public long appliedIndex(GroupId partition) {
        return appliedIndexes.applyAsLong(partition);
    }

    @Override
    public MetadataImage image() {
        return image.get();
    }

    Sweep sweep(Caller caller, Target target) {
        return target.waitMs() > 0
                ? pollSweeps.computeIfAbsent(caller.loop(), loop -> new Sweep(loop, CHECK_LONG_POLL_MS))
                : requestSweeps.computeIfAbsent(caller.loop(), loop -> new Sweep(loop, CHECK_MS));
    }

    ProcessPauses pauses() {
        return pauses;
    }

    @Override
    public boolean isUnavailable(GroupId group) {
        return unavailable.test(group);
    }

    boolean isBehindBrokenLink(int node) {
        return links.matrix().isBehindBrokenLink(node);
    }

    boolean isOutOfReach(int node) {
        return links.matrix().isOutOfReach(node);
    }

    int nodeId() {
        return nodeId;
    }

    /** Sends a request to a node once. Cancelling the result drops the request where that is still possible. */
    <T extends Message> CompletableFuture<Response<T>> send(
            int node, Caller caller, Request<T> request, Target target, ResponseRoom room) {
        Node other = node == nodeId ? null : image.get().node(node).orElse(null);
        if (other != null && other.client().port() > 0) {
            return forwarder.forward(other.client(), caller, request, target, room.credit());
        }
        LocalCall<T> call = new LocalCall<>(caller, request, room);
        dispatcher.handle(call);
        return call.result();
    }

    public void measure(LimitUsage usage) {
        forwarder.measure(usage, nodeId);
    }
}
