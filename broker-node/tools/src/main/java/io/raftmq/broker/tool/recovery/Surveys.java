package io.raftmq.broker.tool.recovery;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.PartitionSalvage;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.proto.RecoveryConsumer;
import io.raftmq.client.wire.proto.RecoveryCopy;
import io.raftmq.client.wire.proto.RecoveryNode;
import io.raftmq.client.wire.proto.RecoveryPlacement;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.client.wire.proto.RecoveryTerm;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.meta.state.MetadataSalvage;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.LogGap;
import io.raftmq.store.raft.StoppedStore;
import io.raftmq.store.raft.StoredReplica;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Set;

/** Describes a stopped node's store. The same store always gives the same survey. */
final class Surveys {
    /** How many entries that never arrived a node may give up. Each takes a tombstone, in the log and on the heap. */
    private static final long MAX_MISSING_ENTRIES = 250_000;

    private Surveys() {}

    static RecoverySurvey of(Identity identity, StoppedStore store) {
        RecoverySurvey.Builder survey = RecoverySurvey.newBuilder()
                .setNodeId(identity.nodeId())
                .setDirectory(identity.directory().toString())
                .setClusterId(identity.clusterId())
                .setSupportedLevel(FeatureLevel.SUPPORTED);
        long tombstonesLeft = MAX_MISSING_ENTRIES;
        for (GroupId id : store.groups()) {
            boolean hasSites = !survey.getActiveSite().isEmpty(); // the metadata comes first
            RecoveryCopy.Builder copy = copy(id, store.replica(id, hasSites));
            if (Copies.isUsable(copy.build())) {
                try {
                    readState(id, store, copy, survey);
                    long missing = hasSites ? store.missingAfterSnapshot(id) : 0;
                    if (missing > 0) {
                        copy.setUnusable("it has a snapshot, but " + missing + " of its entries have not arrived")
                                .setMissingEntries(missing)
                                .setSalvageable(missing <= tombstonesLeft);
                        tombstonesLeft -= copy.getSalvageable() ? missing : 0;
                    }
                } catch (UnreadableRecordException newerVersion) {
                    throw newerVersion;
                } catch (RuntimeException e) {
                    copy.setUnusable("its state cannot be read: " + e.getMessage())
                            .setCorrupt(true);
                }
            }
            survey.addCopies(copy);
        }
        List<RecoveryConsumer> consumers =
                survey.getConsumersList().stream().distinct().toList();
        return survey.clearConsumers().addAllConsumers(consumers).build();
    }

    private static void readState(
            GroupId id, StoppedStore store, RecoveryCopy.Builder copy, RecoverySurvey.Builder survey) {
        List<LogGap> gaps = store.gaps().of(id);
        gaps.forEach(gap -> copy.addGaps(GapRepair.describe(id, gap)));
        copy.setMayHaveLostEntries(store.mayHaveLostEntries(id))
                .setLastTombstone(store.gaps().lastTombstone(id));
        if (!gaps.isEmpty()) {
            copy.setLoss(Losses.of(store, id, gaps, copy.getLastIndex()));
        }
        if (id.equals(GroupId.METADATA)) {
            MetadataSalvage metadata = Losses.metadata(store, copy.getLastIndex());
            describe(metadata.image(), survey.setNextTopicUid(metadata.firstUncertainUid()));
            survey.addAllKnownGroups(metadata.knownGroups()).setSubscriptionFloor(metadata.certainFloor());
        } else {
            PartitionMachine partition = new PartitionMachine(PartitionLimits.DEFAULT);
            partition.load(store.state(id));
            copy.setEndOffset(partition.endOffset())
                    .setTimeMs(partition.timeline().toClock(partition.groupTimeMs()));
            copy.setRevivable(store.isRevivable(id));
            copy.setArchived(partition.archive().archivedTo() > 0
                    || !ArchivedEntries.unappliedChunks(store, id, copy.getLastIndex())
                            .isEmpty());
            PartitionSalvage atLogEnd = Losses.partition(store, id, copy.getLastIndex());
            copy.setLogEndOffset(atLogEnd.endOffset()).setNextHeldId(atLogEnd.nextHeldId());
            survey.addAllConsumers(ForgottenGroups.in(id.topicUid(), atLogEnd.groups()));
        }
    }

    static ByteString hash(MessageLite message) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(message.toByteArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    /** The metadata as it will be once this node's log is committed up to {@code lastIndex}. */
    static MetadataImage image(StoppedStore store, long lastIndex) {
        return Losses.metadata(store, lastIndex).image();
    }

    private static RecoveryCopy.Builder copy(GroupId id, StoredReplica replica) {
        RecoveryCopy.Builder copy = RecoveryCopy.newBuilder()
                .setTopicUid(id.topicUid())
                .setPartition(id.partition())
                .setUnusable(replica.unusable())
                .setCorrupt(replica.corrupt())
                .setMember(replica.member())
                .setLastIndex(replica.lastIndex())
                .setLastTerm(replica.lastTerm())
                .setHighestTerm(replica.highestTerm())
                .setAppliedIndex(replica.appliedIndex())
                .setAppliedTerm(replica.appliedTerm())
                .addAllVoters(texts(replica.voters()))
                .addAllOldVoters(texts(replica.oldVoters()));
        replica.terms()
                .forEach((index, term) -> copy.addTerms(
                        RecoveryTerm.newBuilder().setFirstIndex(index).setTerm(term)));
        return copy;
    }

    private static void describe(MetadataImage image, RecoverySurvey.Builder survey) {
        survey.setFeatureLevel(image.featureLevel())
                .setActiveSite(image.sites().active())
                .setSwitching(image.sites().switching());
        for (Node node : image.nodes().values()) {
            survey.addNodes(RecoveryNode.newBuilder()
                    .setId(node.id())
                    .setSite(node.site().isEmpty() ? image.sites().active() : node.site())
                    .setDirectory(node.directory().id().toString())
                    .setPeer(node.peer().toString())
                    .setClient(node.registered() ? node.client().toString() : "")
                    .setRaft(node.raft().toString()));
        }
        for (Partition partition : image.partitions().values()) {
            RecoveryPlacement.Builder placement = RecoveryPlacement.newBuilder()
                    .setTopicUid(partition.id().topicUid())
                    .setPartition(partition.id().partition())
                    .setTopic(
                            image.topic(partition.id().topicUid()).orElseThrow().name())
                    .setRestoring(image.topic(partition.id().topicUid())
                            .orElseThrow()
                            .isOnlyInBackup(partition.id().partition()))
                    .setTerm(partition.term())
                    .setOffline(partition.isOffline());
            partition.goal().forEach(replica -> placement.addNodes(replica.node()));
            if (partition.isRebuilding()) {
                placement.addNodes(Replica.UNKNOWN_NODE);
            }
            survey.addPartitions(placement);
        }
    }

    private static List<String> texts(Set<PeerAddress> peers) {
        return peers.stream().map(PeerAddress::toString).sorted().toList();
    }
}
