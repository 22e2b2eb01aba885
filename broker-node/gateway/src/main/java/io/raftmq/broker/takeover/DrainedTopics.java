package io.raftmq.broker.takeover;

import io.netty.channel.EventLoop;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.partition.decide.SealDecider;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DiskFullPolicy;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.RetentionTimes;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicAttributes;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.store.threads.Periodic;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the drained retry and dead-letter topics of classic groups without members, once this node has used half of its replica
 * limit. They would otherwise leave no room for those of new groups. A group's next failed message creates its topic again.
 */
public final class DrainedTopics implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DrainedTopics.class);
    private static final long ROUND_MS = 2_000;
    private static final int PER_ROUND = 64;

    private final GatewayServices node;
    private final Partitions partitions;
    private final int replicaLimit;
    private final EventLoop loop;
    private final Deque<Topic> unvisited = new ArrayDeque<>();
    private final Periodic rounds;

    public DrainedTopics(GatewayServices node, Partitions partitions, ScheduledExecutorService timer) {
        this.node = node;
        this.partitions = partitions;
        replicaLimit = node.config().limits().replicaLimit();
        loop = node.loops().next();
        rounds = Periodic.start(timer, this::round, ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    private void round() {
        if (unvisited.isEmpty()) {
            node.api().image().topics().values().stream()
                    .filter(topic -> SystemTopic.groupOf(topic.name()) != null)
                    .forEach(unvisited::add);
        }
        for (int visited = 0; visited < PER_ROUND && !unvisited.isEmpty(); ) {
            Topic topic = unvisited.remove();
            PartitionRuntime partition = partitions.get(topic.group(0));
            if (partition != null && partition.status().leads()) {
                partition.whileLeading(leader -> visit(topic, partition, leader));
                visited++;
            }
        }
    }

    /** A step that fails is repeated by a later visit, of this leader or the next. */
    private void visit(Topic topic, PartitionRuntime partition, LeaderContext visitor) {
        SealDecider sealing = visitor.leader().sealing();
        String group = Objects.requireNonNull(SystemTopic.groupOf(topic.name()));
        if (sealing.isSealed()) {
            delete(topic);
        } else if (2L * partitions.all().size() >= replicaLimit
                && isDisposable(topic, group)
                && isDrained(topic, group, visitor)) {
            DescribeGroupRequest request =
                    DescribeGroupRequest.newBuilder().setGroup(group).build();
            var unused = node.callAsNode(loop, Request.of(ApiKey.DESCRIBE_GROUP, request))
                    .thenAccept(described -> {
                        if (described.header().getMembersCount() == 0) {
                            partition.whileLeading(leader -> seal(topic, group, leader));
                        }
                    });
        }
    }

    /** Dead letters stay until retention deletes them, even if their own group has read them. */
    private static boolean isDrained(Topic topic, String group, LeaderContext leader) {
        return leader.leader().sealing().isDrained(group)
                && (SystemTopic.RETRY.matches(topic.name())
                        || leader.machine().logStartOffset() == leader.machine().endOffset());
    }

    private boolean isDisposable(Topic topic, String group) {
        MetadataImage image = node.api().image();
        return image.group(group)
                        .filter(known -> known.classic() && !known.takenOver())
                        .isPresent()
                && image.topic(topic.uid())
                        .filter(now -> now.partitions() == 1
                                && !now.config().localRetention().isOn()
                                && now.config().attributes().equals(TopicAttributes.NONE)
                                && now.config().diskFullPolicy() == DiskFullPolicy.DISK_FULL_DEFAULT
                                && (SystemTopic.RETRY.matches(now.name())
                                        || now.config().retentionMs() == TopicConfig.DEFAULT_RETENTION_MS
                                        || now.config().retentionMs()
                                                == RetentionTimes.longer(
                                                        TopicConfig.DEFAULT_RETENTION_MS,
                                                        node.config()
                                                                .topicDefaults()
                                                                .retentionMs())))
                        .isPresent();
    }

    private void seal(Topic topic, String reader, LeaderContext leader) {
        if (isDrained(topic, reader, leader)
                && leader.leader().sealing().seal(reader, leader.nowMs()) instanceof Decision.Await<Boolean> seal) {
            seal.entry().whenSettled(outcome -> {
                if (outcome == Outcome.APPLIED) {
                    delete(topic);
                }
            });
        }
    }

    private void delete(Topic topic) {
        if (node.api()
                .image()
                .topic(topic.uid())
                .filter(now -> now.partitions() == 1)
                .isPresent()) {
            DeleteTopicRequest request = DeleteTopicRequest.newBuilder()
                    .setName(topic.name())
                    .setUid(topic.uid())
                    .setMaxPartitions(1)
                    .build();
            var unused = node.callAsNode(loop, Request.of(ApiKey.DELETE_TOPIC, request))
                    .thenRun(() -> LOG.info(
                            "deleted topic {} to free its replicas: it was drained, and its group had no members",
                            topic.name()));
        }
    }

    @Override
    public void close() {
        rounds.cancel();
    }
}
