package io.raftmq.chaos.soak;

import io.raftmq.chaos.workload.ClaimWorkload;
import io.raftmq.chaos.workload.GroupWorkload;
import io.raftmq.chaos.workload.LaneWorkload;
import io.raftmq.chaos.workload.LifecycleWorkload;
import io.raftmq.chaos.workload.LogWorkload;
import io.raftmq.chaos.workload.MetadataWorkload;
import io.raftmq.chaos.workload.RetryWorkload;
import io.raftmq.chaos.workload.RocketMqWorkload;
import io.raftmq.chaos.workload.Site;
import io.raftmq.chaos.workload.StreamWorkload;
import io.raftmq.chaos.workload.TimerWorkload;
import io.raftmq.chaos.workload.TransactionWorkload;
import io.raftmq.chaos.workload.Workload;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The workloads there are. */
public enum WorkloadKind {
    /** Plain messages, read by offset. */
    LOG,
    /** A group that shares its messages. */
    GROUP,
    /** Owners of partitions that commit offsets. */
    STREAM,
    /** Transactions. */
    TRANSACTION,
    /** Timed messages. */
    TIMER,
    /** Message groups. */
    LANE,
    /** Failing consumers and dead letters. */
    RETRY,
    /** Claims on keys. */
    CLAIM,
    /** Revisions of groups and creations of topics. */
    METADATA,
    /** Consumers and topics that come and go. It starts processes of its own, and runs only when it is named. */
    LIFECYCLE,
    /** RocketMQ's own clients. It needs their jars, and runs only when it is named. */
    ROCKETMQ,
    /** Likewise, RocketMQ's gRPC client. */
    GRPC;

    /** Those that run unless others are named. */
    public static List<WorkloadKind> defaults() {
        return Arrays.stream(values())
                .filter(kind -> kind != LIFECYCLE && !kind.needsRocketMq())
                .toList();
    }

    /** Whether it runs a client of RocketMQ. */
    public boolean needsRocketMq() {
        return this == ROCKETMQ || this == GRPC;
    }

    /** A new one; it is not started. */
    public Workload at(Site site) {
        return switch (this) {
            case LOG -> new LogWorkload(site);
            case GROUP -> new GroupWorkload(site);
            case STREAM -> new StreamWorkload(site);
            case TRANSACTION -> new TransactionWorkload(site);
            case TIMER -> new TimerWorkload(site);
            case LANE -> new LaneWorkload(site);
            case RETRY -> new RetryWorkload(site);
            case CLAIM -> new ClaimWorkload(site);
            case METADATA -> new MetadataWorkload(site);
            case LIFECYCLE -> new LifecycleWorkload(site);
            case ROCKETMQ -> RocketMqWorkload.classic(site);
            case GRPC -> RocketMqWorkload.grpc(site);
        };
    }

    /** As users write it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The kind of that {@link #text()}. */
    public static WorkloadKind of(String text) {
        return Arrays.stream(values())
                .filter(kind -> kind.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown workload '" + text + "'; use one of "
                        + Arrays.stream(values()).map(WorkloadKind::text).toList()));
    }
}
