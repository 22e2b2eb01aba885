package io.raftmq.broker.request.backup;

import com.google.protobuf.ByteString;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.ChunkEntries;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.StateReader;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplicaExport;
import io.raftmq.store.raft.ReplicaPoint;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The steps of BACKUP_PARTITION. A backup delays trims only while it keeps reading and the disk has space. Not thread-safe. */
final class ExportSessions {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int PAGE_CHUNKS = 4_000;
    private static final BackupPartitionResponse LOST =
            BackupPartitionResponse.newBuilder().setLost(true).build();

    private record Key(GroupId group, long session) {}

    /** @param replica what it reads; a restart of the replica ends the session */
    private record Session(RaftGroup replica, ReplicaExport export, long firstIndex) {}

    private final RaftStore store;
    private final Supplier<MetadataImage> image;
    private final BooleanSupplier diskIsShort;
    private final Sessions<Key, Session> sessions;

    ExportSessions(RaftStore store, Supplier<MetadataImage> image, BooleanSupplier diskIsShort, LongSupplier nanos) {
        this.store = store;
        this.image = image;
        this.diskIsShort = diskIsShort;
        this.sessions = new Sessions<>(nanos, session -> session.export().close());
    }

    BackupPartitionResponse serve(BackupPartitionRequest request) {
        Key key = new Key(new GroupId(request.getTopicUid(), request.getPartition()), request.getSession());
        return switch (request.getStep()) {
            case BACKUP_BEGIN -> begin(key, request);
            case BACKUP_CHUNKS -> chunks(key, request.getIndex());
            case BACKUP_STATE -> state(key, request.getOffset());
            case BACKUP_LOG -> log(key, request);
            case BACKUP_END -> {
                sessions.end(key);
                yield BackupPartitionResponse.getDefaultInstance();
            }
            case BACKUP_ARCHIVE, BACKUP_STORE, BACKUP_CONTENTS, UNRECOGNIZED ->
                throw new IllegalArgumentException("unknown backup step");
        };
    }

    void sweep() {
        sessions.endExpired();
        if (diskIsShort.getAsBoolean()) {
            sessions.forEach(session -> session.export().releaseHold());
        }
    }

    void close() {
        sessions.endAll();
    }

    private BackupPartitionResponse begin(Key key, BackupPartitionRequest request) {
        Session session = open(key);
        hold(session, session.firstIndex());
        ReplicaPoint point = session.export().snapshot();
        Archive archive = Archive.of(Objects.requireNonNull(session.export().state()));
        boolean archived = !archive.isEmpty();
        if (!request.getCopiesArchive() && (archived || isTiered(key.group()))) {
            sessions.end(key);
            throw new IllegalArgumentException(
                    "this backup tool would omit the archived messages of a tiered topic: use the raftmq command of the nodes' release");
        }
        return BackupPartitionResponse.newBuilder()
                .setPoint(BackupPoint.newBuilder()
                        .setTopicUid(key.group().topicUid())
                        .setPartition(key.group().partition())
                        .setFirstIndex(point.firstIndex())
                        .setPriorTerm(point.priorTerm())
                        .setAppliedIndex(point.appliedIndex())
                        .setAppliedTerm(point.appliedTerm()))
                .setTerm(session.export().appliedTerm(request.getIndex()))
                .setArchived(archived)
                .setNeededFrom(archive.trimmableRaftIndex())
                .setLocalFrom(archive.localFrom())
                .build();
    }

    private boolean isTiered(GroupId id) {
        return image.get()
                .topic(id.topicUid())
                .filter(topic -> topic.config().localRetention().isOn())
                .isPresent();
    }

    private BackupPartitionResponse chunks(Key key, long fromIndex) {
        Session session = find(key);
        StateReader state = session == null ? null : session.export().state();
        if (session == null || state == null) {
            return LOST;
        }
        hold(session, session.firstIndex());
        return BackupPartitionResponse.newBuilder()
                .addAllChunks(Archive.of(state).liveChunks(fromIndex, PAGE_CHUNKS).stream()
                        .map(ArchiveTransfers::describe)
                        .toList())
                .build();
    }

    private BackupPartitionResponse state(Key key, long offset) {
        Session session = find(key);
        ByteBuffer piece = session == null ? null : session.export().readState(offset, PIECE_BYTES);
        if (session == null || piece == null) {
            return LOST;
        }
        hold(session, session.firstIndex());
        return BackupPartitionResponse.newBuilder()
                .setData(ByteString.copyFrom(piece))
                .build();
    }

    private BackupPartitionResponse log(Key key, BackupPartitionRequest request) {
        long last = request.getPoint().getAppliedIndex();
        InvalidRequestException.require(
                request.getIndex() >= 1 && request.getIndex() <= last, "the index is outside the backup's range");
        Session found = find(key);
        Session session = found == null ? open(key) : found;
        ReplicaExport export = session.export();
        export.closeState();
        hold(session, request.getIndex());
        // Logs that agree on an entry's term agree on everything before it.
        long term = export.appliedTerm(last);
        if (term == 0 || term != request.getPoint().getAppliedTerm()) {
            return LOST;
        }
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        long skip = request.getOffset();
        try {
            for (long index = request.getIndex(); index <= last && piece.hasRemaining(); index++) {
                byte[] entry = ChunkEntries.of(export.read(index)).encode();
                InvalidRequestException.require(skip >= 0 && skip < entry.length, "the offset is outside the entry");
                piece.put(entry, (int) skip, Math.min(entry.length - (int) skip, piece.remaining()));
                skip = 0;
            }
        } catch (EntryGoneException e) {
            return LOST;
        }
        return BackupPartitionResponse.newBuilder()
                .setData(ByteString.copyFrom(piece.flip()))
                .build();
    }

    private void hold(Session session, long index) {
        if (!diskIsShort.getAsBoolean()) {
            session.export().hold(index, Sessions.TIMEOUT);
        }
    }

    private @Nullable Session find(Key key) {
        Session session = sessions.get(key);
        return session != null
                        && store.group(key.group())
                                .filter(session.replica()::equals)
                                .isPresent()
                ? session
                : null;
    }

    private Session open(Key key) {
        return sessions.open(
                key,
                () -> store.group(key.group())
                        .flatMap(replica -> store.export(key.group())
                                .map(export -> new Session(replica, export, replica.firstIndex())))
                        .orElseThrow(() -> new InvalidRequestException(
                                ErrorCode.NOT_LEADER, "this node's replica of " + key.group() + " is not running")));
    }
}
