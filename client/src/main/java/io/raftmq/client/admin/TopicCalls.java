package io.raftmq.client.admin;

import com.google.protobuf.ByteString;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageId;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicPermission;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.client.wire.proto.TopicInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Topics: made, looked at, changed and deleted. Thread-safe. */
final class TopicCalls {
    private static final int SETTINGS_LEVEL = 4;
    private static final int BACKLOG_LIMIT_LEVEL = 5;

    private final MetadataCalls metadata;

    TopicCalls(MetadataCalls metadata) {
        this.metadata = metadata;
    }

    TopicDescription create(String name, int partitions, TopicSettings settings) {
        checkLevel(name, settings);
        UUID creation = UUID.randomUUID();
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setCreation(ByteString.copyFrom(ByteBuffer.allocate(16)
                        .putLong(creation.getMostSignificantBits())
                        .putLong(creation.getLeastSignificantBits())
                        .flip()))
                .setPartitions(partitions)
                .setSettings(Descriptions.wire(settings))
                .build();
        return Descriptions.topic(metadata.call(ApiKey.CREATE_TOPIC, request).getTopic());
    }

    List<String> list() {
        return metadata.metadata(List.of()).getTopicsList().stream()
                .map(TopicInfo::getName)
                .sorted()
                .toList();
    }

    Optional<TopicDescription> describe(String name) {
        return metadata.metadata(List.of(name)).getTopicsList().stream()
                .filter(topic -> topic.getName().equals(name) && topic.getError() == 0)
                .findFirst()
                .map(Descriptions::topic);
    }

    /** @throws RaftMqException UNKNOWN_TOPIC */
    TopicDescription known(String topic) {
        return describe(topic)
                .orElseThrow(() ->
                        new RaftMqException(FailureCode.UNKNOWN_TOPIC, false, false, "there is no topic " + topic));
    }

    List<TopicPartition> partitions(String topic) {
        return known(topic).partitions().stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    /** As {@link #partitions}, but none if there is no such topic: a group stays subscribed to one that was deleted. */
    List<TopicPartition> partitionsIfAny(String topic) {
        return describe(topic).stream()
                .flatMap(known -> known.partitions().stream())
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    /** The topic of the partition that a message's id names; empty if it is gone. */
    Optional<String> topicOf(MessageId id) {
        return metadata.metadata(List.of()).getTopicsList().stream()
                .filter(topic -> topic.getUid() == id.topicUid() && topic.getPartitionsCount() > id.partition())
                .findFirst()
                .map(TopicInfo::getName);
    }

    /** @throws RaftMqException UNKNOWN_TOPIC */
    String topicOrGone(MessageId id) {
        return topicOf(id)
                .orElseThrow(() -> new RaftMqException(
                        FailureCode.UNKNOWN_TOPIC, false, false, "the topic of message " + id + " no longer exists"));
    }

    /** @throws RaftMqException UNKNOWN_TOPIC */
    TopicInfo info(String topic) {
        return metadata.metadata(List.of(topic)).getTopicsList().stream()
                .filter(info -> info.getName().equals(topic) && info.getError() == 0)
                .findFirst()
                .orElseThrow(() ->
                        new RaftMqException(FailureCode.UNKNOWN_TOPIC, false, false, "there is no topic " + topic));
    }

    TopicDescription alter(String name, int partitions, TopicSettings change) {
        checkLevel(name, change);
        AlterTopicRequest request = AlterTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setChange(Descriptions.change(change))
                .build();
        return Descriptions.topic(metadata.call(ApiKey.ALTER_TOPIC, request).getTopic());
    }

    void setBacklogLimit(String name, long messages) {
        if (messages != -1) {
            requireUpgraded("a backlog limit", BACKLOG_LIMIT_LEVEL, List.of(name));
        }
        AlterTopicRequest.Builder request = AlterTopicRequest.newBuilder().setName(name);
        request.getChangeBuilder().setBacklogLimit(messages);
        metadata.call(ApiKey.ALTER_TOPIC, request.build());
    }

    long backlogLimit(String name) {
        long messages = info(name).getSettings().getBacklogLimit();
        return messages > 0 ? messages : -1;
    }

    /** Deletes the topic that has the name now: a request that arrives late spares the next one of that name. */
    void delete(String name) {
        DeleteTopicRequest request = DeleteTopicRequest.newBuilder()
                .setName(name)
                .setUid(newestUid(name))
                .build();
        metadata.call(ApiKey.DELETE_TOPIC, request);
    }

    /** By a change of nothing, since the metadata leader answers it: other nodes may still know the topic before this one. */
    private long newestUid(String name) {
        AlterTopicRequest nothing = AlterTopicRequest.newBuilder().setName(name).build();
        try {
            return metadata.call(ApiKey.ALTER_TOPIC, nothing).getTopic().getUid();
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.FORBIDDEN) {
                throw e;
            }
            // Both need the same right. Name the operation that the caller asked for.
            String refusal = String.valueOf(e.getMessage())
                    .replaceFirst("^FORBIDDEN: ", "")
                    .replace(ApiKey.ALTER_TOPIC.name(), ApiKey.DELETE_TOPIC.name());
            throw new RaftMqException(e.code(), e.retryable(), false, refusal);
        }
    }

    private void checkLevel(String topic, TopicSettings settings) {
        if (settings.diskFullPolicy() != null && settings.diskFullPolicy() != DiskFullPolicy.DEFAULT) {
            requireUpgraded("a topic's disk-full policy", List.of(topic));
        }
        if (settings.localRetentionBytes() != null
                || (settings.localRetention() != null
                        && !settings.localRetention().isZero())) {
            requireUpgraded("tiered storage", List.of(topic));
        }
        if (settings.standbyReplicas() != null) {
            requireUpgraded("a topic's standby replicas", List.of(topic));
        }
        if (Boolean.TRUE.equals(settings.dedupeRetries())) {
            requireUpgraded("storing retries once", List.of(topic));
        }
        if (settings.permission() != null && settings.permission() != TopicPermission.READ_WRITE) {
            requireUpgraded("a topic's permission", List.of(topic));
        }
    }

    /** A metadata leader of 0.2.0 would ignore a newer setting and report success. */
    void requireUpgraded(String setting, List<String> topics) {
        requireUpgraded(setting, SETTINGS_LEVEL, topics);
    }

    void requireUpgraded(String setting, int level, List<String> topics) {
        if (metadata.metadata(topics).getNodesList().stream().anyMatch(node -> node.getMaxFeatureLevel() < level)) {
            throw new RaftMqException(
                    FailureCode.FEATURE_LEVEL,
                    false,
                    false,
                    setting + " requires feature level " + level + ": upgrade every node first");
        }
    }
}
