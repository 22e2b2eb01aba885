package io.raftmq.broker.request.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.StateSurvey;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.host.PartitionHost;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.ClassicOffsets;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreSurveyRequest;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.GroupSettingsValues;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.RaftStore;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Serves the requests of backup and restore on one thread that may block on the disk, and one that may block on the tier's store. */
public final class BackupHandlers implements AutoCloseable {
    private final BackupThread thread;
    private final BackupThread archiveThread;
    private final ArchiveTransfers archive;
    private final PartitionLookup lookup;
    private final TierStore tier;
    private final ExportSessions exports;
    private final ImportSessions imports;
    private final Replacements replacements;

    public BackupHandlers(NodeServices node, RaftStore store, PeerAddress self, DiskWatch disk, PartitionHost host) {
        this.lookup = PartitionLookup.of(node);
        this.tier = node.tier();
        this.exports = new ExportSessions(store, node.meta()::image, disk::isShort, node.monotonicNanos());
        this.imports = new ImportSessions(store, self, node.meta()::image, disk, node.monotonicNanos());
        this.replacements = new Replacements(store, host, node, imports);
        this.archive = new ArchiveTransfers(node, store, imports);
        this.thread = new BackupThread("backup", () -> {
            exports.sweep();
            imports.sweep();
        });
        this.archiveThread = new BackupThread("backup-archive", archive::sweep);
    }

    public void register(ApiTable table) {
        table.put(ApiKey.BACKUP_PARTITION, this::backUp);
        table.put(
                ApiKey.RESTORE_SURVEY,
                (call, request) -> thread.run(
                        call, () -> StateSurvey.count(request, settingsAfter(request), System.currentTimeMillis())));
        table.put(ApiKey.RESTORE_PREPARE, (call, request) -> thread.run(call, () -> replacements.serve(request)));
        table.put(ApiKey.RESTORE_REPLICA, this::restore);
    }

    private void restore(Call call, RestoreReplicaRequest request) {
        switch (request.getStep()) {
            case BACKUP_STORE -> archiveThread.run(call, () -> archive.checkStore(request.getVerifyStore()));
            case BACKUP_ARCHIVE -> archiveThread.run(call, () -> archive.write(request));
            case BACKUP_CHUNKS, BACKUP_CONTENTS, UNRECOGNIZED ->
                call.fail(ErrorCode.INVALID_ARGUMENT, "unknown restore step");
            default -> thread.run(call, () -> imports.serve(request));
        }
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
        partition.status().holdArchive(Sessions.TIMEOUT);
        if (request.getStep() == BackupStep.BACKUP_ARCHIVE) {
            archiveThread.run(call, () -> archive.read(request));
        } else if (request.getStep() == BackupStep.BACKUP_CONTENTS) {
            EntryRange entries = new EntryRange(
                    request.getChunk().getFirstIndex(), request.getChunk().getLastIndex());
            partition.submit(
                    call,
                    leader -> call.answer(BackupPartitionResponse.newBuilder()
                            .setContents(
                                    leader.machine().archive().contents(entries).describe(tier.nameOf(partition.id())))
                            .build()));
        } else if (request.getStep() == BackupStep.BACKUP_BEGIN) {
            // The snapshot then holds everything that was acknowledged before the request.
            partition.submitAfterReadBarrier(call, leader -> {
                long timeMs = leader.nowMs();
                ClassicOffsets classic = classicOffsets(leader.machine().groups());
                thread.run(
                        call,
                        () -> exports.serve(request).toBuilder()
                                .setTimeMs(timeMs)
                                .setClassic(classic)
                                .build());
            });
        } else {
            thread.run(call, () -> exports.serve(request));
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

    /** The disk's thread is not interrupted, since that would close the log's files. */
    @Override
    public void close() {
        archiveThread.stop(true);
        if (thread.stop(false)) {
            exports.close();
            imports.close();
        }
    }
}
