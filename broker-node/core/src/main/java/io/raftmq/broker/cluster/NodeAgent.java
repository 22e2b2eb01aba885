package io.raftmq.broker.cluster;

import io.raftmq.broker.api.Failures;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.DamagedReplica;
import io.raftmq.client.wire.proto.DiskUsage;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.NodeHeartbeatRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.RegisterNodeResponse;
import io.raftmq.client.wire.proto.ReplicaSize;
import io.raftmq.meta.model.DirectoryRefusals;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this process known to the metadata group: registers it, sends heartbeats, registers again when it was forgotten.
 *
 * <pre>
 * REGISTERING --registered--> KNOWN --fenced or forgotten--> REGISTERING
 * REGISTERING --another process has this node id--> stops the node
 * </pre>
 *
 * Its state is owned by the timer's thread; {@link #epoch()} may be read by any.
 */
public final class NodeAgent {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAgent.class);
    private static final int RETRY_MS = 200;
    /** The others are told of once these are made anew. */
    private static final int MAX_DAMAGED = 1_000;
    /** Short, so that a frozen leader does not hold back the heartbeat to the one that follows it. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(1);
    /** So long may another directory's process of this id still count as alive after it was stopped; in ms. */
    private static final long ID_IN_USE_PATIENCE_MS = 13_000;

    private final RegisterNodeRequest registration;
    private final MetadataForwarder gateway;
    private final ScheduledExecutorService timer;
    private final IntSupplier diskUsedPercent;
    private final Supplier<DiskUsage> diskUsage;
    private final Consumer<List<ReplicaSize>> tooLarge;
    private final LongSupplier metadataIndex;
    private final Supplier<Set<GroupId>> damaged;
    private final Supplier<List<Integer>> unreached;
    private final Consumer<String> stopNode;
    private volatile long epoch;
    private volatile boolean closed;
    private long idInUseSince;

    /**
     * @param registration what this node says of itself
     * @param incarnation what its data directory was given when it joined
     * @param timer one thread, on which everything here runs
     * @param metadataIndex how far this node has applied the metadata
     * @param damaged the replicas here that take no part any more
     * @param unreached the running nodes that this one does not reach
     * @param stopNode told why this process must end
     */
    public NodeAgent(
            RegisterNodeRequest registration,
            int incarnation,
            MetadataForwarder gateway,
            ScheduledExecutorService timer,
            IntSupplier diskUsedPercent,
            Supplier<DiskUsage> diskUsage,
            Consumer<List<ReplicaSize>> tooLarge,
            LongSupplier metadataIndex,
            Supplier<Set<GroupId>> damaged,
            Supplier<List<Integer>> unreached,
            Consumer<String> stopNode) {
        this.registration = registration.toBuilder().setIncarnation(incarnation).build();
        this.gateway = gateway;
        this.timer = timer;
        this.diskUsedPercent = diskUsedPercent;
        this.diskUsage = diskUsage;
        this.tooLarge = tooLarge;
        this.metadataIndex = metadataIndex;
        this.damaged = damaged;
        this.unreached = unreached;
        this.stopNode = reason -> {
            closed = true;
            stopNode.accept(reason);
        };
    }

    /** Begins; returns at once. */
    public void start() {
        timer.execute(this::register);
    }

    /** The epoch of this process's registration; 0 while it has none. */
    public long epoch() {
        return epoch;
    }

    /** Whether it was closed, or has told the node to stop. */
    public boolean hasEnded() {
        return closed;
    }

    public void close() {
        closed = true;
    }

    /** Whether the cluster knows this node by another data directory or Raft address. */
    boolean isReplacedBy(NodeInfo node) {
        return node.getIncarnation() != registration.getIncarnation()
                || !Endpoint.parse(node.getRaft())
                        .equals(Endpoint.parse(registration.getNode().getRaft()));
    }

    /** Tells the node to stop. */
    void stop(String reason) {
        stopNode.accept(reason);
    }

    private void register() {
        gateway.call(ApiKey.REGISTER_NODE, registration)
                .whenCompleteAsync(
                        (answer, thrown) -> {
                            if (thrown == null) {
                                registered(answer);
                            } else {
                                notRegistered(gateway.failure(thrown));
                            }
                        },
                        this::onTimer);
    }

    private void registered(RegisterNodeResponse answer) {
        if (answer.getIncarnation() != registration.getIncarnation()) {
            // A leader of release 0.4.0 or earlier does not check this.
            stopNode.accept(DirectoryRefusals.unknown(registration.getNode().getId()));
            return;
        }
        LOG.info("node {}: registered, epoch {}", registration.getNode().getId(), answer.getEpoch());
        idInUseSince = 0;
        epoch = answer.getEpoch();
        later(() -> heartbeat(answer.getHeartbeatMs()), answer.getHeartbeatMs());
    }

    private void notRegistered(Failure failure) {
        ErrorCode code = ErrorCode.of(failure.getCode());
        boolean inUse = code == ErrorCode.NODE_ID_IN_USE;
        if (inUse && idInUseSince == 0) {
            idInUseSince = System.nanoTime();
        }
        boolean patient =
                inUse && System.nanoTime() - idInUseSince < TimeUnit.MILLISECONDS.toNanos(ID_IN_USE_PATIENCE_MS);
        boolean forGood = code.retry() == ErrorCode.Retry.NEVER && !patient;
        if (forGood) {
            stopNode.accept("the cluster rejected this node: " + failure.getMessage());
            return;
        }
        LOG.warn("node {}: not registered yet: {}", registration.getNode().getId(), failure.getMessage());
        later(this::register, Math.max(RETRY_MS, Math.min(failure.getRetryAfterMs(), 1_000)));
    }

    private void heartbeat(int everyMs) {
        NodeHeartbeatRequest beat = NodeHeartbeatRequest.newBuilder()
                .setNodeId(registration.getNode().getId())
                .setEpoch(epoch)
                .setSite(registration.getNode().getSite())
                .setDiskUsedPercent(diskUsedPercent.getAsInt())
                .setDisk(diskUsage.get())
                .setMetadataIndex(metadataIndex.getAsLong())
                .setMaxReplicas(registration.getNode().getMaxReplicas())
                .addAllDamaged(damagedReplicas())
                .addAllUnreachedNodes(unreached.get())
                .setRaft(registration.getNode().getRaft())
                .addAllListeners(registration.getNode().getListenersList())
                .build();
        gateway.call(ApiKey.NODE_HEARTBEAT, beat, HEARTBEAT_TIMEOUT)
                .whenCompleteAsync(
                        (answer, thrown) -> {
                            if (thrown == null) {
                                tooLarge.accept(answer.getTooLargeList());
                            }
                            Failure failure =
                                    thrown == null ? Failures.of(ErrorCode.INTERNAL, "") : gateway.failure(thrown);
                            ErrorCode code = ErrorCode.of(failure.getCode());
                            if (thrown != null && (code == ErrorCode.FENCED || code == ErrorCode.UNKNOWN_NODE)) {
                                LOG.warn(
                                        "node {}: {}; registering again",
                                        registration.getNode().getId(),
                                        failure.getMessage());
                                register();
                            } else {
                                later(() -> heartbeat(everyMs), everyMs);
                            }
                        },
                        this::onTimer);
    }

    private List<DamagedReplica> damagedReplicas() {
        return damaged.get().stream()
                .sorted()
                .limit(MAX_DAMAGED)
                .map(id -> DamagedReplica.newBuilder()
                        .setTopicUid(id.topicUid())
                        .setPartition(id.partition())
                        .build())
                .toList();
    }

    private void later(Runnable step, long ms) {
        if (!closed && !timer.isShutdown()) {
            timer.schedule(step, ms, TimeUnit.MILLISECONDS);
        }
    }

    private void onTimer(Runnable step) {
        if (!closed && !timer.isShutdown()) {
            timer.execute(step);
        }
    }
}
