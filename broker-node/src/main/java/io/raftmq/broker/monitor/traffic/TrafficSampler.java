package io.raftmq.broker.monitor.traffic;

import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import io.raftmq.store.GroupId;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Samples the partitions that this node leads, every tick and before each report. So the send and consume paths count nothing,
 * and clients of every protocol are covered. A partition without new log entries is skipped. Thread-safe.
 */
public final class TrafficSampler {
    private static final int WAIT_MS = 1_000;

    private final Partitions partitions;
    private final IntSupplier diskUsedPercent;
    private final long startedMs = System.currentTimeMillis();
    private final TrafficMeter meter = new TrafficMeter(startedMs, today());

    public TrafficSampler(Partitions partitions, IntSupplier diskUsedPercent) {
        this.partitions = partitions;
        this.diskUsedPercent = diskUsedPercent;
    }

    /** Samples until the timer is shut down. */
    public void start(ScheduledExecutorService timer) {
        var unused = timer.scheduleAtFixedRate(
                () -> sample(0).thenRun(() -> meter.tick(System.currentTimeMillis(), today())),
                TrafficSeries.TICK_SECONDS,
                TrafficSeries.TICK_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Responds to a {@link TrafficRequest}; completed on any thread. */
    public CompletableFuture<GatewayResponse> serve(GatewayRequest request) {
        return sample(request.getTraffic().getTopicUid())
                .thenApply(sampled -> GatewayResponse.newBuilder()
                        .setTraffic(meter.report(request.getTraffic(), System.currentTimeMillis())
                                .setDiskUsedPercent(diskUsedPercent.getAsInt())
                                .setStartedMs(startedMs))
                        .build());
    }

    /** A partition that does not respond in time keeps its last sample. */
    private CompletableFuture<Boolean> sample(long topicUid) {
        meter.retain(this::leads);
        long sinceMs = meter.tickMs();
        List<CompletableFuture<Boolean>> pending = new ArrayList<>();
        for (PartitionRuntime partition : partitions.all()) {
            if ((topicUid == 0 || partition.id().topicUid() == topicUid)
                    && partition.status().leads()
                    && partition.status().appliedIndex() != meter.sampledIndex(partition.id())) {
                CompletableFuture<Boolean> done = new CompletableFuture<>();
                pending.add(done);
                partition.whileLeading(leader -> {
                    PartitionMachine machine = leader.machine();
                    boolean first = meter.sampledIndex(partition.id()) < 0;
                    meter.record(
                            read(partition, machine),
                            first ? machine.messages().offsetForTime(sinceMs) : machine.endOffset());
                    done.complete(true);
                });
            }
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> true)
                .completeOnTimeout(false, WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private boolean leads(GroupId id) {
        PartitionRuntime partition = partitions.get(id);
        return partition != null && partition.status().leads();
    }

    private static PartitionSample read(PartitionRuntime partition, PartitionMachine machine) {
        Map<String, PartitionSample.Position> groups = new HashMap<>();
        machine.groups().lags().forEach((group, lag) -> {
            if (!DeadLetterNames.isReader(group)) {
                CommittedOffset committed = machine.groups().committed(group);
                groups.put(
                        group,
                        new PartitionSample.Position(
                                machine.endOffset() - lag, committed == null ? 0 : committed.resets()));
            }
        });
        return new PartitionSample(
                partition.id(),
                partition.status().appliedIndex(),
                machine.endOffset(),
                machine.messages().storeTimeMs(machine.logStartOffset()),
                partition.status().pendingTimers(),
                Map.copyOf(groups));
    }

    private static LocalDate today() {
        return LocalDate.now(ZoneId.systemDefault());
    }
}
