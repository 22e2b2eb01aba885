package io.raftmq.client.routing;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the topics in use. A wrong one heals from the answer that shows it: a hint is applied at once, and what
 * has no hint causes one refresh, however many ask for it. Thread-safe; never blocks.
 */
public final class Routes {
    /** Brokers refuse to tell of more at once. */
    private static final int MOST_TOPICS = 1_000;
    /** No election takes so long. */
    private static final long LEADERS_MISSED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How often consumers ask whether their topics have appeared, grown or gone. */
    private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** A response costs its node time for each partition, so refreshes are this far apart for each full hundred. */
    private static final long REFRESH_APART_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    /** A refresh of at most a tenth of the partitions may be ten times as frequent. */
    private static final int SMALL_PART = 10;

    private final Connections connections;
    private final Nodes nodes;
    private final long maxAgeNanos;
    private final LongSupplier refreshClock;
    private final ConcurrentHashMap<String, TopicRoute> topics = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, CompletableFuture<TopicRoute>> lookups = new ConcurrentHashMap<>();
    private final Depositions depositions = new Depositions();
    private final RetryPace retries = new RetryPace(System.nanoTime());
    private @Nullable CompletableFuture<?> refresh;
    private long refreshApartNanos;

    /** The last node that denied leading a partition, and knew no other leader. */
    private @Nullable Endpoint lastDenier;
    /** Topics with a request that has found no leader since the last refresh. */
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();

    private @Nullable CompletableFuture<?> awaitedRefresh;
    private long awaitedRefreshNanos;
    /** When each watched topic was last asked for. */
    private final Map<String, Long> watchedNanos = new HashMap<>();
    /** Every known node is down or belongs to another cluster, and at least one does. */
    private volatile boolean clusterReplaced;

    private volatile boolean autoCreatesTopics;
    private volatile int featureLevel;

    /** Since when answers have told of partitions without a leader; 0: the last one did not. */
    private volatile long missingSinceNanos;

    private volatile long refreshedNanos;

    public Routes(Connections connections, ClientOptions options) {
        this(connections, options, System::nanoTime);
    }

    /** @param refreshClock nanoseconds; it times the refreshes and nothing else */
    Routes(Connections connections, ClientOptions options, LongSupplier refreshClock) {
        this.refreshClock = refreshClock;
        this.refreshedNanos = refreshClock.getAsLong();
        this.connections = connections;
        this.nodes = new Nodes(options.bootstrap().stream().map(Endpoint::parse).toList());
        this.maxAgeNanos = options.metadataMaxAge().toNanos();
    }

    public Nodes nodes() {
        return nodes;
    }

    /** Whether the cluster creates a topic at its first message, as last heard. Older brokers do not tell. */
    public boolean autoCreatesTopics() {
        return autoCreatesTopics;
    }

    /** The cluster's feature level, as last heard. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Refreshes these topics in the background, existing or not, unless that was done a moment ago. */
    public void watch(Collection<String> names) {
        long now = System.nanoTime();
        List<String> due = new ArrayList<>();
        synchronized (watchedNanos) {
            watchedNanos.values().removeIf(asked -> now - asked > WATCH_NANOS);
            for (String name : names) {
                if (watchedNanos.putIfAbsent(name, now) == null) {
                    due.add(name);
                }
            }
        }
        var unused = refresh(due);
    }

    /** Asks one node for these topics, existing or not. */
    public CompletableFuture<?> refresh(List<String> names) {
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (int from = 0; from < names.size(); from += MOST_TOPICS) {
            asked.add(ask(names.subList(from, Math.min(names.size(), from + MOST_TOPICS)), false));
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new));
    }

    /** A leader's failure. A foreign node at its address is final only if no node of this client's cluster is left. */
    public RequestException weighed(RequestException failure) {
        if (failure.code() != FailureCode.WRONG_CLUSTER) {
            return failure;
        }
        refresh();
        return clusterReplaced ? failure : failure.elsewhere();
    }

    /** The route at hand, or null if the topic has not been looked up. An old one is refreshed in the background. */
    public @Nullable TopicRoute cached(String topic) {
        TopicRoute route = topics.get(topic);
        if (route != null && refreshClock.getAsLong() - refreshedNanos > maxAgeNanos) {
            refresh();
        }
        return route;
    }

    /** As {@link #cached}, without a look at the clock: for who has just called that. */
    public @Nullable TopicRoute peek(String topic) {
        return topics.get(topic);
    }

    /** Where the leader listens, or null if there is none that is known. */
    public @Nullable Endpoint leader(TopicRoute route, int partition) {
        int nodeId = route.leader(partition);
        if (nodeId == TopicRoute.NO_LEADER) {
            awaited.add(route.name());
            return null;
        }
        return nodes.endpoint(nodeId);
    }

    /**
     * Asks one node, once, for a topic that is not in the cache; those who ask meanwhile share the answer.
     *
     * @param create whether the cluster may create it
     * @return fails with UNKNOWN_TOPIC if there is none
     */
    public CompletableFuture<TopicRoute> lookUp(String topic, boolean create) {
        CompletableFuture<TopicRoute> mine = new CompletableFuture<>();
        CompletableFuture<TopicRoute> running = lookups.putIfAbsent(topic + (create ? "+" : ""), mine);
        if (running != null) {
            return running;
        }
        String key = topic + (create ? "+" : "");
        Completion.then(
                ask(List.of(topic), create),
                answer -> {
                    lookups.remove(key, mine);
                    TopicRoute route = topics.get(topic);
                    if (route == null) {
                        mine.completeExceptionally(whyMissing(topic, answer));
                    } else {
                        mine.complete(route);
                    }
                },
                failure -> {
                    lookups.remove(key, mine);
                    mine.completeExceptionally(failure);
                });
        return mine;
    }

    private static RequestException whyMissing(String topic, MetadataResponse answer) {
        for (TopicInfo info : answer.getTopicsList()) {
            if (info.getName().equals(topic) && info.getError() == ErrorCode.FORBIDDEN.id()) {
                return RequestException.forbiddenTopic(topic);
            }
            if (info.getName().equals(topic) && !info.getErrorMessage().isEmpty()) {
                return RequestException.result(info.getError(), info.getErrorMessage());
            }
            if (info.getName().equals(topic) && info.getError() != 0) {
                return RequestException.result(
                        info.getError(), "topic " + topic + ": " + ErrorCode.of(info.getError()));
            }
        }
        return RequestException.result(ErrorCode.UNKNOWN_TOPIC.id(), "there is no topic " + topic);
    }

    /** Asks for all routes in use again, unless that is in flight or, with many partitions, has just been done. */
    public synchronized void refresh() {
        if (!mayRefresh()) {
            refreshAwaited();
            return;
        }
        awaited.clear();
        refreshApartNanos = apartNanos(topics.keySet());
        refresh = refresh(List.copyOf(topics.keySet())).thenRun(() -> refreshedNanos = refreshClock.getAsLong());
    }

    /** Topics that are a small part of all routes do not wait for the next full refresh. */
    private void refreshAwaited() {
        long now = refreshClock.getAsLong();
        long apart = refreshApartNanos / SMALL_PART;
        if (apart < REFRESH_APART_NANOS
                || (awaitedRefresh != null && (!awaitedRefresh.isDone() || now - awaitedRefreshNanos < apart))) {
            return;
        }
        List<String> names = new ArrayList<>(awaited);
        awaited.clear();
        awaitedRefreshNanos = now;
        awaitedRefresh = refresh(apartNanos(names) <= apart ? names : List.of());
    }

    private long apartNanos(Collection<String> names) {
        long partitions = 0;
        for (String name : names) {
            TopicRoute route = topics.get(name);
            partitions += route == null ? 0 : route.partitions().size();
        }
        return partitions / 100 * REFRESH_APART_NANOS;
    }

    private synchronized boolean mayRefresh() {
        return refresh == null || (refresh.isDone() && refreshClock.getAsLong() - refreshedNanos >= refreshApartNanos);
    }

    /** The same, of another node than the last one, which may have heard more. */
    public synchronized void refreshElsewhere() {
        if (mayRefresh()) {
            nodes.askAnotherAlive(nodes.any());
            refresh();
        }
    }

    /**
     * A node is asked and says nothing: others are asked who leads, in turn. Once they say that it lost a partition since it was last
     * heard, the cluster has given it up, and so does this client; until then it may be busy and nothing else.
     */
    public void silent(Endpoint node, long sinceNanos) {
        if (depositions.since(node, sinceNanos)) {
            connections.abandon(node, sinceNanos, "is unresponsive, and its partitions have new leaders");
            return;
        }
        synchronized (this) {
            nodes.askAnother(node);
            refresh = null; // whoever is asked already may be silent as well, or know nothing new
        }
        refresh();
    }

    /** What the cluster says about the topics; an empty list asks for all. The answer is learned. */
    public CompletableFuture<MetadataResponse> ask(List<String> names, boolean create) {
        Endpoint node = nodes.any();
        MetadataRequest request = MetadataRequest.newBuilder()
                .addAllTopics(names)
                .setAutoCreate(create)
                .build();
        return connections.send(node, ApiKey.METADATA, request).handle((reply, failure) -> {
            if (failure != null) {
                RequestException why = nodes.weighed(node, RequestException.of(failure));
                if (why.code() != FailureCode.CLOSED) {
                    nodes.skip(node);
                }
                if (why.code() == FailureCode.WRONG_CLUSTER && why.retry() == ErrorCode.Retry.NEVER) {
                    clusterReplaced = true;
                }
                throw why;
            }

            clusterReplaced = false;
            nodes.served(node);
            if (!learn(reply.header(), names) || hasLongMissedLeaders(reply.header())) {
                nodes.askAnotherAlive(node);
            }
            return reply.header();
        });
    }

    /** Whether who is asked may have heard nothing for a while: it goes on telling of partitions that nobody leads. */
    private boolean hasLongMissedLeaders(MetadataResponse answer) {
        boolean missing = answer.getTopicsList().stream()
                .anyMatch(topic -> topic.getPartitionsList().stream()
                        .anyMatch(partition -> partition.getLeader() == TopicRoute.NO_LEADER));
        long since = missingSinceNanos;
        boolean forLong = missing && since != 0 && System.nanoTime() - since > LEADERS_MISSED_NANOS;
        if (!missing || forLong) {
            missingSinceNanos = 0;
        } else if (since == 0) {
            missingSinceNanos = System.nanoTime(); // a client may have asked nothing for minutes before
        }
        return forLong;
    }

    /** Answers false if a topic was made anew, and who told this has not heard of it. */
    private boolean learn(MetadataResponse answer, List<String> asked) {
        autoCreatesTopics = answer.getAutoCreateTopics();
        featureLevel = answer.getFeatureLevel();
        boolean upToDate = true;
        nodes.learn(answer);
        for (TopicInfo info : answer.getTopicsList()) {
            if (info.getError() == 0 && info.getPartitionsCount() > 0) {
                if (asked.contains(info.getName()) || topics.containsKey(info.getName())) {
                    TopicRoute now = topics.merge(
                            info.getName(),
                            TopicRoute.of(info),
                            (known, heard) ->
                                    heard.uid() < known.uid() ? known : replaced(known, heard.mergedOver(known)));
                    upToDate &= now.uid() == info.getUid();
                }
            } else if (info.getError() == ErrorCode.UNKNOWN_TOPIC.id()) {
                topics.remove(info.getName());
            }
        }
        return upToDate;
    }

    /**
     * Learns from a failed request to a partition's leader.
     *
     * @param asked the node that failed or refused
     * @return whether another leader is known now, so that it may be asked at once
     */
    public boolean heal(String topic, int partition, Endpoint asked, RequestException failure) {
        LeaderHint hint = failure.leader();
        if (hint != null && hint.getNodeId() >= 0) {
            nodes.learn(hint);
            topics.computeIfPresent(topic, (name, route) -> hinted(route, partition, hint));
        }
        TopicRoute known = topics.get(topic);
        Endpoint leader = known == null ? null : leader(known, partition);
        if (leader != null && !leader.equals(asked)) {
            return true;
        }
        topics.computeIfPresent(topic, (name, route) -> route.doubting(partition));
        if (failure.code() == FailureCode.UNKNOWN_TOPIC) {
            refreshElsewhere(); // who told the topic's id may not have heard that it was made anew
        } else {
            leaveSource(asked, failure);
            awaited.add(topic);
            refresh();
        }
        return false;
    }

    /** A node that does not serve may be cut off from those that know better, and so may one that keeps naming it as the leader. */
    private synchronized void leaveSource(Endpoint asked, RequestException failure) {
        boolean denies = failure.code() == FailureCode.NOT_LEADER;
        if (denies && asked.equals(lastDenier) && !asked.equals(nodes.any()) && mayRefresh()) {
            nodes.askAnotherAlive(nodes.any());
        } else {
            nodes.skip(asked);
        }
        lastDenier = denies ? asked : lastDenier;
    }

    /** Lengthens a backoff while hundreds of this client's requests wait for a leader. A retry to a new leader does not wait. */
    public Duration paced(Duration backoff) {
        return backoff.isZero() ? backoff : retries.reserve(backoff, System.nanoTime());
    }

    private TopicRoute replaced(TopicRoute older, TopicRoute newer) {
        depositions.note(older, newer, nodes, System.nanoTime());
        return newer;
    }

    private TopicRoute hinted(TopicRoute route, int partition, LeaderHint hint) {
        TopicRoute changed = route.with(partition, hint);
        if (changed == null) {
            return route;
        }
        depositions.note(route.leader(partition), hint.getNodeId(), nodes, System.nanoTime());
        return changed;
    }
}
