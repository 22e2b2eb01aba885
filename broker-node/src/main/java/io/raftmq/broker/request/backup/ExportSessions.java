package io.raftmq.broker.request.backup;

import com.google.protobuf.ByteString;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplicaExport;
import io.raftmq.store.raft.ReplicaPoint;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The steps of BACKUP_PARTITION. A backup delays trims only while it keeps reading and the disk has space. Not thread-safe. */
final class ExportSessions {
    private static final int PIECE_BYTES = 1 << 20;
    private static final BackupPartitionResponse LOST =
            BackupPartitionResponse.newBuilder().setLost(true).build();

    private record Key(GroupId group, long session) {}

    /** @param replica what it reads; a restart of the replica ends the session */
    private record Session(RaftGroup replica, ReplicaExport export, long firstIndex) {}

    private final RaftStore store;
    private final BooleanSupplier diskIsShort;
    private final Sessions<Key, Session> sessions;

    ExportSessions(RaftStore store, BooleanSupplier diskIsShort, LongSupplier nanos) {
        this.store = store;
        this.diskIsShort = diskIsShort;
        this.sessions = new Sessions<>(nanos, session -> session.export().close());
    }

    BackupPartitionResponse serve(BackupPartitionRequest request) {
        Key key = new Key(new GroupId(request.getTopicUid(), request.getPartition()), request.getSession());
        return switch (request.getStep()) {
            case BACKUP_BEGIN -> begin(key, request.getIndex());
            case BACKUP_STATE -> state(key, request.getOffset());
            case BACKUP_LOG -> log(key, request);
            case BACKUP_END -> {
                sessions.end(key);
                yield BackupPartitionResponse.getDefaultInstance();
            }
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown backup step");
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

    private BackupPartitionResponse begin(Key key, long index) {
        Session session = open(key);
        hold(session, session.firstIndex());
        ReplicaPoint point = session.export().snapshot();
        return BackupPartitionResponse.newBuilder()
                .setPoint(BackupPoint.newBuilder()
                        .setTopicUid(key.group().topicUid())
                        .setPartition(key.group().partition())
                        .setFirstIndex(point.firstIndex())
                        .setPriorTerm(point.priorTerm())
                        .setAppliedIndex(point.appliedIndex())
                        .setAppliedTerm(point.appliedTerm()))
                .setTerm(session.export().appliedTerm(index))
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
                byte[] entry = encode(export.read(index));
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

    private static byte[] encode(LogRecord record) {
        int kind = switch (record.kind()) {
            case DATA -> BackupEntry.DATA;
            case CONFIGURATION -> BackupEntry.CONFIGURATION;
            case NO_OP -> BackupEntry.NO_OP;
        };
        ByteBuffer payload = kind == BackupEntry.DATA ? record.payload() : ByteBuffer.allocate(0);
        return new BackupEntry(record.index(), record.term(), kind, payload).encode();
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
