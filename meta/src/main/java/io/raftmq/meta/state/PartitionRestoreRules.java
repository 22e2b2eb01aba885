package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestorePartition;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.PartitionRestore;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.RouteAnswers;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.placement.Placer;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.PartitionReported;
import io.raftmq.meta.proto.PartitionRestoreChanged;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.NodeValues;
import io.raftmq.meta.record.SiteValues;
import io.raftmq.meta.record.TopicValues;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides the steps that replace one partition of a topic by its copy in a backup; each is safe to repeat. */
final class PartitionRestoreRules {
    /** Beyond the terms that a recovery has skipped, which the metadata of an offline partition may not show. */
    private static final long TERM_JUMP = 200_000;

    /** A lease id holds the term in 27 bits. */
    private static final long MAX_TERM = 1L << 27;

    private PartitionRestoreRules() {}

    static Decision step(RestorePartition request, MetadataImage image, NodeReports reports) {
        if (image.featureLevel() < FeatureLevel.LOSSLESS_RESTORE) {
            throw new MetaException(
                    ErrorCode.FEATURE_LEVEL,
                    "restoring a partition in place requires feature level " + FeatureLevel.LOSSLESS_RESTORE);
        }
        Topic topic = image.topic(request.getTopicUid())
                .orElseThrow(() -> Bounds.invalid("the topic was deleted while it was restored"));
        int number = request.getPartition();
        Bounds.range("partition", number, 0, topic.partitions() - 1);
        Bounds.check(!topic.restoring(), "topic " + topic.name() + " is being restored as a whole");
        Optional<PartitionRestore> current = topic.restoreOf(number);
        long term = current.map(PartitionRestore::term).orElse(0L);
        PartitionRestore own = new PartitionRestore(number, request.getRun(), term);
        boolean isOwn = current.equals(Optional.of(own));
        String fenced = "another restore has taken over partition " + number + " of topic " + topic.name();
        List<MetaRecord> records = switch (request.getStep()) {
            case RESTORE_STOP -> List.of(changed(topic, own, false));
            case RESTORE_ERASE -> {
                Bounds.check(isOwn, fenced);
                yield term == request.getTerm() ? placeAnew(request, topic, image, reports) : List.of();
            }
            case RESTORE_OPEN -> {
                Bounds.check(current.isEmpty() || (isOwn && term == request.getTerm()), fenced);
                yield current.isEmpty() ? List.of() : List.of(changed(topic, own, true));
            }
            case RESTORE_INSPECT, UNRECOGNIZED -> throw Bounds.invalid("the request names no step of a restore");
        };
        return new Decision(records, after -> {
            Topic now = after.topic(topic.uid()).orElseThrow(() -> Bounds.invalid("the topic was deleted"));
            return RestoreMetadataResponse.newBuilder()
                    .setTopic(RouteAnswers.topic(after, now))
                    .setTerm(now.restoreOf(number).map(PartitionRestore::term).orElse(0L))
                    .build();
        });
    }

    /** The new term outdates every report of the old replicas. */
    private static List<MetaRecord> placeAnew(
            RestorePartition request, Topic topic, MetadataImage image, NodeReports reports) {
        Bounds.range("backup_term", request.getBackupTerm(), 0, MAX_TERM);
        GroupId id = topic.group(request.getPartition());
        long term = Math.max(image.partition(id).orElseThrow().term(), request.getBackupTerm()) + TERM_JUMP;
        Placer placer = new Placer(image, reports, request.getWithoutRoomList());
        Bounds.check(placer.alive() > 0, "no node can take replicas");
        int wanted = topic.config().replicationFactor();
        List<Replica> voters =
                placer.place(id, Math.min(wanted, placer.alive()), "topic " + topic.name() + " cannot be restored");
        List<Replica> targets = new ArrayList<>(voters);
        while (targets.size() < wanted) {
            targets.add(Replica.vacancy(targets.size()));
        }
        List<MetaRecord> records = new ArrayList<>(List.of(
                MetaRecord.newBuilder()
                        .setPartitionReported(PartitionReported.newBuilder()
                                .setUid(topic.uid())
                                .setPartition(id.partition())
                                .setLeader(Replica.UNKNOWN_NODE)
                                .setTerm(term)
                                .addAllVoters(NodeValues.ofAll(voters)))
                        .build(),
                PartitionRules.targeted(id, targets, Replica.UNKNOWN_NODE).build(),
                changed(topic, new PartitionRestore(id.partition(), request.getRun(), term), false)));
        if (image.sites().hasStandby()) {
            records.add(SiteValues.targeted(id, List.of()));
        }
        return records;
    }

    private static MetaRecord changed(Topic topic, PartitionRestore restore, boolean ended) {
        return MetaRecord.newBuilder()
                .setPartitionRestoreChanged(PartitionRestoreChanged.newBuilder()
                        .setUid(topic.uid())
                        .setRestore(TopicValues.of(restore))
                        .setEnded(ended))
                .build();
    }
}
