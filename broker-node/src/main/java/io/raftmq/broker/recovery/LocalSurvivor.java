package io.raftmq.broker.recovery;

import com.google.protobuf.ByteString;
import io.raftmq.broker.identity.DataDirectory;
import io.raftmq.broker.identity.IdentityException;
import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoveryStatus;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.StoppedStore;
import io.raftmq.store.raft.StoredReplica;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The survivor whose data directory this process has locked. Not thread-safe. */
public final class LocalSurvivor implements Survivor {
    private final DataDirectory directory;
    private final RecoveryFiles files;
    private final StoppedStore store;
    private final Runnable beforeWrite;

    /** @param beforeWrite run before each change on disk; tests crash there */
    public LocalSurvivor(DataDirectory directory, RecoveryFiles files, StoppedStore store, Runnable beforeWrite) {
        this.directory = directory;
        this.files = files;
        this.store = store;
        this.beforeWrite = beforeWrite;
    }

    @Override
    public RecoveryStatus status() {
        RecoveryStatus.Builder status = RecoveryStatus.newBuilder()
                .setSurvey(Surveys.of(directory.identity(), store))
                .setStarted(files.isStarted());
        files.pending().ifPresent(status::setPending);
        files.finished().forEach(status::setLast);
        return status.build();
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
        for (RecoveryGroup group : plan.getGroupsList()) {
            apply(plan, group);
        }
        beforeWrite.run();
        store.sync();
        beforeWrite.run();
        try {
            directory.continueAs(clusterId);
        } catch (IdentityException e) {
            throw new RecoveryException(String.valueOf(e.getMessage()));
        }
        beforeWrite.run();
        files.finish();
    }

    private void apply(RecoveryPlan plan, RecoveryGroup group) {
        GroupId id = new GroupId(group.getTopicUid(), group.getPartition());
        beforeWrite.run();
        if (group.getSetAsideList().contains(node())) {
            store.setAside(id);
        } else if (group.getSource() != 0) {
            store.requireTerm(id, group.getTerm());
        }
        if (group.getSource() == node()) {
            List<ByteBuffer> payloads = id.equals(GroupId.METADATA)
                    ? MetadataEntries.of(
                            plan,
                            Surveys.image(store, group.getAfterIndex()),
                            StoppedStore.firstPayloadIndex(group.getAfterIndex()))
                    : List.of(PartitionJumps.entry());
            Set<PeerAddress> voters = plan.getSurvivorsList().stream()
                    .filter(survivor -> group.getVotersList().contains(survivor.getNodeId()))
                    .map(survivor -> PeerAddress.parse(survivor.getPeer()))
                    .collect(Collectors.toSet());
            beforeWrite.run();
            store.continueLog(id, group.getAfterIndex(), group.getTerm(), payloads, voters);
        }
    }

    private int node() {
        return directory.identity().nodeId();
    }
}
