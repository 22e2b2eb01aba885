package io.raftmq.meta.placement;

import io.raftmq.client.wire.proto.PlanRebalanceResponse;
import io.raftmq.client.wire.proto.RebalanceMove;
import io.raftmq.client.wire.proto.RebalanceNode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Plans a rebalance in three steps: spread each partition over the racks, even out the nodes' replica counts without undoing that,
 * then even out their preferred leaders. It balances replicas, not bytes, and plans only copies that fit.
 * Every change reduces a sum of squares, so the passes end.
 * One instance makes one plan.
 */
public final class Rebalancer {
    /** Passes first make the changes that also even out the partition's topic: the least difference in its counts. */
    private static final int[] TOPIC_GAPS = {2, 1, Integer.MIN_VALUE};

    /** A partition that may move; {@code to} is changed in place. */
    private record Item(Topic topic, Partition partition, List<Integer> from, List<Integer> to) {}

    private record Swap(int from, int to, int rackGain, int gap) {}

    /** Replicas or preferred leaders by node, in all and by topic. */
    private static final class Counts {
        private final Map<Integer, Integer> all = new HashMap<>();
        private final Map<Long, Map<Integer, Integer>> byTopic = new HashMap<>();

        void add(Topic topic, int node, int delta) {
            all.merge(node, delta, Integer::sum);
            byTopic.computeIfAbsent(topic.uid(), uid -> new HashMap<>()).merge(node, delta, Integer::sum);
        }

        void move(Topic topic, int from, int to) {
            add(topic, from, -1);
            add(topic, to, 1);
        }

        int of(int node) {
            return all.getOrDefault(node, 0);
        }

        /** Whether one less on {@code from} and one more on {@code to} is more even. */
        boolean improves(Topic topic, int from, int to, int topicGap) {
            if (of(from) - of(to) < 2) {
                return false;
            }
            Map<Integer, Integer> own = byTopic.getOrDefault(topic.uid(), Map.of());
            return own.getOrDefault(from, 0) - own.getOrDefault(to, 0) >= topicGap;
        }
    }

    private final MetadataImage image;
    private final NodeReports reports;
    private final ReplicaCapacity capacity;
    private final Map<Integer, Node> nodes = new LinkedHashMap<>();
    private final List<Item> items = new ArrayList<>();
    private final Counts replicas = new Counts();
    private final Counts leaders = new Counts();

    public Rebalancer(MetadataImage image, NodeReports reports) {
        this.image = image;
        this.reports = reports;
        capacity = new ReplicaCapacity(image, reports);
        image.nodes().values().stream()
                .filter(node ->
                        node.takesReplicas() && node.alive() && !image.sites().isStandby(node))
                .forEach(node -> nodes.put(node.id(), node));
        for (Partition partition : image.partitions().values()) {
            Topic topic = image.topic(partition.id().topicUid()).orElseThrow();
            List<Integer> goal = partition.goal().stream().map(Replica::node).toList();
            goal.forEach(node -> replicas.add(topic, node, 1));
            leaders.add(topic, goal.get(0), 1);
            if (isMovable(partition)) {
                items.add(new Item(topic, partition, goal, new ArrayList<>(goal)));
            }
        }
    }

    /** Adds at most {@code maxMoves} moves to the response, and each node's counts before and after them. */
    public void plan(int maxMoves, PlanRebalanceResponse.Builder plan) {
        Map<Integer, Integer> replicasBefore = Map.copyOf(replicas.all);
        Map<Integer, Integer> leadersBefore = Map.copyOf(leaders.all);
        repeat(item -> sharesRack(item) && moveReplica(item, nodes.values(), swap -> swap.rackGain() > 0));
        double mean = nodes.keySet().stream().mapToInt(replicas::of).average().orElse(0);
        for (int gap : TOPIC_GAPS) {
            evenOut(gap, count -> count > mean, count -> count < mean); // this copies the least
        }
        for (int gap : TOPIC_GAPS) {
            evenOut(gap, count -> true, count -> true);
        }
        for (int gap : TOPIC_GAPS) {
            repeat(item -> moveLeader(item, gap));
        }
        for (Item item : items) {
            if (plan.getMovesCount() >= maxMoves) {
                undo(item);
            } else if (!item.to().equals(item.from())) {
                plan.addMoves(RebalanceMove.newBuilder()
                        .setTopic(item.topic().name())
                        .setTopicUid(item.topic().uid())
                        .setPartition(item.partition().id().partition())
                        .addAllFrom(item.from())
                        .addAllTo(item.to()));
            }
        }
        plan.setSkipped(image.partitions().size() - items.size());
        for (Node node : image.nodes().values()) {
            if (image.sites().isStandby(node)) {
                continue;
            }
            plan.addNodes(RebalanceNode.newBuilder()
                    .setNodeId(node.id())
                    .setRack(node.rack())
                    .setReplicas(replicasBefore.getOrDefault(node.id(), 0))
                    .setReplicasAfter(replicas.of(node.id()))
                    .setLeaders(leadersBefore.getOrDefault(node.id(), 0))
                    .setLeadersAfter(leaders.of(node.id())));
        }
    }

    private boolean isMovable(Partition partition) {
        QueuedMove queued = image.queuedMoves().get(partition.id());
        return !partition.moving()
                && !partition.isRebuilding()
                && (queued == null || !queued.isResize())
                && partition.replicas().stream()
                        .allMatch(replica -> nodes.containsKey(replica.node())
                                && !Repair.isLost(image, replica)
                                && !reports.isDamaged(replica.node(), partition.id()));
    }

    /** Moves replicas between nodes whose counts pass the two tests. It runs on the metadata loop, so it looks at few targets. */
    private void evenOut(int topicGap, IntPredicate gives, IntPredicate takes) {
        Supplier<List<Node>> find = () -> {
            int most = nodes.keySet().stream().mapToInt(replicas::of).max().orElse(0);
            return nodes.values().stream()
                    .filter(node -> most - replicas.of(node.id()) >= 2 && takes.test(replicas.of(node.id())))
                    .toList();
        };
        List<Node> targets = new ArrayList<>(find.get());
        repeat(item -> {
            boolean moved = !targets.isEmpty()
                    && moveReplica(
                            item,
                            targets,
                            swap -> swap.rackGain() >= 0
                                    && gives.test(replicas.of(swap.from()))
                                    && replicas.improves(item.topic(), swap.from(), swap.to(), topicGap)
                                    && (!reports.isFilling(swap.to()) || reports.isFilling(swap.from())));
            if (moved) {
                targets.clear();
                targets.addAll(find.get());
            }
            return moved;
        });
    }

    private boolean sharesRack(Item item) {
        return item.to().stream().anyMatch(node -> sameRack(item, node, node) > 0);
    }

    private void repeat(Predicate<Item> change) {
        boolean changed = true;
        while (changed) {
            changed = false;
            for (Item item : items) {
                changed |= change.test(item);
            }
        }
    }

    /** Replaces one replica by the best of the wanted swaps, if there is one. */
    private boolean moveReplica(Item item, Collection<Node> targets, Predicate<Swap> wanted) {
        Swap best = null;
        for (Node target : targets) {
            if (item.to().contains(target.id()) || !capacity.fits(item.partition(), target)) {
                continue;
            }
            for (int from : item.to()) {
                Swap swap = new Swap(
                        from,
                        target.id(),
                        sameRack(item, from, from) - sameRack(item, from, target.id()),
                        replicas.of(from) - replicas.of(target.id()));
                if (wanted.test(swap)
                        && (best == null
                                || swap.rackGain() > best.rackGain()
                                || (swap.rackGain() == best.rackGain() && swap.gap() > best.gap()))) {
                    best = swap;
                }
            }
        }
        if (best == null) {
            return false;
        }
        int position = item.to().indexOf(best.from());
        item.to().set(position, best.to());
        replicas.move(item.topic(), best.from(), best.to());
        if (position == 0) {
            leaders.move(item.topic(), best.from(), best.to());
        }
        capacity.add(item.partition(), node(best.to()));
        return true;
    }

    private boolean moveLeader(Item item, int topicGap) {
        int now = item.to().get(0);
        Optional<Integer> next = item.to().stream()
                .filter(node -> leaders.improves(item.topic(), now, node, topicGap))
                .min(Comparator.comparingInt(leaders::of));
        next.ifPresent(node -> {
            Collections.swap(item.to(), 0, item.to().indexOf(node));
            leaders.move(item.topic(), now, node);
        });
        return next.isPresent();
    }

    private void undo(Item item) {
        for (int i = 0; i < item.to().size(); i++) {
            replicas.move(item.topic(), item.to().get(i), item.from().get(i));
        }
        leaders.move(item.topic(), item.to().get(0), item.from().get(0));
    }

    /** How many replicas other than {@code leaving} are in the rack of {@code node}. A node without a rack stands alone. */
    private int sameRack(Item item, int leaving, int node) {
        String rack = node(node).rack();
        int count = 0;
        if (!rack.isEmpty()) {
            for (int other : item.to()) {
                count += other != leaving && node(other).rack().equals(rack) ? 1 : 0;
            }
        }
        return count;
    }

    private Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }
}
