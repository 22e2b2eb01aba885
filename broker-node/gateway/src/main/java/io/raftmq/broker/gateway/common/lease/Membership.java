package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.filter.SubscribedFilters;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.client.wire.proto.UnsubscribeRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.UnnamedFilter;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a consumer subscribed to its shared group. A connection may see only some of a client's calls, so a receive adds its topic,
 * and only a declaration replaces them all.
 *
 * <p>The member's name is the client id and a hash of its subscriptions. A client's connections therefore count as one member, and
 * two clients with one id cannot replace each other's subscriptions. Below the feature level for that, all members must subscribe
 * alike, so the name is the client id, and the subscriptions are merged with the group's. Owned by the client's event loop.
 */
final class Membership {
    private static final long RETRY_MS = 1_000;
    private static final int MAX_MISSED_ROUNDS = 3;
    private static final int MAX_CATCH_UPS = 5;
    private static final long CATCH_UP_PAUSE_MS = 200;
    private static final int MAX_QUEUED = 64;
    private static final int MAX_ID_CHARS = 240;
    private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

    private final LeaseClient client;
    private final String group;
    private final Profile profile;
    /** Filters by the client's topic names, as far as this connection has seen them. */
    private final Map<String, String> wanted = new TreeMap<>();
    /** The topics whose wanted filter the group has yet to take. For the others, the group's may be the newer one. */
    private final Set<String> pending = new HashSet<>();

    /** The number of each topic's last receive, for a client that polls its topics in turn. */
    private final Map<String, Long> lastTurns = new HashMap<>();

    private long turns;
    private long declaredAtTurn;
    private CompletableFuture<?> last = DONE;
    private @Nullable String name;
    private boolean declared;
    private boolean joined;
    /** Whether the client has named its filters on this connection since the last request. */
    private boolean confirmed;
    /** Whether it has since named others on another connection. */
    private boolean outdated;

    private boolean filtersFollowReceives;
    private boolean needsAttempts;
    private long nextAtMs = Long.MIN_VALUE;
    private long keepUntilMs = Long.MIN_VALUE;
    /** The latest deadline of a receive. */
    private long awaitedUntilMs = Long.MIN_VALUE;

    private int queued;

    Membership(LeaseClient client, String group, Profile profile) {
        this.client = client;
        this.group = group;
        this.profile = profile;
    }

    String group() {
        return group;
    }

    /** The client can change its subscriptions by a receive on any of its connections. */
    void followReceives() {
        filtersFollowReceives = true;
    }

    /** Replaces the subscriptions, unless there are none: some clients never declare theirs. */
    CompletableFuture<?> declare(Map<String, String> filters) {
        if (filters.isEmpty()) {
            return DONE;
        }
        confirm();
        declared = true;
        declaredAtTurn = turns;
        lastTurns.clear();
        wanted.clear();
        wanted.putAll(filters);
        pending.clear();
        pending.addAll(filters.keySet());
        return enqueue(() -> subscribe(own(), false)
                .exceptionallyCompose(thrown -> membersMayDiffer() || merged().equals(own())
                        ? CompletableFuture.failedFuture(thrown)
                        : subscribe(merged(), false)));
    }

    /** The version to receive with; 0 unless the group has this subscription. It needs no metadata leader. */
    long version(String topic, String filter) {
        ConsumerGroup known = client.image().groups().get(group);
        return known != null && isShared(known) ? SubscribedFilters.version(known, subscribed(topic), filter) : 0;
    }

    /** The version for a watch that gives the group its positions; -1 if the watch might pass over what this consumer wants. */
    long startVersion(String topic) {
        String filter = wanted.get(topic);
        if (filter != null) {
            long version = version(topic, filter);
            return version > 0 ? version : -1;
        }
        ConsumerGroup known = client.image().groups().get(group);
        return known == null || (isShared(known) && !known.subscriptions().containsKey(subscribed(topic))) ? 0 : -1;
    }

    /** The wanted filter of each topic; empty where the client has named none. */
    List<String> filters(Set<String> topics) {
        return topics.stream().map(topic -> wanted.getOrDefault(topic, "")).toList();
    }

    boolean hasOtherFilters(Set<String> topics) {
        ConsumerGroup known = client.image().groups().get(group);
        return known != null && known.storedSets().differIn(topics);
    }

    /** Whether the client has not named its filter for the topic, and the group can keep a {@link Reservation} for it. */
    boolean mayReserve(String topic) {
        return !wanted.containsKey(topic)
                && !SystemTopic.DLQ.matches(topic)
                && membersMayDiffer()
                && client.image().group(group).map(Membership::isShared).orElse(true);
    }

    /** Subscribes even if this node's metadata has the subscription: it may just have been removed. */
    CompletableFuture<?> add(String topic, String filter) {
        wanted.put(topic, filter);
        confirm();
        return enqueue(this::join);
    }

    /** Whether its last request has succeeded, and this node's metadata has the result. */
    boolean isSettled() {
        return last.isDone() && !last.isCompletedExceptionally();
    }

    /** See {@link Profile#keepUnmatchedMs}. */
    boolean keepsUnmatched() {
        return profile.keepUnmatchedMs() > 0 && client.nowMs() < keepUntilMs;
    }

    /** A receive waits until then, so a subscription has that long to reach this node's metadata. */
    void awaitUntil(long deadlineMs) {
        awaitedUntilMs = Math.max(awaitedUntilMs, deadlineMs);
    }

    /** Completes when the group has these subscriptions. */
    CompletableFuture<?> require(Map<String, String> filters) {
        // An invalid filter would make the metadata leader refuse the other topics too.
        filters.forEach((topic, filter) -> {
            if (!filter.equals(wanted.get(topic))) {
                LeaseConsumer.checkFilter(subscribed(topic), filter);
            }
        });
        confirm();
        boolean changed = false;
        boolean missing = profile.strictJoin() && !joined;
        for (Map.Entry<String, String> each : filters.entrySet()) {
            changed |= !each.getValue().equals(wanted.put(each.getKey(), each.getValue()));
            if (version(each.getKey(), each.getValue()) > 0) {
                pending.remove(each.getKey());
            } else {
                pending.add(each.getKey());
                missing = true;
            }
        }
        if (!missing) {
            if (changed && queued == 0) {
                var unused = enqueue(this::join);
            }
            return DONE;
        }
        boolean justRefused = !profile.strictJoin() && last.isCompletedExceptionally() && client.nowMs() < nextAtMs;
        // A request that has not left yet will include the change.
        return queued > 0 || (!changed && justRefused) ? last : enqueue(this::join);
    }

    private void confirm() {
        confirmed = true;
        outdated = false;
    }

    void countTurn(String topic) {
        turns++;
        if (wanted.containsKey(topic)) {
            lastTurns.put(topic, turns);
        }
    }

    /** Ends the subscriptions that have missed several turns and have no open receive. Another receive brings one back. */
    void dropUnpolled(Predicate<String> receiving) {
        long oldest = turns - (long) MAX_MISSED_ROUNDS * wanted.size();
        if (turns == 0 || !last.isDone() || !membersMayDiffer()) {
            return;
        }
        List<String> unpolled = wanted.keySet().stream()
                .filter(topic -> lastTurns.getOrDefault(topic, declaredAtTurn) < oldest && !receiving.test(topic))
                .toList();
        if (unpolled.size() < wanted.size()) {
            for (String topic : unpolled) {
                wanted.remove(topic);
                pending.remove(topic);
                lastTurns.remove(topic);
                nextAtMs = Long.MIN_VALUE;
            }
        }
    }

    void tick() {
        if (!wanted.isEmpty()
                && !outdated
                && last.isDone()
                && client.nowMs() >= nextAtMs
                && (joined || !profile.strictJoin())) {
            // Where members subscribe alike, a refresh changes nothing, since another connection may have brought newer
            // subscriptions.
            var unused = enqueue(
                    () -> !membersMayDiffer() && joined && !current().isEmpty() ? subscribe(current(), false) : join());
        }
    }

    CompletableFuture<?> leave() {
        return last.handle((done, thrown) -> true).thenCompose(settled -> unsubscribe(name));
    }

    /** If this fails, the session ends the membership. */
    private CompletableFuture<Boolean> unsubscribe(@Nullable String member) {
        if (member == null) {
            return DONE;
        }
        UnsubscribeRequest request = UnsubscribeRequest.newBuilder()
                .setGroup(group)
                .setMember(member)
                .build();
        return client.call(Request.of(ApiKey.UNSUBSCRIBE, request)).handle((done, thrown) -> true);
    }

    /** Requests leave in turn, so that an older one cannot undo a newer one. */
    private CompletableFuture<?> enqueue(Supplier<CompletableFuture<Boolean>> step) {
        if (queued >= MAX_QUEUED) {
            return CompletableFuture.failedFuture(new CallFailedException(
                    ErrorCode.BUSY, "too many subscription changes of group " + group + " are waiting; retry later"));
        }
        queued++;
        last = last.handle((done, thrown) -> true).thenCompose(settled -> {
            queued--;
            return client.isOpen() ? step.get() : CompletableFuture.completedFuture(false);
        });
        return last;
    }

    private CompletableFuture<Boolean> join() {
        if (membersMayDiffer()) {
            return subscribe(own(), false);
        }
        // A member that only adds a topic while it runs does not have to wait for the others.
        Map<String, String> merged = profile.strictJoin() ? own() : merged();
        return subscribe(
                merged, joined && merged.entrySet().containsAll(current().entrySet()));
    }

    private boolean membersMayDiffer() {
        return client.image().featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS;
    }

    private static boolean isShared(ConsumerGroup group) {
        return !group.classic() && group.mode() == GroupMode.SHARED;
    }

    private String subscribed(String topic) {
        return Sources.subscribed(client.image(), topic);
    }

    private Map<String, String> own() {
        Map<String, String> own = new TreeMap<>();
        wanted.forEach((topic, filter) -> own.put(subscribed(topic), filter));
        return own;
    }

    private Map<String, String> current() {
        ConsumerGroup known = client.image().groups().get(group);
        return known == null ? Map.of() : known.subscriptions();
    }

    private Map<String, String> merged() {
        Map<String, String> all = new TreeMap<>(current());
        wanted.forEach((topic, filter) -> {
            if (pending.contains(topic) || !all.containsKey(subscribed(topic))) {
                all.put(subscribed(topic), filter);
            }
        });
        return all;
    }

    private String nameFor(Map<String, String> subscriptions) {
        String id = client.id();
        if (!membersMayDiffer()) {
            return id;
        }
        CRC32C hash = new CRC32C();
        hash.update((id + subscriptions).getBytes(StandardCharsets.UTF_8));
        return id.substring(0, Math.min(id.length(), MAX_ID_CHARS))
                + UnnamedFilter.CLIENT_ID_END
                + HexFormat.of().toHexDigits((int) hash.getValue());
    }

    private CompletableFuture<Boolean> subscribe(Map<String, String> subscriptions, boolean replace) {
        needsAttempts |=
                profile.newGroupAttempts() > 0 && client.image().group(group).isEmpty();
        String member = nameFor(subscriptions);
        boolean newFilter =
                membersMayDiffer() && pending.stream().anyMatch(topic -> !FilterSyntax.ALL.equals(wanted.get(topic)));
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder()
                .setGroup(group)
                .setMember(member)
                .setMode(GroupMode.SHARED)
                .setMayStandBy(!profile.strictJoin())
                .setStandby(!profile.strictJoin()
                        && client.image()
                                .group(group)
                                .filter(ConsumerGroup::isAssigned)
                                .isPresent())
                .setPartial(!declared)
                .setIdle(filtersFollowReceives && !confirmed && pending.isEmpty() && member.equals(name))
                .setNewVersion(replace);
        confirmed = false;
        if (profile.strictJoin()) {
            request.setOrderly(false);
        }
        subscriptions.forEach((topic, filter) -> request.addSubscriptions(
                Subscription.newBuilder().setTopic(topic).setFilter(filter)));
        return client.call(Request.of(ApiKey.SUBSCRIBE, request.build()))
                .thenCompose(response -> {
                    if (response.header().getOutdated()) {
                        outdated = !confirmed;
                        return DONE;
                    }
                    String former = member.equals(name) ? null : name;
                    name = member;
                    joined = true;
                    if (newFilter) {
                        keepUntilMs = client.nowMs() + profile.keepUnmatchedMs();
                    }
                    pending.removeIf(topic -> Objects.equals(wanted.get(topic), subscriptions.get(subscribed(topic))));
                    nextAtMs = client.nowMs() + response.header().getSessionMs() / 4;
                    return unsubscribe(former)
                            .thenCompose(left -> catchUp(response.header().getVersion()));
                })
                .whenComplete((done, thrown) -> {
                    if (thrown != null) {
                        joined &= Futures.isUnavailable(thrown);
                        nextAtMs = client.nowMs() + RETRY_MS;
                    }
                });
    }

    private CompletableFuture<Boolean> catchUp(long version) {
        return needsAttempts || isBehind(version)
                ? imageWith(version, MAX_CATCH_UPS).thenCompose(this::setAttempts)
                : DONE;
    }

    private boolean isBehind(long version) {
        return client.image().group(group).map(ConsumerGroup::version).orElse(0L) < version
                || wanted.entrySet().stream().anyMatch(each -> version(each.getKey(), each.getValue()) == 0);
    }

    /**
     * The leader has just accepted the subscription, so a node that lags gets about as long as that request had, or as long as a
     * receive waits. While the metadata keeps changing, such a node never has the newest image; one with the subscription is enough.
     */
    private CompletableFuture<MetadataImage> imageWith(long version, int attempts) {
        return client.catchUp().exceptionallyCompose(thrown -> {
            if (!isBehind(version)) {
                return CompletableFuture.completedFuture(client.image());
            }
            if (!client.isOpen() || (attempts <= 1 && client.nowMs() >= awaitedUntilMs)) {
                return CompletableFuture.failedFuture(thrown);
            }
            // In an outage the attempts fail at once.
            CompletableFuture<Integer> paused = new CompletableFuture<>();
            var unused = client.later(CATCH_UP_PAUSE_MS, () -> paused.complete(attempts - 1));
            return paused.thenCompose(left -> imageWith(version, left));
        });
    }

    /** A group that the consumer creates gets its profile's number of attempts, unless an operator has configured it. */
    private CompletableFuture<Boolean> setAttempts(MetadataImage image) {
        if (!needsAttempts || image.groupSettings().containsKey(group)) {
            needsAttempts = false;
            return CompletableFuture.completedFuture(true);
        }
        AlterGroupRequest request = AlterGroupRequest.newBuilder()
                .setGroup(group)
                .setChange(GroupSettings.newBuilder().setMaxAttempts(profile.newGroupAttempts()))
                .build();
        return client.node()
                .callAsNode(client.loop(), Request.of(ApiKey.ALTER_GROUP, request))
                .thenApply(altered -> {
                    needsAttempts = false;
                    return true;
                });
    }
}
