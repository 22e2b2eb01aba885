package io.raftmq.client.cli.backup;

import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestorePartition;
import io.raftmq.client.wire.proto.RestorePartitionStep;
import io.raftmq.client.wire.proto.RestorePrepareResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Puts partitions that hold no usable message back into their topic, whose other partitions keep serving. Every node takes part: an
 * old replica that stayed anywhere would have another history under the same group id.
 */
final class InPlaceRestore {
    private final BackupCalls cluster;
    private final RestorePlan plan;
    private final RestorePlan.Target topic;
    private final List<NodeInfo> nodes;
    private final long run = ThreadLocalRandom.current().nextLong();

    InPlaceRestore(BackupCalls cluster, RestorePlan plan) throws IOException {
        this.cluster = cluster;
        this.plan = plan;
        this.topic = plan.topics().get(0);
        this.nodes = cluster.nodes();
        for (NodeInfo node : nodes) {
            if (!node.getAlive()) {
                throw new IOException(
                        "node " + node.getId() + " is down, and may hold a replica: start it, or remove it first");
            }
        }
    }

    /** Changes nothing. Partitions that an earlier run has stopped are left to {@link #run}, which can start them again. */
    void check(BackupTopic existing) throws IOException {
        if (topic.archivedBytes() > 0 && !existing.getWasTiered()) {
            throw new IOException("the backup has archived messages, and topic " + existing.getName()
                    + " is not tiered: first run raftmq topic alter with --local-retention, or add --as");
        }
        for (int number : plan.options().partitions()) {
            if (!existing.getRestoringPartitionsList().contains(number)) {
                requireNothingToLose(step(number, RestorePartitionStep.RESTORE_INSPECT, 0));
            }
        }
    }

    void run(ReplicaWriter writer, Transfer transfer) throws IOException {
        transfer.begin("restoring", plan.options().partitions().size());
        List<BackupPartition> copies = topic.withEmpty();
        for (int number : plan.options().partitions()) {
            BackupPartition copy = copies.get(number);
            RestoreMetadataResponse placed = place(number, copy);
            cluster.prepare(
                    cluster.nodes(),
                    step(number, RestorePartitionStep.RESTORE_ERASE, placed.getTerm())
                            .build());
            writer.write(placed.getTopic(), copy, placed.getTerm());
            decide(step(number, RestorePartitionStep.RESTORE_OPEN, placed.getTerm()));
            cluster.awaitLeader(placed.getTopic(), number);
            transfer.partitionDone();
        }
    }

    /** Stops the partition and gives up its replicas. After a refusal it continues as it was, unless an earlier run has given them up. */
    private RestoreMetadataResponse place(int number, BackupPartition copy) throws IOException {
        List<Integer> eligible = cluster.activeNodes().stream()
                .filter(node -> !node.getDraining())
                .map(NodeInfo::getId)
                .toList();
        List<Integer> withoutRoom = RestoreRoom.of(cluster)
                .toAvoid(copy, eligible, topic.create().getSettings().getReplicationFactor());
        RestorePartition.Builder stop = step(number, RestorePartitionStep.RESTORE_STOP, 0);
        long term = decide(stop).getTerm();
        try {
            if (term == 0) {
                requireNothingToLose(stop); // a message may have arrived since the plan
            }
            return decide(step(number, RestorePartitionStep.RESTORE_ERASE, term)
                    .setBackupTerm(copy.getPoint().getAppliedTerm())
                    .addAllWithoutRoom(withoutRoom));
        } catch (IOException | RaftMqException e) {
            if (term == 0) {
                reopen(number, e);
            }
            throw e;
        }
    }

    /** The metadata refuses this if the replicas were given up after all. */
    private void reopen(int number, Exception cause) {
        try {
            decide(step(number, RestorePartitionStep.RESTORE_OPEN, 0));
        } catch (RaftMqException e) {
            cause.addSuppressed(e);
        }
    }

    private void requireNothingToLose(RestorePartition.Builder request) throws IOException {
        List<RestorePrepareResponse> replicas = cluster.prepare(nodes, request.build());
        String name = "partition " + request.getPartition() + " of topic "
                + topic.source().getName();
        if (replicas.stream().anyMatch(RestorePrepareResponse::getHasMessages)) {
            throw new IOException(
                    name + " has stored messages, and is never overwritten: restore it as another topic with --as");
        }
        List<Integer> unusable = IntStream.range(0, nodes.size())
                .filter(i -> replicas.get(i).getUnusable())
                .mapToObj(i -> nodes.get(i).getId())
                .toList();
        if (!unusable.isEmpty() && !plan.options().eraseUnusable()) {
            throw new IOException(name + " has an unusable copy on the nodes " + unusable
                    + ", which may hold messages that the backup lacks:"
                    + " save them with raftmq dump, then add --erase-unusable");
        }
    }

    private RestoreMetadataResponse decide(RestorePartition.Builder step) {
        return cluster.restore(RestoreMetadataRequest.newBuilder()
                .setName(topic.source().getName())
                .setInPlace(step));
    }

    private RestorePartition.Builder step(int number, RestorePartitionStep step, long term) {
        return RestorePartition.newBuilder()
                .setTopicUid(topic.source().getUid())
                .setPartition(number)
                .setStep(step)
                .setRun(run)
                .setTerm(term);
    }
}
