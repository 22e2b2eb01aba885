package io.raftmq.client.admin;

import io.raftmq.client.ClientConnection;
import io.raftmq.client.FailureCode;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Reply;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClientInfo;
import io.raftmq.client.wire.proto.DeleteOffsetsRequest;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.DescribePartitionResponse;
import io.raftmq.client.wire.proto.ListClientsRequest;
import io.raftmq.client.wire.proto.ListClientsResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Who uses the cluster: connected clients, and the groups and sizes of partitions. Thread-safe. */
final class UsageCalls {
    private static final int IN_FLIGHT = 128;
    /** An overview must not take the whole admin timeout because one partition has no leader. */
    private static final Duration OVERVIEW_WAIT = Duration.ofSeconds(5);

    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final MetadataCalls metadata;
    private final LeaderCalls leaders;
    private final Duration patience;

    UsageCalls(MetadataCalls metadata, LeaderCalls leaders, Duration patience) {
        this.metadata = metadata;
        this.leaders = leaders;
        this.patience = patience;
    }

    List<ClientConnection> clients(int nodeId) {
        List<ClientConnection> clients = new ArrayList<>();
        ListClientsRequest.Builder request = ListClientsRequest.newBuilder().setNodeId(nodeId);
        do {
            ListClientsResponse page = metadata.call(ApiKey.LIST_CLIENTS, request.build());
            for (ClientInfo client : page.getClientsList()) {
                clients.add(new ClientConnection(
                        nodeId,
                        client.getProtocol(),
                        client.getAddress(),
                        client.getClientId(),
                        client.getUser(),
                        client.getSoftware(),
                        client.getGroupsList()));
            }
            request.setAfter(page.getNext());
        } while (!request.getAfter().isEmpty());
        return clients;
    }

    PartitionUsage.Report usage(List<String> topics) {
        return usage(topics, patience.compareTo(OVERVIEW_WAIT) < 0 ? patience : OVERVIEW_WAIT);
    }

    private PartitionUsage.Report usage(List<String> topics, Duration wait) {
        List<TopicPartition> all = new ArrayList<>();
        for (TopicInfo topic : metadata.metadata(topics).getTopicsList()) {
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                all.add(new TopicPartition(topic.getName(), i));
            }
        }
        List<PartitionUsage> found = new ArrayList<>();
        List<TopicPartition> unavailable = new ArrayList<>();
        for (int from = 0; from < all.size(); from += IN_FLIGHT) {
            List<TopicPartition> window = all.subList(from, Math.min(all.size(), from + IN_FLIGHT));
            // Once a wait has been in vain, the others get a fraction of it.
            Duration each = unavailable.isEmpty() ? wait : wait.dividedBy(10);
            var answers =
                    window.stream().map(partition -> describe(partition, each)).toList();
            for (int i = 0; i < window.size(); i++) {
                try {
                    found.add(
                            usage(window.get(i), Blocking.await(answers.get(i)).header()));
                } catch (RaftMqException e) {
                    if (e.code() == FailureCode.FORBIDDEN
                            || e.code() == FailureCode.UNKNOWN_API
                            || e.code() == FailureCode.INTERRUPTED) {
                        throw e;
                    } else if (e.code() != FailureCode.UNKNOWN_TOPIC) {
                        unavailable.add(window.get(i));
                    }
                }
            }
        }
        return new PartitionUsage.Report(found, unavailable);
    }

    private CompletableFuture<Reply<DescribePartitionResponse>> describe(TopicPartition partition, Duration wait) {
        return leaders.call(new LeaderCalls.Ask<>(
                partition.topic(),
                partition.partition(),
                ApiKey.DESCRIBE_PARTITION,
                uid -> DescribePartitionRequest.newBuilder()
                        .setTopicUid(uid)
                        .setPartition(partition.partition())
                        .build(),
                Duration.ZERO,
                wait,
                () -> true));
    }

    private static PartitionUsage usage(TopicPartition partition, DescribePartitionResponse answer) {
        return new PartitionUsage(
                partition,
                answer.getLogStartOffset(),
                answer.getEndOffset(),
                answer.getBytes(),
                answer.getGroupsList().stream()
                        .map(group ->
                                new PartitionUsage.Group(group.getGroup(), group.getLag(), group.getDeadLetters()))
                        .toList(),
                answer.hasLocalBytes()
                        ? new PartitionUsage.Tier(
                                answer.getLocalBytes(),
                                answer.getArchivedBytes(),
                                answer.getUnarchivedBytes(),
                                Duration.ofMillis(answer.getUploadLagMs()),
                                answer.getTierFailure())
                        : null);
    }

    boolean deleteOffsets(String group) {
        PartitionUsage.Report report = usage(List.of(), patience);
        if (!report.unavailable().isEmpty()) {
            throw notDeleted(group, report.unavailable().get(0));
        }
        List<PartitionUsage> holding = report.partitions().stream()
                .filter(usage ->
                        usage.groups().stream().anyMatch(known -> known.name().equals(group)))
                .toList();
        for (PartitionUsage usage : holding) {
            long start = System.nanoTime();
            while (!requestDeletion(group, usage.partition())) {
                if (System.nanoTime() - start > patience.toNanos()) {
                    throw notDeleted(group, usage.partition());
                }
                LockSupport.parkNanos(RECHECK_NANOS);
            }
        }
        return !holding.isEmpty();
    }

    private boolean requestDeletion(String group, TopicPartition partition) {
        return Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                        partition.topic(),
                        partition.partition(),
                        ApiKey.DELETE_OFFSETS,
                        uid -> DeleteOffsetsRequest.newBuilder()
                                .setTopicUid(uid)
                                .setPartition(partition.partition())
                                .setGroup(group)
                                .build(),
                        Duration.ZERO,
                        patience,
                        () -> true)))
                .header()
                .getDeleted();
    }

    private static RaftMqException notDeleted(String group, TopicPartition partition) {
        return new RaftMqException(
                FailureCode.TIMED_OUT,
                true,
                true,
                "could not delete the offsets of group " + group + " in " + partition
                        + "; stop its consumers, check that the partition has a leader, and try again");
    }
}
