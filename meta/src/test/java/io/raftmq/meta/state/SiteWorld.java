package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.DiskUsage;
import io.raftmq.client.wire.proto.DrainNodeRequest;
import io.raftmq.client.wire.proto.NodeHeartbeatRequest;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.SiteRequest;
import io.raftmq.client.wire.proto.SiteResponse;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.placement.MembershipPlan;
import io.raftmq.meta.placement.MembershipStep;
import io.raftmq.meta.placement.MetaVoters;
import io.raftmq.meta.placement.Repair;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A {@link World} with the sites a and b, whose nodes send heartbeats and whose leaders follow {@link MembershipPlan}. */
final class SiteWorld {
    final World world = new World(FeatureLevel.SUPPORTED);
    /** What each running node sends. */
    final Map<Integer, NodeHeartbeatRequest.Builder> running = new HashMap<>();

    SiteWorld() {}

    SiteWorld(int inA, int inB) {
        world.form(inA + inB);
        for (int id = 1; id <= inA + inB; id++) {
            start(id, id <= inA ? "a" : "b");
        }
        settle();
    }

    void start(int id, String site) {
        start(id, site, image().node(id).map(Node::incarnation).orElse(0), "", FeatureLevel.SUPPORTED);
    }

    void start(int id, String site, int directory, String rack, int level) {
        RegisterNodeRequest.Builder request = World.registration(id, World.directory(id, directory), rack).toBuilder();
        request.getNodeBuilder().setSite(site).setMaxFeatureLevel(level);
        world.ask(ApiKey.REGISTER_NODE, request.build());
        running.put(
                id,
                NodeHeartbeatRequest.newBuilder().setNodeId(id).setSite(site).setEpoch(node(id).epoch()));
    }

    void kill(Integer... ids) {
        List.of(ids).forEach(running::remove);
        world.now += World.DEAD_AFTER_MS;
        tick();
    }

    void heartbeats() {
        running.values().forEach(beat -> world.ask(ApiKey.NODE_HEARTBEAT, beat.build()));
    }

    void tick() {
        heartbeats();
        world.tick();
    }

    void round() {
        tick();
        partitions().forEach(this::step);
        stepMetadata();
    }

    void settle() {
        for (int i = 0; i < 200; i++) {
            long before = image().index();
            round();
            if (image().index() == before) {
                return;
            }
        }
        throw new AssertionError("the metadata keeps changing");
    }

    void step(Partition partition) {
        if (!Repair.hasMajority(image(), partition)) {
            return;
        }
        Membership now = new Membership(
                partition.voters(),
                partition.learners().stream().map(Replica::peer).collect(Collectors.toSet()));
        Membership next = next(now, partition.goalVoters(), partition.goalLearners());
        running.keySet().stream()
                .filter(id -> next.voters().contains(node(id).peer()))
                .findFirst()
                .filter(leader -> leader != partition.leader() || !next.equals(now))
                .ifPresent(leader -> world.report(
                        leader,
                        partition.id(),
                        partition.term() + 1,
                        1,
                        List.copyOf(next.voters()),
                        List.copyOf(next.learners())));
    }

    void stepMetadata() {
        Membership now = image().cluster().metaGroup();
        Membership wanted = MetaVoters.wanted(image(), now);
        Membership next = next(now, wanted.voters(), wanted.learners());
        if (!next.equals(now)) {
            world.commit(List.of(MetaRecord.newBuilder()
                    .setMetaGroupChanged(ClusterValues.of(next))
                    .build()));
        }
    }

    private Membership next(Membership now, Set<PeerAddress> voters, Set<PeerAddress> wanted) {
        MembershipStep step = MembershipPlan.nextStep(
                now,
                voters,
                wanted,
                peer -> running.keySet().stream().anyMatch(id -> node(id).peer().equals(peer)));
        Set<PeerAddress> learners = new HashSet<>(now.learners());
        if (step instanceof MembershipStep.AddLearners add) {
            learners.addAll(add.learners());
        } else if (step instanceof MembershipStep.RemoveLearners remove) {
            learners.removeAll(remove.learners());
        } else if (step instanceof MembershipStep.ChangeVoters) {
            learners.removeAll(voters);
            return new Membership(voters, learners);
        }
        return new Membership(now.voters(), learners);
    }

    SiteWorld withTopic(int partitions) {
        world.create("t", partitions, 0);
        settle();
        return this;
    }

    void alter(TopicSettingsChange.Builder change) {
        world.ask(
                ApiKey.ALTER_TOPIC,
                AlterTopicRequest.newBuilder().setName("t").setChange(change).build());
    }

    void drain(int id) {
        world.ask(ApiKey.DRAIN_NODE, DrainNodeRequest.newBuilder().setNodeId(id).build());
    }

    SiteResponse switchTo(String site) {
        return (SiteResponse) world.ask(
                ApiKey.SWITCH_SITE, SiteRequest.newBuilder().setSite(site).build());
    }

    /** Has the node report that much room, and that size for each replica that it has now. */
    DiskUsage.Builder disk(int id, long room, long each) {
        DiskUsage.Builder disk = running.get(id).clearDisk().getDiskBuilder().setRoomBytes(room);
        partitions().stream()
                .filter(partition -> partition.touches(id))
                .forEach(partition -> disk.addReplicasBuilder()
                        .setTopicUid(partition.id().topicUid())
                        .setPartition(partition.id().partition())
                        .setBytes(each));
        return disk;
    }

    MetadataImage image() {
        return world.image;
    }

    Node node(int id) {
        return image().node(id).orElseThrow();
    }

    List<Partition> partitions() {
        return List.copyOf(image().partitions().values());
    }

    long copiesOn(int id) {
        return partitions().stream()
                .filter(partition -> partition.standbys().contains(node(id).replica()))
                .count();
    }

    List<String> sitesOf(List<Replica> replicas) {
        return replicas.stream()
                .filter(replica -> !replica.isVacancy())
                .map(replica -> node(replica.node()).site())
                .toList();
    }

    List<String> metadataSites() {
        return image().cluster().metaGroup().voters().stream()
                .map(peer -> image().nodeAt(peer).orElseThrow().site())
                .toList();
    }

    void assertAtRest(String active, String standby) {
        assertThat(image().sites()).isEqualTo(new Sites(active, standby, false));
        assertThat(metadataSites()).containsOnly(active);
        assertThat(image().queuedMoves().values()).isEmpty();
        for (Partition partition : partitions()) {
            TopicConfig config =
                    image().topic(partition.id().topicUid()).orElseThrow().config();
            assertThat(sitesOf(partition.replicas()))
                    .as("%s", partition)
                    .hasSize(config.replicationFactor())
                    .containsOnly(active);
            assertThat(sitesOf(partition.learners()))
                    .as("%s", partition)
                    .hasSize(config.standbyReplicas())
                    .allMatch(standby::equals);
            assertThat(partition.isAtRest(partition.term(), partition.reportVersion()))
                    .isTrue();
        }
        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED)).isEqualTo(image());
    }
}
