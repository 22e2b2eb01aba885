package io.raftmq.broker.request.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.partition.StateSurvey;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.host.PartitionHost;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.ClassicOffsets;
import io.raftmq.client.wire.proto.RestoreSurveyRequest;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.GroupSettingsValues;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.raft.RaftStore;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of backup and restore on one thread, which is started by the first request and may block on the disk. */
public final class BackupHandlers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupHandlers.class);
    private static final int MAX_WAITING = 32;
    private static final int RETRY_MS = 500;

    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("backup", true));
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private final AtomicBoolean sweeping = new AtomicBoolean();
    private final PartitionLookup lookup;
    private final ExportSessions exports;
    private final ImportSessions imports;
    private final Replacements replacements;

    public BackupHandlers(NodeServices node, RaftStore store, PeerAddress self, DiskWatch disk, PartitionHost host) {
        this.lookup = PartitionLookup.of(node);
        this.exports = new ExportSessions(store, disk::isShort, node.monotonicNanos());
        this.imports = new ImportSessions(store, self, node.meta()::image, disk, node.monotonicNanos());
        this.replacements = new Replacements(store, host, node, imports);
    }

    public void register(ApiTable table) {
        table.put(ApiKey.BACKUP_PARTITION, this::backUp);
        table.put(
                ApiKey.RESTORE_SURVEY,
                (call, request) -> run(
                        call, () -> StateSurvey.count(request, settingsAfter(request), System.currentTimeMillis())));
        table.put(ApiKey.RESTORE_PREPARE, (call, request) -> run(call, () -> replacements.serve(request)));
        table.put(ApiKey.RESTORE_REPLICA, (call, request) -> run(call, () -> imports.serve(request)));
    }

    /** Each group's settings once the restore has ended. */
    private Function<String, GroupSettings> settingsAfter(RestoreSurveyRequest request) {
        Map<String, GroupSettings> restored = new HashMap<>();
        try {
            for (BackupItem item : request.getGroupSettingsList()) {
                restored.put(
                        item.getName(),
                        GroupSettingsValues.from(MetaRecord.parseFrom(item.getRecord())
                                .getGroupConfigured()
                                .getSettings()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the backup's group settings cannot be read", e);
        }
        return group -> restored.getOrDefault(group, lookup.image().settingsOf(group));
    }

    private void backUp(Call call, BackupPartitionRequest request) {
        PartitionRuntime partition = lookup.find(call, request.getTopicUid(), request.getPartition());
        if (partition == null) {
            return;
        }
        if (request.getStep() == BackupStep.BACKUP_BEGIN) {
            // The snapshot then holds everything that was acknowledged before the request.
            partition.submitAfterReadBarrier(call, leader -> {
                long timeMs = leader.nowMs();
                ClassicOffsets classic = classicOffsets(leader.machine().groups());
                run(
                        call,
                        () -> exports.serve(request).toBuilder()
                                .setTimeMs(timeMs)
                                .setClassic(classic)
                                .build());
            });
        } else {
            run(call, () -> exports.serve(request));
        }
    }

    private static ClassicOffsets classicOffsets(GroupStandings groups) {
        ClassicOffsets.Builder offsets = ClassicOffsets.newBuilder();
        groups.committed().forEach((group, committed) -> {
            // A reset or a migration stores an offset without an epoch, from which a classic group may continue.
            if (committed.epoch() <= ClassicQueue.EPOCH && committed.offset() >= 0) {
                offsets.addGroupsBuilder().setGroup(group).setOffset(committed.offset());
            }
        });
        return offsets.build();
    }

    private void run(Call call, Supplier<MessageLite> work) {
        if (!waiting.tryAcquire()) {
            call.fail(Failures.of(ErrorCode.BUSY, "too many backup and restore requests are waiting", RETRY_MS));
            return;
        }
        try {
            if (!sweeping.getAndSet(true)) {
                var unused = thread.scheduleWithFixedDelay(this::sweep, 1, 1, TimeUnit.SECONDS);
            }
            thread.execute(() -> {
                waiting.release();
                answer(call, work);
            });
        } catch (RejectedExecutionException e) {
            call.fail(Failures.of(ErrorCode.NOT_READY, "this node is stopping", RETRY_MS));
        }
    }

    private static void answer(Call call, Supplier<MessageLite> work) {
        if (!call.isOpen()) {
            call.abandon();
            return;
        }
        try {
            call.answer(work.get());
        } catch (InvalidRequestException e) {
            call.fail(Failures.of(e.code(), String.valueOf(e.getMessage()), RETRY_MS));
        } catch (DamagedEntryException e) {
            call.fail(Failures.of(ErrorCode.DAMAGED_DATA, String.valueOf(e.getMessage()), RETRY_MS));
        } catch (LogFullException e) {
            call.fail(Failures.of(ErrorCode.DISK_FULL, String.valueOf(e.getMessage()), RETRY_MS));
        } catch (IllegalArgumentException | MalformedException e) {
            call.fail(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.warn("{} failed", call.api(), e);
            call.failForFault();
        }
    }

    private void sweep() {
        try {
            exports.sweep();
            imports.sweep();
        } catch (RuntimeException e) {
            LOG.warn("an expired backup or restore session could not be closed", e);
        }
    }

    /** The thread is not interrupted, since that would close the log's files. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (thread.awaitTermination(10, TimeUnit.SECONDS)) {
                exports.close();
                imports.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
