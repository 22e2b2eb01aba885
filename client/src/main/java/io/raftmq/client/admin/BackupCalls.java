package io.raftmq.client.admin;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.AlterUserResponse;
import io.raftmq.client.wire.proto.BackupMetadataRequest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.DescribePartitionRequest;
import io.raftmq.client.wire.proto.DescribePartitionResponse;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The requests of backup and restore, for the command line. Each blocks, and is retried for the admin timeout. Thread-safe. */
public final class BackupCalls {
    private static final long RETRY_MS = 200;

    private final ClusterCalls cluster;
    private final LeaderCalls leaders;
    private final Duration patience;

    BackupCalls(ClusterCalls cluster, LeaderCalls leaders, Duration patience) {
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
        return call(ApiKey.METADATA, MetadataRequest.newBuilder().addTopics("-").build(), MetadataResponse.parser())
                .getNodesList();
    }

    public BackupPartitionResponse read(BackupTopic topic, BackupPartitionRequest request) {
        return Blocking.await(read(topic, request, patience)).header();
    }

    /** Ends a session with one attempt. One that is not ended expires. */
    public void endQuietly(BackupTopic topic, BackupPartitionRequest request) {
        read(topic, request, Duration.ZERO).handle((reply, failure) -> true).join();
    }

    public RestoreMetadataResponse restore(RestoreMetadataRequest.Builder request) {
        return call(ApiKey.RESTORE_METADATA, request.build(), RestoreMetadataResponse.parser());
    }

    public void createUser(AlterUserRequest user) {
        call(ApiKey.ALTER_USER, user, AlterUserResponse.parser());
    }

    /** Sends the request to these nodes in parallel, and returns their responses in the same order. */
    public List<RestoreReplicaResponse> write(List<NodeInfo> nodes, RestoreReplicaRequest request) {
        long deadline = System.nanoTime() + patience.toNanos();
        List<CompletableFuture<RestoreReplicaResponse>> responses =
                nodes.stream().map(node -> write(node, request, deadline)).toList();
        return responses.stream().map(Blocking::await).toList();
    }

    public void awaitLeaders(TopicInfo topic) {
        for (int partition = 0; partition < topic.getPartitionsCount(); partition++) {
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
                    DescribePartitionResponse.parser(),
                    Duration.ZERO,
                    patience,
                    () -> true)));
        }
    }

    private CompletableFuture<RestoreReplicaResponse> write(
            NodeInfo node, RestoreReplicaRequest request, long deadline) {
        Endpoint address = new Endpoint(node.getHost(), node.getPort());
        return cluster.callNode(
                        node.getId(),
                        address,
                        ApiKey.RESTORE_REPLICA,
                        request,
                        RestoreReplicaResponse.parser(),
                        patience)
                .exceptionallyComposeAsync(
                        thrown -> RequestException.of(thrown).retry() == ErrorCode.Retry.NEVER
                                        || System.nanoTime() - deadline > 0
                                ? CompletableFuture.failedFuture(RequestException.of(thrown))
                                : write(node, request, deadline),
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
                BackupPartitionResponse.parser(),
                Duration.ZERO,
                within,
                () -> true));
    }

    private static LeaderCalls.Tie tie(long uid) {
        return new LeaderCalls.Tie(uid, FailureCode.UNKNOWN_TOPIC);
    }

    private BackupMetadataResponse pages(ApiKey api) {
        BackupMetadataResponse.Builder all = BackupMetadataResponse.newBuilder();
        do {
            BackupMetadataResponse page = call(
                    api,
                    BackupMetadataRequest.newBuilder().setAfter(all.getNext()).build(),
                    BackupMetadataResponse.parser());
            all.mergeFrom(page).setCluster(page.getCluster()).setNext(page.getNext());
        } while (!all.getNext().isEmpty());
        return all.build();
    }

    private <T> T call(ApiKey api, MessageLite request, Parser<T> parser) {
        return Blocking.await(cluster.call(api, request, parser, patience));
    }
}
