package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.cli.backup.RestorePlan.Target;
import io.raftmq.client.objectstore.Sha256;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.BackupGap;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RestoreSurvey;
import io.raftmq.client.wire.text.Counts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes one {@link RestorePlan}. */
final class RestorePlanner {
    private static final int LOSSLESS_LEVEL = 4;

    private final BackupManifest manifest;
    private final BackupCalls cluster;
    private final RestorePlan.Options options;
    private final BackupMetadataResponse metadata;
    private final Map<String, BackupTopic> existing;
    private final Map<Long, List<BackupPartition>> saved;
    private final List<Integer> nodes;
    private final boolean pausesDeadlines;
    private final Forecast forecast;
    private final List<Target> topics = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    RestorePlanner(Backups backups, BackupManifest manifest, BackupCalls cluster, RestorePlan.Options options) {
        this.manifest = manifest;
        this.cluster = cluster;
        this.options = options;
        metadata = cluster.metadata();
        existing = byName(metadata.getTopicsList());
        saved = manifest.getPartitionsList().stream()
                .collect(Collectors.groupingBy(partition -> partition.getPoint().getTopicUid()));
        nodes = cluster.activeNodes().stream()
                .filter(node -> node.getAlive() && !node.getDraining())
                .map(NodeInfo::getId)
                .toList();
        // A restore that began without the pause ends without it, or its replicas would differ.
        pausesDeadlines = metadata.getCluster().getFeatureLevel() >= LOSSLESS_LEVEL
                && chosen().noneMatch(topic -> hasBegun(topic, false));
        forecast = new Forecast(cluster, backups, manifest, pausesDeadlines, options.topic() == null);
    }

    RestorePlan plan() throws IOException {
        boolean whole = options.topic() == null;
        RestoreChecks.checkCluster(manifest, metadata, whole);
        Integer replicas = options.replicas();
        if (replicas != null && (replicas < 1 || replicas > nodes.size())) {
            throw new IllegalArgumentException(
                    "--replicas must be from 1 to " + nodes.size() + ", the number of live nodes");
        }
        chosen().map(this::target).forEach(topics::add);
        if (!whole) {
            checkTopic();
        }
        if (!options.inPlace()) {
            RestoreChecks.checkNames(manifest, topics, metadata, whole);
        }
        count(whole);
        if (!whole && forecast.sum() == null) {
            checkUnknownGroups();
        }
        checkGaps();
        checkExpiry();
        ArchiveWriter.requireStore(cluster, topics, false);
        RestoreRoom room = RestoreRoom.of(cluster);
        room.requireAnyPlacement(
                topics.stream()
                        .filter(topic -> options.inPlace()
                                || !existing.containsKey(topic.create().getName()))
                        .toList(),
                nodes);
        addNotes();
        RestorePlan plan = new RestorePlan(
                manifest,
                options,
                topics,
                whole && !options.skipUsers() ? users() : List.of(),
                pausesDeadlines,
                forecast.sum(),
                room.byNode(),
                notes);
        if (options.inPlace()) {
            new InPlaceRestore(cluster, plan).check(Objects.requireNonNull(existing.get(options.topic())));
        }
        return plan;
    }

    private Stream<BackupTopic> chosen() {
        return manifest.getTopicsList().stream()
                .filter(topic -> options.topic() == null || topic.getName().equals(options.topic()));
    }

    private void checkTopic() throws IOException {
        if (topics.isEmpty() || topics.get(0).source().getRestoring()) {
            throw new IOException("backup " + manifest.getId() + " has no topic " + options.topic()
                    + ": name an earlier one with --id");
        }
        BackupTopic source = topics.get(0).source();
        BackupTopic current = existing.get(source.getName());
        int partitions = options.inPlace() && current != null
                ? Math.min(source.getPartitions(), current.getPartitions())
                : source.getPartitions();
        if (options.inPlace() && (current == null || current.getUid() != source.getUid())) {
            throw new IOException(
                    "the backup's topic " + source.getName() + " has been deleted: omit --partition, or add --as");
        } else if (options.partitions().stream().anyMatch(number -> number < 0 || number >= partitions)) {
            throw new IllegalArgumentException("--partition must be from 0 to " + (partitions - 1));
        } else if (options.inPlace() && !pausesDeadlines) {
            throw new IOException("restoring a partition in place requires feature level " + LOSSLESS_LEVEL
                    + ": raise it, or add --as");
        }
    }

    /** A single topic brings along the retry and dead letter topics that its groups rely on and the cluster lacks, and these theirs. */
    private void count(boolean whole) throws IOException {
        Map<String, BackupTopic> others = whole ? new HashMap<>() : byName(manifest.getTopicsList());
        topics.forEach(topic -> others.keySet()
                .removeAll(List.of(topic.source().getName(), topic.create().getName())));
        for (int i = 0; i < topics.size(); i++) {
            forecast.add(topics.get(i));
            if (!others.isEmpty()) {
                for (String name :
                        forecast.groups().stream().flatMap(GroupTopics::of).toList()) {
                    BackupTopic needed = others.remove(name);
                    if (needed != null) {
                        bringAlong(needed);
                    }
                }
            }
        }
    }

    private void bringAlong(BackupTopic topic) throws IOException {
        BackupTopic current = existing.get(topic.getName());
        if (!options.inPlace() && (current == null || hasBegun(topic, pausesDeadlines))) {
            topics.add(target(topic));
            notes.add(topic.getName() + " is restored too: it holds messages that its group has failed on");
        } else if (current == null || (current.getUid() != topic.getUid() && !hasBegun(topic, pausesDeadlines))) {
            String loss = "the messages that were in " + topic.getName()
                    + " are not delivered again, since that topic was deleted";
            if (!options.allowIncomplete()) {
                throw new IOException(loss
                        + (current == null
                                ? ": restore it first with --topic"
                                : ": drain the new topic of that name, stop its group and delete the topic")
                        + ", or add --allow-incomplete");
            }
            notes.add(loss);
        } else if (options.inPlace()) {
            notes.add("its groups also rely on " + topic.getName() + ": restore any lost partitions of that topic too");
        }
    }

    /** A node of 0.2.0 cannot name a topic's groups, so any missing retry or dead letter topic may be theirs. */
    private void checkUnknownGroups() throws IOException {
        List<String> missing = manifest.getTopicsList().stream()
                .filter(GroupTopics::includes)
                .map(BackupTopic::getName)
                .filter(name -> !existing.containsKey(name))
                .toList();
        if (!missing.isEmpty() && !options.allowIncomplete() && chosen().noneMatch(GroupTopics::includes)) {
            throw new IOException("a node runs an older release, and cannot tell whether the topic's groups need "
                    + String.join(", ", missing)
                    + ": restore those first with --topic, finish the upgrade, or add --allow-incomplete");
        }
    }

    private void checkGaps() throws IOException {
        Map<String, BackupTopic> sources =
                byName(topics.stream().map(Target::source).toList());
        List<Gap> gaps = Gap.in(manifest).stream()
                .filter(gap -> sources.containsKey(gap.topic()) && options.selects(gap.topic(), gap.partition()))
                .toList();
        if (gaps.isEmpty()) {
            return;
        }
        if (!options.allowIncomplete()) {
            throw new IOException(
                    Gap.summary(manifest, gaps) + ". Name a complete one with --id, or add --allow-incomplete");
        }
        notes.add(Gap.summary(manifest, gaps)
                + (gaps.stream().allMatch(Gap::partial) ? "" : ". A missing partition starts empty")
                + (gaps.stream().anyMatch(Gap::partial)
                        ? ". Consumers stop at missing archived messages until raftmq node scrub --accept-loss gives them up"
                        : ""));
    }

    private void checkExpiry() throws IOException {
        RestoreSurvey counts = forecast.sum();
        if (pausesDeadlines
                || counts == null
                || options.allowIncomplete()
                || chosen().allMatch(topic -> hasBegun(topic, false))) {
            return;
        }
        long messages = options.retention() == null ? counts.getBeyondRetention() : 0;
        if (messages + counts.getExpiredLetters() + counts.getExpiredTransactions() > 0) {
            throw new IOException(
                    Counts.of(messages, "message") + ", " + Counts.of(counts.getExpiredLetters(), "dead letter")
                            + " and " + Counts.of(counts.getExpiredTransactions(), "open transaction")
                            + " would expire at once, since the time since the backup counts below feature level "
                            + LOSSLESS_LEVEL + ". To keep them, first run raftmq cluster alter --feature-level "
                            + LOSSLESS_LEVEL + "; to give them up, add --allow-incomplete");
        }
    }

    private void addNotes() {
        long archived = topics.stream().mapToLong(Target::archivedBytes).sum();
        if (archived > 0) {
            notes.add(Transfer.size(archived)
                    + " of archived messages go to the cluster's tier.store, not to the nodes' disks");
        }
        if (!pausesDeadlines) {
            notes.add("below feature level " + LOSSLESS_LEVEL
                    + " the time since the backup counts: old messages, dead letters and open transactions"
                    + " expire as their topic opens, and a RocketMQ retry that failed again during the backup can be missed."
                    + " Raise the level before the restore to keep them");
        }
        Set<Long> withGaps = manifest.getGapsList().stream()
                .filter(gap -> !gap.getPartial())
                .map(BackupGap::getTopicUid)
                .collect(Collectors.toSet());
        if (topics.stream()
                .map(Target::source)
                .filter(GroupTopics::includes)
                .anyMatch(topic ->
                        !manifest.getGroupTopicsLast() || options.inPlace() || withGaps.contains(topic.getUid()))) {
            notes.add(
                    "a retry or dead letter topic was saved before its RocketMQ group's offsets, and may lack messages that the group has passed:"
                            + " afterwards, use raftmq group reset-offset to return the group to its progress before that backup began");
        }
    }

    private List<AlterUserRequest> users() {
        Set<String> present = manifest.getUsersCount() == 0
                ? Set.of()
                : cluster.users().stream().map(AlterUserRequest::getName).collect(Collectors.toSet());
        List<String> staying = manifest.getUsersList().stream()
                .map(AlterUserRequest::getName)
                .filter(present::contains)
                .toList();
        if (!staying.isEmpty()) {
            notes.add("these users exist and stay as they are: " + String.join(", ", staying));
        }
        List<AlterUserRequest> users = manifest.getUsersList().stream()
                .filter(user -> !present.contains(user.getName()))
                .toList();
        long sealed =
                users.stream().filter(user -> !user.getSealedSecret().isEmpty()).count();
        if (sealed > 0) {
            notes.add(Counts.of(sealed, "user has", "users have")
                    + " a signing secret, which works only if access.key-file has the old cluster's key");
        }
        return users;
    }

    private Target target(BackupTopic topic) {
        var settings =
                (options.inPlace() ? existing.getOrDefault(topic.getName(), topic) : topic).getSettings().toBuilder();
        settings.setReplicationFactor(Objects.requireNonNullElse(
                options.replicas(), Math.min(settings.getReplicationFactor(), nodes.size())));
        Duration retention = options.retention();
        if (retention != null) {
            settings.setRetentionMs(retention.isNegative() ? -1 : Math.max(1, retention.toMillis()));
        }
        return new Target(
                topic,
                CreateTopicRequest.newBuilder()
                        .setName(name(topic))
                        .setPartitions(topic.getPartitions())
                        .setSettings(settings)
                        .setCreation(creation(topic, pausesDeadlines))
                        .build(),
                saved.getOrDefault(topic.getUid(), List.of()).stream()
                        .filter(each ->
                                options.selects(topic.getName(), each.getPoint().getPartition()))
                        .toList());
    }

    private String name(BackupTopic topic) {
        return topic.getName().equals(options.topic())
                ? Objects.requireNonNullElse(options.as(), topic.getName())
                : topic.getName();
    }

    private boolean hasBegun(BackupTopic topic, boolean paused) {
        BackupTopic current = existing.get(name(topic));
        return current != null && current.getCreation().equals(creation(topic, paused));
    }

    /** Covers everything that decides the replicas' content. */
    private ByteString creation(BackupTopic topic, boolean paused) {
        boolean partial =
                topic.getName().equals(options.topic()) && !options.partitions().isEmpty();
        return ByteString.copyFrom(Sha256.shortOf(manifest.getId() + "/" + topic.getUid() + (paused ? "/paused" : "")
                + (partial ? options.partitions() : "")));
    }

    private static Map<String, BackupTopic> byName(List<BackupTopic> topics) {
        Map<String, BackupTopic> byName = new HashMap<>();
        topics.forEach(topic -> byName.put(topic.getName(), topic));
        return byName;
    }
}
