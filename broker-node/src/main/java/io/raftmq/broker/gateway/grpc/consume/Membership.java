package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.AlterGroupResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.SubscribeResponse;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.client.wire.proto.UnsubscribeRequest;
import io.raftmq.client.wire.proto.UnsubscribeResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps a consumer subscribed to its native shared group. A connection may see only some of a client's calls, so a receive adds
 * its topic to the group's subscriptions, and only the client's settings replace them. Owned by the client's event loop.
 */
final class Membership {
    /** RocketMQ's 16 retries follow a first delivery. */
    private static final int ROCKETMQ_ATTEMPTS = 17;

    private static final long RETRY_MS = 1_000;
    private static final int MAX_TOPICS = 1_000;
    private static final int MAX_QUEUED = 64;

    private final Client client;
    private final String group;
    /** Filters by topic, as far as this connection has seen them. */
    private final Map<String, String> wanted = new TreeMap<>();
    /** The topics whose wanted filter the group has yet to take. For the others, the group's may be the newer one. */
    private final Set<String> pending = new HashSet<>();

    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
    private boolean joined;
    private boolean needsAttempts;
    private long nextAtMs;
    private int queued;

    Membership(Client client, String group) {
        this.client = client;
        this.group = group;
    }

    /** The client's settings name all of its subscriptions. */
    CompletableFuture<?> declare(Map<String, String> subscriptions) {
        wanted.clear();
        wanted.putAll(subscriptions);
        pending.clear();
        pending.addAll(subscriptions.keySet());
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        Map<String, String> exact = Map.copyOf(wanted);
        return enqueue(() -> subscribe(exact, false)
                .exceptionallyCompose(thrown ->
                        merged().equals(exact) ? CompletableFuture.failedFuture(thrown) : subscribe(merged(), false)));
    }

    /** The version to receive with; 0 unless the group has this subscription. It needs no metadata leader. */
    long version(String topic, String filter) {
        ConsumerGroup known = client.image().groups().get(group);
        return known != null
                        && !known.classic()
                        && known.mode() == GroupMode.SHARED
                        && filter.equals(known.subscriptions().get(topic))
                ? known.version()
                : 0;
    }

    /** Completes when the group has this subscription. */
    CompletableFuture<?> require(String topic, String filter) {
        if (wanted.size() >= MAX_TOPICS && !wanted.containsKey(topic)) {
            throw new StatusException(Code.BAD_REQUEST, "a consumer subscribes to at most " + MAX_TOPICS + " topics");
        }
        boolean changed = !filter.equals(wanted.put(topic, filter));
        if (version(topic, filter) > 0) {
            pending.remove(topic);
            if (changed && !joined && last.isDone()) {
                var unused = enqueue(this::join);
            }
            return CompletableFuture.completedFuture(true);
        }
        pending.add(topic);
        boolean reuse = !changed && (!last.isDone() || (last.isCompletedExceptionally() && nowMs() < nextAtMs));
        CompletableFuture<?> attempt = reuse ? last : enqueue(this::join);
        return attempt.whenComplete((done, thrown) -> {
            if (thrown != null && Futures.code(thrown) == ErrorCode.BAD_FILTER && wanted.remove(topic, filter)) {
                pending.remove(topic);
            }
        });
    }

    void tick() {
        if (!wanted.isEmpty() && last.isDone() && nowMs() >= nextAtMs) {
            // A refresh changes nothing, since another connection may have brought newer subscriptions.
            var unused = enqueue(() -> joined && !current().isEmpty() ? subscribe(current(), false) : join());
        }
    }

    CompletableFuture<?> leave() {
        UnsubscribeRequest request = UnsubscribeRequest.newBuilder()
                .setGroup(group)
                .setMember(client.id())
                .build();
        return last.handle((done, thrown) -> true)
                .thenCompose(
                        settled -> client.call(Request.of(ApiKey.UNSUBSCRIBE, request, UnsubscribeResponse.parser())
                                .asRepeatable()))
                // Otherwise the session ends the membership.
                .handle((done, thrown) -> true);
    }

    /** Requests leave in turn, so that an older one cannot undo a newer one. */
    private CompletableFuture<?> enqueue(Supplier<CompletableFuture<Boolean>> step) {
        if (queued >= MAX_QUEUED) {
            return CompletableFuture.failedFuture(new StatusException(
                    Code.TOO_MANY_REQUESTS,
                    "too many subscription changes of group " + group + " are waiting; retry later"));
        }
        queued++;
        last = last.handle((done, thrown) -> true).thenCompose(settled -> {
            queued--;
            return client.isOpen() ? step.get() : CompletableFuture.completedFuture(false);
        });
        return last;
    }

    /** A member that only adds a topic while it runs does not have to wait for the others. */
    private CompletableFuture<Boolean> join() {
        Map<String, String> merged = merged();
        return subscribe(
                merged, joined && merged.entrySet().containsAll(current().entrySet()));
    }

    private Map<String, String> current() {
        ConsumerGroup known = client.image().groups().get(group);
        return known == null ? Map.of() : known.subscriptions();
    }

    private Map<String, String> merged() {
        Map<String, String> all = new TreeMap<>(current());
        wanted.forEach((topic, filter) -> {
            if (pending.contains(topic) || !all.containsKey(topic)) {
                all.put(topic, filter);
            }
        });
        return all;
    }

    private CompletableFuture<Boolean> subscribe(Map<String, String> subscriptions, boolean replace) {
        needsAttempts |= client.image().group(group).isEmpty();
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder()
                .setGroup(group)
                .setMember(client.id())
                .setMode(GroupMode.SHARED)
                .setNewVersion(replace);
        subscriptions.forEach((topic, filter) -> request.addSubscriptions(
                Subscription.newBuilder().setTopic(topic).setFilter(filter)));
        return client.call(Request.of(ApiKey.SUBSCRIBE, request.build(), SubscribeResponse.parser())
                        .asRepeatable())
                .thenCompose(response -> {
                    joined = true;
                    pending.removeIf(topic -> Objects.equals(wanted.get(topic), subscriptions.get(topic)));
                    nextAtMs = nowMs() + response.header().getSessionMs() / 4;
                    long seen = client.image()
                            .group(group)
                            .map(ConsumerGroup::version)
                            .orElse(0L);
                    return needsAttempts || seen < response.header().getVersion()
                            ? client.catchUp().thenCompose(this::setAttempts)
                            : CompletableFuture.completedFuture(true);
                })
                .whenComplete((done, thrown) -> {
                    if (thrown != null) {
                        joined &= Statuses.isUnavailable(thrown);
                        nextAtMs = nowMs() + RETRY_MS;
                    }
                });
    }

    /** A group that a gRPC consumer creates gets RocketMQ's number of attempts, unless an operator has configured it. */
    private CompletableFuture<Boolean> setAttempts(MetadataImage image) {
        if (!needsAttempts || image.groupSettings().containsKey(group)) {
            needsAttempts = false;
            return CompletableFuture.completedFuture(true);
        }
        AlterGroupRequest request = AlterGroupRequest.newBuilder()
                .setGroup(group)
                .setChange(GroupSettings.newBuilder().setMaxAttempts(ROCKETMQ_ATTEMPTS))
                .build();
        return client.server()
                .node()
                .callAsNode(
                        client.loop(),
                        Request.of(ApiKey.ALTER_GROUP, request, AlterGroupResponse.parser())
                                .asRepeatable())
                .thenApply(altered -> {
                    needsAttempts = false;
                    return true;
                });
    }

    static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
