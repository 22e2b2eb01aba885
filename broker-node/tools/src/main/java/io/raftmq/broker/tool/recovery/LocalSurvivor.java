package io.raftmq.broker.tool.recovery;

import com.google.protobuf.ByteString;
import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.wire.proto.RecoveryEntries;
import io.raftmq.client.wire.proto.RecoveryGap;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoveryStatus;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.StoppedStore;
import io.raftmq.store.raft.StoredReplica;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The survivor whose data directory this process has locked. Not thread-safe. */
public final class LocalSurvivor implements Survivor {
    /** Generous bounds for what a recovery writes: in any case, for each group, and for each entry that it gives up. */
    private static final long BASE_BYTES = 1 << 20;

    private static final long GROUP_BYTES = 4 << 10;
    private static final long TOMBSTONE_BYTES = 512;

    private final DataDirectory directory;
    private final RecoveryFiles files;
    private final StoppedStore store;
    private final Runnable beforeWrite;
    private final TierStore tier;
    private final ArchivedEntries archive;

    /** @param beforeWrite run before each change on disk; tests crash there */
    public LocalSurvivor(
            BrokerConfig config,
            DataDirectory directory,
            RecoveryFiles files,
            StoppedStore store,
            Runnable beforeWrite) {
        this.directory = directory;
        this.files = files;
        this.store = store;
        this.beforeWrite = beforeWrite;
        this.tier = TierStore.open(config, new TierCounters(), () -> image().orElse(MetadataImage.EMPTY));
        this.archive = new ArchivedEntries(store, tier);
    }

    @Override
    public RecoveryStatus status() {
        RecoveryStatus.Builder status = RecoveryStatus.newBuilder()
                .setSurvey(Surveys.of(directory.identity(), store))
                .setStarted(files.isStarted());
        files.pending().ifPresent(status::setPending);
        files.finished().forEach(status::setLast);
        RecoverySurvey survey = status.getSurvey();
        long needed = BASE_BYTES
                + store.bytesToFinish()
                + GROUP_BYTES * Math.max(survey.getCopiesCount(), survey.getPartitionsCount())
                + TOMBSTONE_BYTES
                        * survey.getCopiesList().stream()
                                .mapToLong(copy -> copy.getLoss().getEntries())
                                .sum();
        return status.setRoomBytes(store.roomForPlan()).setNeededBytes(needed).build();
    }

    @Override
    public RecoveryEntries read(RecoveryGap gap) {
        return GapRepair.read(gap.getFromArchive() ? archive::copiesFor : store.gaps()::copiesFor, gap);
    }

    @Override
    public void fill(RecoveryEntries entries) {
        Coordinator.requireRoom(node(), BASE_BYTES + entries.getSerializedSize(), store.room());
        GapRepair.fill(store.gaps(), entries);
    }

    /** The metadata as of the end of this node's log; empty if its copy is unusable. */
    public Optional<MetadataImage> image() {
        StoredReplica metadata = store.replica(GroupId.METADATA);
        return metadata.unusable().isEmpty()
                ? Optional.of(Surveys.image(store, metadata.lastIndex()))
                : Optional.empty();
    }

    @Override
    public void prepare(RecoveryPlan plan) {
        ByteString surveyed = Surveys.hash(Surveys.of(directory.identity(), store));
        if (files.isStarted()
                || plan.getSurvivorsList().stream()
                        .noneMatch(survivor -> survivor.getSurveyHash().equals(surveyed))) {
            throw new RecoveryException("node " + node() + " has changed since the plan was made: repeat the command");
        }
        beforeWrite.run();
        files.prepare(plan);
    }

    @Override
    public void apply(String clusterId) {
        RecoveryPlan plan = files.pending().orElse(null);
        if (plan == null && directory.identity().clusterId().equals(clusterId)) {
            return;
        }
        if (plan == null || !plan.getClusterId().equals(clusterId)) {
            throw new RecoveryException("node " + node() + " has not prepared this plan: repeat the command");
        }
        beforeWrite.run();
        files.start();
        store.acceptDamage();
        if (!plan.getPromotedSite().isEmpty()) {
            new MissingChunks(store, tier).upload(plan, node());
        }
        LostRetries retries = new LostRetries(
                Stream.concat(files.finished().stream(), Stream.of(plan)).toList());
        for (RecoveryGroup group : plan.getGroupsList()) {
            apply(plan, group, retries);
        }
        beforeWrite.run();
        store.finish();
        beforeWrite.run();
        try {
            directory.continueAs(clusterId);
        } catch (IdentityException e) {
            throw new RecoveryException(String.valueOf(e.getMessage()));
        }
        beforeWrite.run();
        files.finish();
    }

    private void apply(RecoveryPlan plan, RecoveryGroup group, LostRetries retries) {
        GroupId id = new GroupId(group.getTopicUid(), group.getPartition());
        beforeWrite.run();
        Set<PeerAddress> voters = plan.getSurvivorsList().stream()
                .filter(survivor -> group.getVotersList().contains(survivor.getNodeId()))
                .map(survivor -> PeerAddress.parse(survivor.getPeer()))
                .collect(Collectors.toSet());
        if (group.getCopiedAgainList().contains(node())) {
            store.erase(id);
        } else if (group.getUsableList().contains(node())) {
            store.revive(id);
            if (group.hasLoss()) {
                store.gaps().scanFrom(id, 1); // an interrupted attempt may have written tombstones
            }
            Losses.giveUp(store, id, voters);
        }
        if (group.getSetAsideList().contains(node())) {
            store.setAside(id);
        } else if (group.getSource() != 0) {
            store.requireTerm(id, group.getTerm());
        }
        if (group.getSource() == node()) {
            Map<String, Long> rewind = !LostRetries.areRecorded(plan) || group.getLogEndOffset() == 0
                    ? Map.of()
                    : retries.resumeOffsets(
                            group,
                            Losses.partition(store, id, group.getAfterIndex())
                                    .groups()
                                    .committed());
            long pausedMs = group.getReusesOffsets() && !id.equals(GroupId.METADATA)
                    ? Losses.partition(store, id, group.getAfterIndex()).groupTimeMs()
                    : 0;
            List<ByteBuffer> payloads = id.equals(GroupId.METADATA)
                    ? MetadataEntries.of(
                            plan,
                            Surveys.image(store, group.getAfterIndex()),
                            StoppedStore.firstPayloadIndex(group.getAfterIndex()))
                    : List.of(
                            PartitionJumps.entry(group.getReusesOffsets(), plan.getKeepsLowestCut(), rewind, pausedMs));

            beforeWrite.run();
            store.continueLog(id, group.getAfterIndex(), group.getTerm(), payloads, voters);
        }
    }

    private int node() {
        return directory.identity().nodeId();
    }
}
