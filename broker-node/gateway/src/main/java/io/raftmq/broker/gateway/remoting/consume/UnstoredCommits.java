package io.raftmq.broker.gateway.remoting.consume;

import io.netty.channel.EventLoop;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queues whose leaders may have deferred a commit that came through this node, so that it can be stored when a member leaves.
 * Thread-safe.
 */
final class UnstoredCommits {
    private static final Logger LOG = LoggerFactory.getLogger(UnstoredCommits.class);

    /** By then the leader has stored the commit by itself. */
    private static final Duration KEEP = Duration.ofSeconds(5);

    /** Queries share the peer links with forwarded sends, which a full link refuses. A group can have thousands of queues. */
    private static final int MAX_QUERIES = 256;

    private final GatewayContext context;
    private final CallWindow queries;
    private final EventLoop loop;
    private final Map<String, Map<Queue, Commit>> byGroup = new HashMap<>();

    private record Queue(long topicUid, int partition) {}

    private static final class Commit {
        final long atNanos = System.nanoTime();

        @Nullable
        CompletableFuture<?> stored;
    }

    UnstoredCommits(GatewayContext context) {
        this.context = context;
        this.loop = context.node().loops().next();
        this.queries = new CallWindow(loop, MAX_QUERIES, KEEP, System::nanoTime);
        context.every(KEEP, loop, this::evict);
    }

    synchronized void add(String group, long topicUid, int partition) {
        byGroup.computeIfAbsent(group, absent -> new HashMap<>()).put(new Queue(topicUid, partition), new Commit());
    }

    /** Completes on any thread, once each leader has stored the group's offset or has failed to. */
    synchronized CompletableFuture<?> store(String group) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        byGroup.getOrDefault(group, Map.of()).forEach((queue, commit) -> {
            if (commit.stored == null) {
                commit.stored = store(group, queue.topicUid(), queue.partition());
            }
            all.add(commit.stored);
        });
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    /** A leader stores an offset before it responds to a query for it. */
    CompletableFuture<?> store(String group, long topicUid, int partition) {
        MetadataImage image = context.node().api().image();
        if (!context.open().getAsBoolean()
                || image.topic(topicUid).isEmpty()
                || !image.group(group).map(ConsumerGroup::classic).orElse(true)) {
            return CompletableFuture.completedFuture(false);
        }
        ClassicQueueRequest query = ClassicQueueRequest.newBuilder()
                .setAction(ClassicAction.CLASSIC_QUERY)
                .setGroup(group)
                .setTopicUid(topicUid)
                .setPartition(partition)
                .build();
        return queries.submit(() -> context.node()
                        .callAsNode(
                                loop, Request.of(ApiKey.CLASSIC_QUEUE, query).withTimeout(PullPositions.TIMEOUT)))
                .handle((response, thrown) -> {
                    if (thrown != null) {
                        LOG.debug(
                                "group {}: its offset in {}/{} may not be stored", group, topicUid, partition, thrown);
                    }
                    return thrown == null;
                });
    }

    private synchronized void evict() {
        long now = System.nanoTime();
        byGroup.values().forEach(queues -> queues.values().removeIf(commit -> now - commit.atNanos > KEEP.toNanos()));
        byGroup.values().removeIf(Map::isEmpty);
    }
}
