package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which partition mirrors which queue of a topic. The assignment is stored with the partitions, so it does not change when a
 * broker is down or a queue is added.
 *
 * @param topic as RocketMQ names it
 * @param links the assigned queues, in order; also those of a broker that is down
 * @param unassigned the source's queues that no mirror has seen yet
 * @param free the partitions that mirror nothing, with their positions
 */
record Layout(String topic, List<Link> links, List<SourceQueue> unassigned, Map<Integer, Position> free) {
    /** A queue, its partition, and how far the mirror was when this was read. */
    record Link(String topic, SourceQueue queue, TargetPartition partition, Position position) {
        @Override
        public String toString() {
            return "queue " + queue + " of topic " + topic;
        }
    }

    /** Changes nothing. */
    static Layout read(Target target, String topic, List<SourceQueue> queues) {
        SortedMap<SourceQueue, Link> links = new TreeMap<>();
        Map<Integer, Position> free = new TreeMap<>();
        TopicDescription here =
                target.admin().describeTopic(TopicNames.toNative(topic)).orElse(null);
        for (int i = 0; here != null && i < here.partitions().size(); i++) {
            TargetPartition partition = new TargetPartition(target, here, i);
            Position position = partition.locate(null);
            SourceQueue queue = position.queue();
            if (queue == null) {
                free.put(i, position);
            } else if (links.put(queue, new Link(topic, queue, partition, position)) != null) {
                throw new MigrationException("two partitions of topic " + topic + " mirror queue " + queue
                        + "; delete the topic here and mirror it again, with one mirror");
            }
        }
        return new Layout(
                topic,
                List.copyOf(links.values()),
                queues.stream().filter(queue -> !links.containsKey(queue)).toList(),
                free);
    }

    /** Each queue's partition. A new queue gets the lowest free one. */
    Map<SourceQueue, Integer> assignment() {
        Map<SourceQueue, Integer> assignment = new HashMap<>();
        links.forEach(link -> assignment.put(link.queue(), link.partition().partition()));
        Set<Integer> taken = new HashSet<>(assignment.values());
        int next = 0;
        for (SourceQueue queue : unassigned) {
            while (!taken.add(next)) {
                next++;
            }
            assignment.put(queue, next);
        }
        return assignment;
    }

    /** Creates or grows the topic as needed, and stores the assignment. Returns all links. */
    List<Link> assign(Source source, Target target) {
        List<Link> all = new ArrayList<>(links);
        if (!unassigned.isEmpty()) {
            TopicDescription here = ensure(source, target, links.size() + unassigned.size());
            Map<SourceQueue, Integer> assignment = assignment();
            for (SourceQueue queue : unassigned) {
                int next = Objects.requireNonNull(assignment.get(queue));
                TargetPartition partition = new TargetPartition(target, here, next);
                Position position = free.getOrDefault(next, Position.NONE).at(queue, source.start(topic, queue));
                partition.checkpoint(position);
                all.add(new Link(topic, queue, partition, position));
            }
        }
        requireOtherCluster(source, target, topic, all.stream().map(Link::queue).toList());
        return all;
    }

    /** A source that has this cluster's checkpoints is this cluster, and each copy would be copied again. */
    static void requireOtherCluster(Source source, Target target, String topic, List<SourceQueue> queues) {
        if (queues.stream()
                .anyMatch(queue -> queue.broker().equals(Routes.BROKER)
                        && source.offset(target.checkpointGroup(), topic, queue) >= 0)) {
            throw new IllegalArgumentException(
                    "--from names this RaftMQ cluster itself; give it RocketMQ's name server");
        }
    }

    private TopicDescription ensure(Source source, Target target, int partitions) {
        String name = TopicNames.toNative(topic);
        TopicDescription here = target.admin().describeTopic(name).orElse(null);
        if (here == null) {
            return CopiedSettings.createTopic(
                    source, target, topic, unassigned.get(0).broker(), partitions);
        }
        return here.partitions().size() >= partitions
                ? here
                : target.admin().alterTopic(name, partitions, TopicSettings.defaults());
    }
}
