package io.raftmq.broker;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Nodes of two sites in this process. Site {@link #A} has the lowest ids, and is active at first. */
public final class SiteCluster implements AutoCloseable {
    public static final String A = "a";
    public static final String B = "b";

    private final TestCluster cluster;
    private final int inA;
    private final int size;

    public SiteCluster(Path dir, int active, int standby) throws Exception {
        this(dir, active, standby, Map.of());
    }

    public SiteCluster(Path dir, int active, int standby, Map<String, String> more) throws Exception {
        inA = active;
        size = active + standby;
        cluster = new TestCluster(dir, size, id -> {
            Map<String, String> settings = new HashMap<>(more);
            settings.put("node.site", siteOf(id));
            return settings;
        });
        Nodes.await("only the active site votes", () -> nodes().stream().allMatch(this::knowsItsStandby));
        Nodes.awaitMetadataSpread(nodes());
    }

    private boolean knowsItsStandby(BrokerNode node) {
        List<PeerAddress> standbys = standbyNodes(node.api().image());
        return standbys.size() == size - inA
                && node.view()
                        .store()
                        .group(GroupId.METADATA)
                        .filter(group -> group.membership().learners().containsAll(standbys))
                        .isPresent();
    }

    private static List<PeerAddress> standbyNodes(MetadataImage image) {
        return image.nodes().values().stream()
                .filter(image.sites()::isStandby)
                .map(Node::peer)
                .toList();
    }

    private String siteOf(int id) {
        return id <= inA ? A : B;
    }

    TestCluster cluster() {
        return cluster;
    }

    /** The running nodes. */
    public List<BrokerNode> nodes() {
        return cluster.running();
    }

    public int[] ids(String site) {
        return IntStream.rangeClosed(1, size)
                .filter(id -> siteOf(id).equals(site))
                .toArray();
    }

    /** Waits until the standby has stored all entries of the metadata and of every topic that wants a copy. */
    public void awaitCopied() throws Exception {
        Nodes.awaitMetadataSpread(nodes());
        Nodes.await("the standby is current", () -> {
            MetadataImage image = nodes().get(0).api().image();
            return image.partitions().values().stream().allMatch(partition -> isCopied(image, partition));
        });
        Nodes.awaitMetadataSpread(nodes());
    }

    private boolean isCopied(MetadataImage image, Partition partition) {
        int wanted =
                image.topic(partition.id().topicUid()).orElseThrow().config().standbyReplicas();
        return partition.standbys().size()
                        >= Math.min(wanted, standbyNodes(image).size())
                && partition.learners().containsAll(partition.standbys())
                && partition.standbys().stream().allMatch(standby -> isCurrent(partition.id(), standby.peer()));
    }

    private boolean isCurrent(GroupId id, PeerAddress standby) {
        return nodes().stream()
                .flatMap(node -> node.view().store().group(id).stream())
                .flatMap(group -> group.copyLag(standby).stream())
                .anyMatch(lag -> lag.complete() && lag.entries() == 0);
    }

    /** Stops the site's nodes without transferring leadership, and keeps their data. */
    public void stopSite(String site) {
        IntStream.of(ids(site)).parallel().forEach(cluster::abort);
    }

    /** Waits until the site's nodes are ready. */
    public void startSite(String site) throws Exception {
        cluster.startTogether(ids(site));
    }

    @Override
    public void close() {
        IntStream.rangeClosed(1, size).parallel().forEach(cluster::abort);
        cluster.close();
    }
}
