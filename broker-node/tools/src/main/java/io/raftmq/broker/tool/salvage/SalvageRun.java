package io.raftmq.broker.tool.salvage;

import com.google.protobuf.ByteString;
import io.raftmq.broker.tool.dump.StoredMetadata;
import io.raftmq.broker.tool.dump.StoredPartition;
import io.raftmq.broker.tool.migrate.Target;
import io.raftmq.broker.tool.migrate.TargetPartition;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.cli.support.Salvage;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.RouteAnswers;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import io.raftmq.store.state.ScratchTables;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Goes through the old site's topics. A partition that fails is reported, and does not hold up the others. */
final class SalvageRun {
    private final Salvage.Job job;
    private final Target target;
    private final List<OldDirectory> directories;
    private final Map<GroupId, RecoveryGroup> planned;
    private final long firstNewTopicUid;
    private final ScratchTables scratch;
    private final SalvageReport report;
    private final Journal journal;

    SalvageRun(
            Salvage.Job job,
            Target target,
            List<OldDirectory> directories,
            List<RecoveryPlan> plans,
            ScratchTables scratch,
            SalvageReport report) {
        this.job = job;
        this.target = target;
        this.directories = directories;
        this.planned = Cut.rows(plans);
        this.firstNewTopicUid = plans.get(0).getFirstUnknownTopicUid();
        this.scratch = scratch;
        this.report = report;
        journal = new Journal(target, scratch.newTable());
    }

    void run() {
        StoredMetadata metadata =
                OldDirectory.mostRecent(directories, GroupId.METADATA).metadata(report::problem);
        MetadataImage image = metadata.image();
        for (String name : job.topics()) {
            if (image.topic(name).isEmpty()) {
                throw new IllegalArgumentException("the directories know no topic named " + name);
            }
        }
        directories.stream()
                .flatMap(directory -> directory.log().groups().stream())
                .filter(id ->
                        !id.equals(GroupId.METADATA) && image.partition(id).isEmpty())
                .filter(id -> !metadata.isDeleted(id.topicUid()))
                .distinct()
                .forEach(id -> report.problem(
                        "the directories' metadata lacks partition " + id.partition() + " of the topic with the uid "
                                + id.topicUid() + ": add another node's directory, or use raftmq dump"));
        for (Topic topic : image.topics().values()) {
            if (job.topics().isEmpty() || job.topics().contains(topic.name())) {
                attempt("topic " + topic.name(), () -> salvage(topic, image));
            }
        }
    }

    private void salvage(Topic topic, MetadataImage image) {
        Optional<TopicDescription> existing = job.admin().describeTopic(topic.name());
        // A directory that was behind may list a topic that was deleted before the cut.
        boolean deleted =
                kept(topic.group(0)).getTopic().isEmpty() ? topic.uid() < firstNewTopicUid : existing.isEmpty();
        if (job.topics().isEmpty() && (deleted || SystemTopic.holdsCopies(topic.name()))) {
            if (IntStream.range(0, topic.partitions()).mapToObj(topic::group).anyMatch(this::hasMore)) {
                report.skipped(
                        topic.name(), deleted ? "it has been deleted" : "its group gets the original messages again");
            }
            return;
        }
        Optional<TopicDescription> destination = existing.or(() -> create(topic));
        for (int number = 0; number < topic.partitions(); number++) {
            GroupId id = topic.group(number);
            image.partition(id).ifPresent(this::noteUnreadReplicas);
            if (hasMore(id)) {
                TargetPartition partition = destination
                        .map(found -> new TargetPartition(
                                target,
                                found,
                                id.partition() % found.partitions().size()))
                        .orElse(null);
                attempt("topic " + topic.name() + " partition " + number, () -> salvage(topic.name(), id, partition));
            }
        }
    }

    private void salvage(String topic, GroupId id, @Nullable TargetPartition destination) {
        OldDirectory directory = OldDirectory.mostRecent(directories, id);
        Consumer<String> gaps =
                gap -> report.problem(directory + ": topic " + topic + " partition " + id.partition() + ": " + gap);
        try (StoredPartition stored = directory.load(id, gaps);
                ScratchTables.Table seen = scratch.newTable()) {
            long unreplayed = stored.replay();
            if (unreplayed <= directory.lastIndex(id) && !stored.isTorn(unreplayed)) {
                gaps.accept("the log cannot be replayed from entry " + unreplayed
                        + " on; repeat the command without this directory");
            }
            OldPartition old = new OldPartition(
                    id, stored.machine(), new OldEntries(id, stored.machine().archive(), directory.log(), job));
            Cut cut = cut(id, directory);
            if (cut.kept().getAfterIndex() == 0 && destination != null) {
                FetchOffsetResponse bounds = destination.bounds();
                cut = new Cut(
                        cut.kept(),
                        old.lastRestoredIndex(
                                bounds.getLogStartOffset(),
                                bounds.getEndOffset(),
                                offset -> job.admin().trace(destination.place(), offset)));
            }
            new PartitionRun(
                            job,
                            destination,
                            journal,
                            report.row(
                                    topic, id.partition(), directory.identity().nodeId()),
                            seen)
                    .run(old, cut);
            if (old.unreadable() > 0) {
                gaps.accept(Counts.of(old.unreadable(), "message is", "messages are")
                        + " corrupt here, or lost in the store; repeat the command without this directory");
            }
            if (cut.hasUnnamedLoss()) {
                gaps.accept(
                        "the plan gave up corrupt entries without naming all their messages; look for them with raftmq dump");
            }
        }
    }

    private RecoveryGroup kept(GroupId id) {
        return planned.getOrDefault(id, RecoveryGroup.getDefaultInstance());
    }

    private Cut cut(GroupId id, OldDirectory directory) {
        return Cut.of(kept(id), directory.lastIndex(id), index -> directory.term(id, index));
    }

    private boolean hasMore(GroupId id) {
        OldDirectory directory = OldDirectory.mostRecent(directories, id);
        return kept(id).hasLoss()
                || directory.lastIndex(id) > cut(id, directory).commonIndex();
    }

    /** A majority whose directories were not given may have acknowledged more. */
    private void noteUnreadReplicas(Partition partition) {
        List<Integer> unread = partition.replicas().stream()
                .map(Replica::node)
                .filter(node -> node != Replica.UNKNOWN_NODE
                        && directories.stream()
                                .noneMatch(directory -> directory.identity().nodeId() == node))
                .toList();
        if (unread.size() > partition.replicas().size() / 2) {
            report.unread(unread);
        }
    }

    /** Empty in a preview. */
    private Optional<TopicDescription> create(Topic topic) {
        if (job.confirm()) {
            long nodes = job.admin().describeCluster().nodes().stream()
                    .filter(node -> node.alive() && !node.standby() && !node.draining())
                    .count();
            var settings = RouteAnswers.settings(topic.config()).toBuilder()
                    .setReplicationFactor((int) Math.min(nodes, topic.config().replicationFactor()));
            // Concurrent runs count as one creation.
            target.call(
                    ApiKey.CREATE_TOPIC,
                    CreateTopicRequest.newBuilder()
                            .setName(topic.name())
                            .setPartitions(topic.partitions())
                            .setSettings(settings)
                            .setCreation(ByteString.copyFrom(
                                    ByteBuffer.allocate(16).putLong(topic.uid()).array()))
                            .build());
        }
        report.newTopic(topic.name());
        return job.confirm()
                ? Optional.of(job.admin().describeTopic(topic.name()).orElseThrow())
                : Optional.empty();
    }

    private void attempt(String subject, Runnable work) {
        try {
            work.run();
        } catch (UncheckedIOException temporaryFiles) {
            throw temporaryFiles;
        } catch (RuntimeException e) {
            job.admin().describeCluster(); // if the whole cluster is gone, this ends the command
            report.problem(subject + ": " + Objects.requireNonNullElse(e.getMessage(), e.toString())
                    + "; remove the cause and repeat the command");
        }
    }
}
