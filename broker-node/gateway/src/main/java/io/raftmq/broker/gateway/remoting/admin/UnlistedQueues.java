package io.raftmq.broker.gateway.remoting.admin;

import io.netty.channel.EventLoop;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.QueueCounts;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.DescribePartitionResponse;
import io.raftmq.client.wire.proto.GroupUsage;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps messages from being stranded in the queues beyond a topic's read count, which classic consumers do not know of. Those that
 * are still written are reported. Retired ones, beyond the write count too, are listed again if they get a message: from a timer, a
 * transaction, a native producer or an old route.
 */
final class UnlistedQueues {
    private static final Logger LOG = LoggerFactory.getLogger(UnlistedQueues.class);
    private static final Duration ROUND = Duration.ofSeconds(2);

    private final GatewayServices node;
    private final EventLoop loop;

    /** The sum of the retired queues' end offsets in the last round. Broadcasting consumers show no lag. Owned by the loop. */
    private final Map<Topic, Long> retiredEnds = new HashMap<>();

    /** Where queues ended just before this node retired them, until the next round. */
    private final Map<GroupId, Long> endsWhenRetired = new ConcurrentHashMap<>();

    private CompletableFuture<?> round = CompletableFuture.completedFuture(true);

    /** @param lagging the groups that have unconsumed messages there, and may depend on routes */
    private record Queue(int id, long end, List<GroupUsage> lagging) {}

    private UnlistedQueues(GatewayServices node) {
        this.node = node;
        this.loop = node.loops().next();
    }

    static UnlistedQueues watch(GatewayContext context) {
        UnlistedQueues queues = new UnlistedQueues(context.node());
        context.every(ROUND, queues.loop, queues::startRound);
        return queues;
    }

    /** Fails if a group has unconsumed messages in a queue that the new counts would take out of the routes. */
    CompletableFuture<?> requireDrained(Topic topic, QueueCounts wanted, EventLoop caller) {
        int from = wanted.read() < topic.readQueues() ? wanted.read() : wanted.inUse();
        return read(topic, from, QueueCounts.of(topic).inUse(), caller).thenAccept(queues -> {
            for (Queue queue : queues) {
                if (!queue.lagging().isEmpty()) {
                    throw new RefusedException(
                            ResponseCode.INVALID_PARAMETER,
                            backlog(topic, queue, queue.lagging().get(0))
                                    + "; lower only the write queues first, and the read queues once the group has caught up");
                }
            }
            queues.stream()
                    .filter(queue -> queue.id() >= wanted.inUse())
                    .forEach(queue -> endsWhenRetired.put(topic.group(queue.id()), queue.end()));
        });
    }

    private void startRound() {
        if (round.isDone()) {
            List<Topic> topics = node.api().image().topics().values().stream()
                    .filter(topic -> topic.readQueues() < topic.partitions())
                    .toList();
            retiredEnds.keySet().retainAll(Set.copyOf(topics));
            // What fails is repeated in the next round.
            round = FanOut.each(
                    topics,
                    loop,
                    topic -> read(topic, topic.readQueues(), topic.partitions(), loop)
                            .thenAccept(queues -> check(topic, queues))
                            .handle((checked, thrown) -> true));
        }
    }

    private void check(Topic topic, List<Queue> queues) {
        long ends = 0;
        boolean owed = false;
        for (Queue queue : queues) {
            if (queue.id() < topic.writeQueues()) {
                queue.lagging().forEach(group -> report(topic, queue, group));
            } else {
                ends += queue.end();
                Long retiredAt = endsWhenRetired.remove(topic.group(queue.id()));
                owed |= !queue.lagging().isEmpty() || (retiredAt != null && queue.end() > retiredAt);
            }
        }
        Long before = retiredEnds.putIfAbsent(topic, ends);
        if (owed || (before != null && ends > before)) {
            AlterTopicRequest all = AlterTopicRequest.newBuilder()
                    .setName(topic.name())
                    .setChange(TopicSettingsChange.newBuilder().setReadQueues(0))
                    .build();
            var unused = node.callAsNode(loop, Request.of(ApiKey.ALTER_TOPIC, all))
                    .thenRun(() -> LOG.warn(
                            "topic {} has {} read queues again, because a retired queue has messages to deliver",
                            topic.name(),
                            topic.partitions()));
        }
    }

    private void report(Topic topic, Queue queue, GroupUsage group) {
        node.refusals()
                .report(
                        new Refusal(
                                Refusal.Kind.SUBSCRIPTION,
                                "rocketmq",
                                group.getGroup(),
                                topic.name(),
                                "(all)",
                                backlog(topic, queue, group) + ", which is not among its read queues",
                                "Raise the read queues to " + topic.writeQueues()
                                        + " with mqadmin updateTopic. To keep the order of keys, first let the consumers finish what was sent before the topic grew."));
    }

    private static String backlog(Topic topic, Queue queue, GroupUsage group) {
        return "group " + group.getGroup() + " has " + Counts.of(group.getLag(), "unconsumed message") + " in queue "
                + queue.id() + " of topic " + topic.name();
    }

    private CompletableFuture<List<Queue>> read(Topic topic, int from, int to, EventLoop caller) {
        return FanOut.each(IntStream.range(from, to).boxed().toList(), caller, id -> {
            DescribePartitionRequest request = DescribePartitionRequest.newBuilder()
                    .setTopicUid(topic.uid())
                    .setPartition(id)
                    .build();
            return node.callAsNode(caller, Request.of(ApiKey.DESCRIBE_PARTITION, request))
                    .thenApply(response -> queue(id, response.header()));
        });
    }

    private Queue queue(int id, DescribePartitionResponse partition) {
        return new Queue(
                id,
                partition.getEndOffset(),
                partition.getGroupsList().stream()
                        .filter(group -> group.getLag() > 0
                                && !Catalog.isNative(node.api().image(), group.getGroup()))
                        .toList());
    }
}
