package io.raftmq.client.admin;

import com.google.protobuf.Message;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.doctor.NodeFacts;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.BackupMetadataRequest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.DeleteTopicRequest;
import io.raftmq.client.wire.proto.DescribeConfigRequest;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestorePartition;
import io.raftmq.client.wire.proto.RestorePrepareResponse;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import io.raftmq.client.wire.proto.RestoreSurvey;
import io.raftmq.client.wire.proto.RestoreSurveyRequest;
import io.raftmq.client.wire.proto.TopicInfo;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The requests of backup and restore, for the command line. Each blocks, and is retried for the admin timeout. Thread-safe. */
public final class BackupCalls {
    private static final long RETRY_MS = 200;

    private final ClusterCalls cluster;
    private final LeaderCalls leaders;
    private final Supplier<ClusterSurvey> surveys;
    private final Duration patience;

    BackupCalls(ClusterCalls cluster, LeaderCalls leaders, Supplier<ClusterSurvey> surveys, Duration patience) {
        this.surveys = surveys;
        this.cluster = cluster;
        this.leaders = leaders;
        this.patience = patience;
    }

    /** All pages in one. The cluster's values are those of the last. */
    public BackupMetadataResponse metadata() {
        try {
            return pages(ApiKey.BACKUP_METADATA);
        } catch (RaftMqException e) {
            throw e.code() == FailureCode.UNKNOWN_API
                    ? new RaftMqException(
                            FailureCode.FEATURE_LEVEL,
                            false,
                            false,
                            "backup and restore require feature level 3: upgrade every node first")
                    : e;
        }
    }

    public List<AlterUserRequest> users() {
        try {
            return pages(ApiKey.BACKUP_USERS).getUsersList();
        } catch (RaftMqException e) {
            throw e.code() == FailureCode.FORBIDDEN || e.code() == FailureCode.UNAUTHENTICATED
                    ? new RaftMqException(
                            e.code(), false, false, e.getMessage() + ". To leave users out, add --skip-users")
                    : e;
        }
    }

    /** The request names a topic, since one without would return all of them. */
    public List<NodeInfo> nodes() {
        return call(ApiKey.METADATA, MetadataRequest.newBuilder().addTopics("-").build())
                .getNodesList();
    }

    /** Without the standby site, which gets its copies from the leaders. */
    public List<NodeInfo> activeNodes() {
        return nodes().stream().filter(node -> !node.getStandby()).toList();
    }

    public BackupPartitionResponse read(BackupTopic topic, BackupPartitionRequest request) {
        return Blocking.await(read(topic, request, patience)).header();
    }

    /** Ends a session with one attempt. One that is not ended expires. */
    public void endQuietly(BackupTopic topic, BackupPartitionRequest request) {
        read(topic, request, Duration.ZERO).handle((reply, failure) -> true).join();
    }

    public RestoreMetadataResponse restore(RestoreMetadataRequest.Builder request) {
        return call(ApiKey.RESTORE_METADATA, request.build());
    }

    public void createUser(AlterUserRequest user) {
        call(ApiKey.ALTER_USER, user);
    }

    /** Sends the request to these nodes in parallel, and returns their responses in the same order. */
    public List<RestoreReplicaResponse> write(List<NodeInfo> nodes, RestoreReplicaRequest request) {
        return callNodes(nodes, ApiKey.RESTORE_REPLICA, request);
    }

    /** As {@link #write}. */
    public List<RestorePrepareResponse> prepare(List<NodeInfo> nodes, RestorePartition request) {
        return callNodes(nodes, ApiKey.RESTORE_PREPARE, request);
    }

    /** Empty if the node is of 0.2.0. */
    public Optional<RestoreSurvey> survey(RestoreSurveyRequest request) {
        try {
            return Optional.of(call(ApiKey.RESTORE_SURVEY, request));
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.UNKNOWN_API) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public void delete(TopicInfo topic) {
        call(
                ApiKey.DELETE_TOPIC,
                DeleteTopicRequest.newBuilder()
                        .setName(topic.getName())
                        .setUid(topic.getUid())
                        .build());
    }

    /** Of the nodes that respond. */
    public List<NodeReport> reports() {
        return surveys.get().facts().values().stream()
                .map(NodeFacts::report)
                .filter(Objects::nonNull)
                .toList();
    }

    public int trimPercent(int nodeId) {
        List<NodeInfo> node =
                nodes().stream().filter(each -> each.getId() == nodeId).toList();
        DescribeConfigRequest request =
                DescribeConfigRequest.newBuilder().setNodeId(nodeId).build();
        return callNodes(node, ApiKey.DESCRIBE_CONFIG, request).stream()
                .flatMap(config -> config.getEntriesList().stream())
                .filter(entry -> entry.getKey().equals("disk.trim.percent"))
                .mapToInt(entry -> Integer.parseInt(entry.getValue()))
                .min()
                .orElse(100);
    }

    public Duration timeout() {
        return patience;
    }

    public void awaitLeader(TopicInfo topic, int partition) {
        DescribePartitionRequest request = DescribePartitionRequest.newBuilder()
                .setTopicUid(topic.getUid())
                .setPartition(partition)
                .build();
        Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                topic.getName(),
                tie(topic.getUid()),
                partition,
                ApiKey.DESCRIBE_PARTITION,
                uid -> request,
                Duration.ZERO,
                patience,
                () -> true)));
    }

    private <Q extends Message, T extends Message> List<T> callNodes(
            List<NodeInfo> nodes, ApiKey<Q, T> api, Q request) {
        long deadline = System.nanoTime() + patience.toNanos();
        List<CompletableFuture<T>> responses = nodes.stream()
                .map(node -> callNode(node, api, request, deadline))
                .toList();
        return responses.stream().map(Blocking::await).toList();
    }

    private <Q extends Message, T extends Message> CompletableFuture<T> callNode(
            NodeInfo node, ApiKey<Q, T> api, Q request, long deadline) {
        Endpoint address = new Endpoint(node.getHost(), node.getPort());
        return cluster.callNode(node.getId(), address, api, request, patience)
                .exceptionallyComposeAsync(
                        thrown -> RequestException.of(thrown).retry() == ErrorCode.Retry.NEVER
                                        || System.nanoTime() - deadline > 0
                                ? CompletableFuture.failedFuture(RequestException.of(thrown))
                                : callNode(node, api, request, deadline),
                        CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS));
    }

    private CompletableFuture<Reply<BackupPartitionResponse>> read(
            BackupTopic topic, BackupPartitionRequest request, Duration within) {
        return leaders.call(new LeaderCalls.Ask<>(
                topic.getName(),
                tie(topic.getUid()),
                request.getPartition(),
                ApiKey.BACKUP_PARTITION,
                uid -> request,
                Duration.ZERO,
                within,
                () -> true));
    }

    private static LeaderCalls.Tie tie(long uid) {
        return new LeaderCalls.Tie(uid, FailureCode.UNKNOWN_TOPIC);
    }

    private BackupMetadataResponse pages(ApiKey<BackupMetadataRequest, BackupMetadataResponse> api) {
        BackupMetadataResponse.Builder all = BackupMetadataResponse.newBuilder();
        do {
            BackupMetadataResponse page = call(
                    api,
                    BackupMetadataRequest.newBuilder().setAfter(all.getNext()).build());
            all.mergeFrom(page).setCluster(page.getCluster()).setNext(page.getNext());
        } while (!all.getNext().isEmpty());
        return all.build();
    }

    private <Q extends Message, T extends Message> T call(ApiKey<Q, T> api, Q request) {
        return Blocking.await(cluster.call(api, request, patience));
    }
}
