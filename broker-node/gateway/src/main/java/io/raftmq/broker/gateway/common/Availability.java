package io.raftmq.broker.gateway.common;

import io.raftmq.broker.api.BrokerApi;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;

/** Which partitions and nodes clients can use. It follows from the metadata, so gateways agree, and an election does not change it. */
public final class Availability {
    private Availability() {}

    /** Whether clients are sent to another site than this node's. It still serves those that come. */
    public static boolean isOnStandby(MetadataImage image, int nodeId) {
        Node node = image.nodes().get(nodeId);
        return node != null && !image.sites().servesClients(node);
    }

    /** Whether the partition is in its first election: no leader has reported yet. */
    public static boolean isNew(MetadataImage image, Topic topic, int number) {
        return !topic.isRestoring(number)
                && image.partition(topic.group(number))
                        .filter(known -> known.term() > 0)
                        .isEmpty();
    }

    /** Whether it has had a leader, and most of its replicas are on live nodes. */
    public static boolean isAvailable(BrokerApi api, Topic topic, int number) {
        MetadataImage image = api.image();
        Partition partition = image.partition(topic.group(number)).orElse(null);
        if (partition == null || topic.isRestoring(number) || api.leaderOf(topic.uid(), number) < 0) {
            return false;
        }
        int alive = 0;
        for (Replica replica : partition.replicas()) {
            alive += image.node(replica.node()).filter(Node::alive).isPresent() ? 1 : 0;
        }
        return alive > partition.replicas().size() / 2;
    }
}
