package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.LiteSubscriptionAction;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.proto.SyncLiteSubscriptionRequest;
import io.raftmq.broker.gateway.grpc.route.Topics;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.RefusalReports;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.broker.gateway.grpc.session.ServerContext;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest.Action;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** SyncLiteSubscription. The gateway keeps no subscriptions: the partitions commit them before the response. */
public final class LiteSyncHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LiteSyncHandler.class);

    /** Shorter than the interval between a client's complete sets. */
    private static final long MAX_WAIT_MS = 20_000;

    private static final Duration LEAVE_WAIT = Duration.ofSeconds(2);

    private final LiteNotices notices;

    public LiteSyncHandler(ServerContext server, GatewayPeers peers) {
        notices = new LiteNotices(server, peers);
    }

    public CompletableFuture<StatusOnly> handle(Rpc rpc, SyncLiteSubscriptionRequest request) {
        Client client = rpc.client();
        String topic = client.names().topic(request.getTopic());
        String group = client.names().group(request.getGroup());
        return client.requireGroup(group)
                .thenCompose(allowed -> Topics.requireReceive(client, topic))
                .thenCompose(allowed -> LiteAdmission.requireBound(client, group, List.of(topic)))
                .thenCompose(bound -> Topics.liteParent(client, topic, Code.ILLEGAL_TOPIC))
                .thenCompose(parent -> sync(rpc, GroupMember.of(client, group), parent, request))
                .handleAsync(
                        (done, thrown) -> {
                            if (thrown == null) {
                                return Statuses.ONLY_OK;
                            }
                            // Clients only log the failure of a periodic sync.
                            if (request.getAction() == LiteSubscriptionAction.COMPLETE_ADD) {
                                RefusalReports.report(client, group, topic, thrown);
                            }
                            return refusal(thrown);
                        },
                        client.loop());
    }

    /** Ends the subscriptions of a consumer that has shut down. If that fails, they expire. */
    public static CompletableFuture<?> leave(GroupMember member) {
        LiteBinding lite = member.binding();
        Topic topic =
                lite.isSelective() ? member.client().image().topic(lite.topic()).orElse(null) : null;
        if (topic == null) {
            return CompletableFuture.completedFuture(null);
        }
        SyncLiteRequest.Builder sync = SyncLiteRequest.newBuilder()
                .setAction(Action.REMOVE_ALL)
                .setSubscriptionVersion(member.consumer().versionFor(topic.name()));
        return fanOut(
                        member,
                        topic,
                        sync,
                        request -> member.client()
                                .call(Request.of(ApiKey.SYNC_LITE, request).withTimeout(LEAVE_WAIT)))
                .exceptionally(thrown -> {
                    LOG.debug("group {}: a member's lite subscriptions are left to expire", member.group(), thrown);
                    return null;
                });
    }

    private CompletableFuture<?> sync(Rpc rpc, GroupMember member, Topic topic, SyncLiteSubscriptionRequest request) {
        LiteBinding lite = member.binding();
        if (lite.wildcard()) {
            if (request.getAction() == LiteSubscriptionAction.PARTIAL_ADD) {
                throw new StatusException(
                        Code.ILLEGAL_CONSUMER_GROUP,
                        "group " + member.group()
                                + " is a wildcard group, which gets all lite topics without subscribing");
            }
            return CompletableFuture.completedFuture(null);
        }
        SyncLiteRequest.Builder sync = LiteSyncRequests.read(request, lite.quota());
        return member.consumer()
                .subscribe(topic.name())
                .thenCompose(version ->
                        fanOut(member, topic, sync.setSubscriptionVersion(version), each -> send(rpc, each)));
    }

    /** Nothing is sent after the client's deadline, when it could undo a newer change. */
    private CompletableFuture<?> send(Rpc rpc, SyncLiteRequest request) {
        long waitMs = Math.min(MAX_WAIT_MS, rpc.remainingMs(MAX_WAIT_MS));
        if (waitMs <= 0) {
            return CompletableFuture.failedFuture(
                    new CallFailedException(ErrorCode.TIMED_OUT, "the call's deadline has passed"));
        }
        return rpc.client()
                .call(Request.of(ApiKey.SYNC_LITE, request).withTimeout(Duration.ofMillis(waitMs)))
                .thenCompose(response ->
                        notices.send(request.getGroup(), response.header().getEvictionsList()));
    }

    /** A partition that fails does not keep the request from the others. */
    private static CompletableFuture<Void> fanOut(
            GroupMember member,
            Topic topic,
            SyncLiteRequest.Builder sync,
            Function<SyncLiteRequest, CompletableFuture<?>> send) {
        Client client = member.client();
        List<SyncLiteRequest> requests = LiteSyncRequests.split(
                sync.setGroup(member.group()).setMember(client.id()).build(), topic);
        return FanOut.each(requests, client.loop(), request -> {
                    CompletableFuture<?> result = send.apply(request);
                    return result.<CompletableFuture<?>>handle((done, thrown) -> result);
                })
                .thenCompose(results -> CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)));
    }

    private static StatusOnly refusal(Throwable thrown) {
        return Statuses.only(
                Futures.code(thrown) == ErrorCode.QUOTA_EXCEEDED
                        ? Statuses.of(
                                Code.LITE_SUBSCRIPTION_QUOTA_EXCEEDED,
                                String.valueOf(Futures.cause(thrown).getMessage()))
                        : Statuses.of(thrown));
    }
}
