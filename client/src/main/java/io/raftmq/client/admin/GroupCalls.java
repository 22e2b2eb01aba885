package io.raftmq.client.admin;

import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupCanaries;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.HiddenRefusal;
import io.raftmq.client.MessageId;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.consumer.OffsetCalls;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.DeleteGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupResponse;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.client.wire.proto.ListGroupsRequest;
import io.raftmq.client.wire.proto.ListRefusalsRequest;
import io.raftmq.client.wire.proto.Subscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Consumer groups: looked at, changed and deleted, and how far they are. Thread-safe. */
final class GroupCalls {
    private final MetadataCalls metadata;
    private final TopicCalls topics;
    private final OffsetCalls offsets;

    GroupCalls(MetadataCalls metadata, TopicCalls topics, OffsetCalls offsets) {
        this.metadata = metadata;
        this.topics = topics;
        this.offsets = offsets;
    }

    List<String> list() {
        return metadata.call(ApiKey.LIST_GROUPS, ListGroupsRequest.getDefaultInstance()).getGroupsList().stream()
                .sorted()
                .toList();
    }

    Optional<GroupDescription> describe(String group) {
        return find(group).map(Descriptions::group);
    }

    Optional<DescribeGroupResponse> find(String group) {
        return find(DescribeGroupRequest.newBuilder().setGroup(group).build());
    }

    private Optional<DescribeGroupResponse> find(DescribeGroupRequest request) {
        try {
            return Optional.of(metadata.call(ApiKey.DESCRIBE_GROUP, request));
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.UNKNOWN_GROUP) {
                return Optional.empty();
            }
            throw e;
        }
    }

    List<HiddenRefusal> refusals(String group) {
        ListRefusalsRequest request =
                ListRefusalsRequest.newBuilder().setGroup(group).build();
        try {
            return metadata.call(ApiKey.LIST_REFUSALS, request).getRefusalsList().stream()
                    .map(Descriptions::refusal)
                    .toList();
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.UNKNOWN_API) {
                return List.of();
            }
            throw e;
        }
    }

    /** One request, which the metadata leader applies or refuses as a whole. */
    GroupSettings alter(String group, GroupSettings change) {
        topics.requireUpgraded(GroupTable.CHANGE, change, List.of());
        AlterGroupRequest request =
                AlterGroupRequest.newBuilder().setGroup(group).setChange(change).build();
        return metadata.call(ApiKey.ALTER_GROUP, request).getSettings();
    }

    Map<String, String> alter(String group, Map<String, String> change) {
        return GroupTable.CHANGE.format(
                alter(group, GroupTable.CHANGE.parse(change).build()));
    }

    Optional<GroupSettings> settings(String group) {
        return find(group).map(DescribeGroupResponse::getSettings);
    }

    GroupCanaries canaries(String group) {
        return find(group)
                .map(found -> new GroupCanaries(
                        found.getSettings().getCanaryProperty(),
                        found.getCanariesList().stream()
                                .map(each -> new GroupCanaries.Canary(
                                        each.getTopic(), each.getFilter(), each.getMembersList()))
                                .toList()))
                .orElse(GroupCanaries.NONE);
    }

    void delete(String group) {
        DeleteGroupRequest request =
                DeleteGroupRequest.newBuilder().setGroup(group).build();
        metadata.call(ApiKey.DELETE_GROUP, request);
    }

    /** Where dead letters that fit may be. */
    List<TopicPartition> deadLetterPartitions(String group, DeadLetterFilter filter) {
        MessageId id = filter.messageId();
        List<String> names = filter.topic() != null
                ? List.of(filter.topic())
                : Stream.concat(
                                topicsOf(group, true).stream(),
                                Stream.of(SystemTopic.RETRY.of(group), SystemTopic.DEAD.of(group)))
                        .distinct()
                        // Last, since a resend from there is refused once the group is not classic.
                        .sorted(Comparator.comparing(SystemTopic::holdsCopies))
                        .toList();
        return names.stream()
                .flatMap(topic ->
                        (filter.topic() != null ? topics.partitions(topic) : topics.partitionsIfAny(topic)).stream())
                .filter(partition -> id == null || partition.partition() == id.partition())
                .toList();
    }

    List<GroupDescription.Progress> progress(String group, String topic) {
        List<TopicPartition> partitions =
                SystemTopic.DLQ.matches(topic) ? deadLetterPartitions(topic) : topics.partitions(topic);
        List<CompletableFuture<FetchOffsetResponse>> answers = partitions.stream()
                .map(partition -> offsets.committed(group, partition))
                .toList();
        List<GroupDescription.Progress> progress = new ArrayList<>();
        for (int i = 0; i < partitions.size(); i++) {
            progress.add(Descriptions.progress(partitions.get(i), Blocking.await(answers.get(i))));
        }
        return progress;
    }

    /** A dead letter queue lies in all partitions of all topics that its group has subscribed to. */
    private List<TopicPartition> deadLetterPartitions(String queue) {
        return topicsOf(SystemTopic.DLQ.group(queue), false).stream()
                .flatMap(topic -> topics.partitionsIfAny(topic).stream()
                        .map(partition -> new TopicPartition(queue + '/' + topic, partition.partition())))
                .toList();
    }

    /** @param reading the letters, not only their figures: the node reports the former topics that are left out for lack of a grant */
    private List<String> topicsOf(String group, boolean reading) {
        return deadLetterTopics(forDeadLetters(group, reading)).toList();
    }

    private DescribeGroupResponse forDeadLetters(String group, boolean reading) {
        return find(DescribeGroupRequest.newBuilder()
                        .setGroup(group)
                        .setForDeadLetters(reading)
                        .build())
                .orElseThrow(() -> new RaftMqException(
                        FailureCode.UNKNOWN_GROUP, false, false, "there is no consumer group " + group));
    }

    List<String> deniedTopics(String group) {
        return forDeadLetters(group, true).getDeniedTopicsList();
    }

    /** The topics in which a group may have dead letters. */
    static Stream<String> deadLetterTopics(DescribeGroupResponse group) {
        return Stream.concat(
                        group.getSubscriptionsList().stream().map(Subscription::getTopic),
                        group.getFormerTopicsList().stream())
                .filter(topic -> !SystemTopic.DLQ.matches(topic))
                .sorted();
    }
}
