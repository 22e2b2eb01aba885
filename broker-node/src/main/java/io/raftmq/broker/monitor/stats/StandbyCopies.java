package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.StandbyCopy;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.CopyLag;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.util.Optional;

/** Reports the copies in the other site of the groups that this node leads, and the copies that it holds itself. Used once. */
final class StandbyCopies {
    private final MetadataImage image;
    private final Node self;
    private final NodeReport.Builder report;

    private StandbyCopies(MetadataImage image, Node self, NodeReport.Builder report) {
        this.image = image;
        this.self = self;
        this.report = report;
    }

    static void add(StatsSources node, MetadataImage image, NodeReport.Builder report) {
        Node self = image.nodes().get(node.config().nodeId());
        if (self != null && image.sites().hasStandby()) {
            StandbyCopies copies = new StandbyCopies(image, self, report);
            node.store().group(GroupId.METADATA).ifPresent(copies::addMetadata);
            node.partitions().all().forEach(copies::addPartition);
        }
    }

    private void addMetadata(RaftGroup group) {
        if (group.isLeader()) {
            image.nodes().keySet().forEach(id -> addLag(group, 0, id));
        } else if (image.sites().isStandby(self)) {
            row(group, self.id()).setComplete(group.isComplete());
        }
    }

    private void addPartition(PartitionRuntime partition) {
        RaftGroup group = partition.group();
        Partition placement = image.partitions().get(partition.id());
        if (group == null || placement == null) {
            return;
        }
        long term = partition.status().servingTerm();
        if (term > 0) {
            placement.learners().forEach(learner -> addLag(group, term, learner.node()));
        } else if (placement.replicas().stream()
                .map(Replica::node)
                .allMatch(id -> inOtherSite(id).isPresent())) {
            row(group, self.id())
                    .setComplete(group.isComplete())
                    .setLastEntryMs(partition.status().lastEntryMs());
        }
    }

    /** Asks for the node's current incarnation: what an emptied node acknowledged earlier is gone. */
    private void addLag(RaftGroup leader, long term, int node) {
        inOtherSite(node).flatMap(learner -> leader.copyLag(learner.peer())).ifPresent(lag -> {
            StandbyCopy.Builder row = row(leader, node)
                    .setTerm(term)
                    .setComplete(lag.complete())
                    .setLagBytes(Math.max(lag.bytes(), lag.entries()));
            if (lag.millis() != CopyLag.UNKNOWN) {
                row.setLagMs(lag.millis());
            }
        });
    }

    private Optional<Node> inOtherSite(int id) {
        return image.node(id).filter(node -> !node.site().equals(self.site()));
    }

    private StandbyCopy.Builder row(RaftGroup group, int node) {
        return report.addStandbyCopiesBuilder()
                .setTopicUid(group.id().topicUid())
                .setPartition(group.id().partition())
                .setNodeId(node);
    }
}
