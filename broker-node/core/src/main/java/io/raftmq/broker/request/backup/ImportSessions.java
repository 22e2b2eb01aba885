package io.raftmq.broker.request.backup;

import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.BackupEntryDecoder;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplicaImport;
import io.raftmq.store.raft.ReplicaPoint;
import io.raftmq.store.state.StateException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The steps of RESTORE_REPLICA. Only a partition that is marked as being restored is written to, and only below the trim mark. Not thread-safe. */
final class ImportSessions {
    private static final int MAX_GROUP_NAME = 1_024;
    private static final RestoreReplicaResponse MORE = RestoreReplicaResponse.getDefaultInstance();
    private static final RestoreReplicaResponse COMPLETE =
            RestoreReplicaResponse.newBuilder().setComplete(true).build();
    private static final RestoreReplicaResponse LOST =
            RestoreReplicaResponse.newBuilder().setLost(true).build();

    private static final class Session {
        final long id;
        final long term;
        final ByteBuffer lastEntry;
        final ReplicaImport replica;
        final BackupEntryDecoder entries = new BackupEntryDecoder();
        long received;
        long stateBytes;

        Session(long id, long term, ByteBuffer lastEntry, ReplicaImport replica) {
            this.term = term;
            this.lastEntry = lastEntry;
            this.id = id;
            this.replica = replica;
        }
    }

    private final RaftStore store;
    private final PeerAddress self;
    private final Supplier<MetadataImage> image;
    private final DiskWatch disk;
    private final Sessions<GroupId, Session> sessions;

    ImportSessions(
            RaftStore store, PeerAddress self, Supplier<MetadataImage> image, DiskWatch disk, LongSupplier nanos) {
        this.store = store;
        this.self = self;
        this.image = image;
        this.disk = disk;
        this.sessions = new Sessions<>(nanos, session -> session.replica.close());
    }

    RestoreReplicaResponse serve(RestoreReplicaRequest request) {
        GroupId id = new GroupId(request.getTopicUid(), request.getPartition());
        List<PeerAddress> voters = voters(id, request.getTerm());
        if (store.isMember(id)) {
            return COMPLETE;
        }
        if (disk.refusesSends() || !store.hasRoom()) {
            throw new InvalidRequestException(
                    ErrorCode.DISK_FULL, "the node's disk is full: add space, and run the restore again");
        }
        if (request.getStep() == BackupStep.BACKUP_BEGIN) {
            BackupPoint from = request.getPoint();
            ReplicaPoint point = new ReplicaPoint(
                    from.getFirstIndex(), from.getPriorTerm(), from.getAppliedIndex(), from.getAppliedTerm());
            GroupId source = new GroupId(from.getTopicUid(), from.getPartition());
            long term = request.getTerm() > 0 ? request.getTerm() : point.appliedTerm() + PartitionJumps.TERMS;
            ByteBuffer lastEntry = lastEntry(request);
            sessions.open(
                    id,
                    () -> new Session(
                            request.getSession(), term, lastEntry, store.beginImport(id, source, point, voters)));
            return MORE;
        }
        Session session = sessions.get(id);
        if (session == null || session.id != request.getSession()) {
            return LOST;
        }
        // The state is written twice: to a file, and at the end to the database.
        long bytes = request.getStep() == BackupStep.BACKUP_END
                ? session.stateBytes
                : request.getData().size();
        if (bytes > 0 && !disk.admitsCopy(bytes)) {
            throw new InvalidRequestException(
                    ErrorCode.DISK_FULL,
                    "the node at " + self.host() + " has no room left below disk.trim.percent: add space");
        }
        try {
            return request.getStep() == BackupStep.BACKUP_END ? commit(id, session) : append(session, request);
        } catch (RuntimeException e) {
            sessions.end(id); // a piece may have been written in part
            if (e instanceof StateException) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            throw e;
        }
    }

    void end(GroupId id) {
        sessions.end(id);
    }

    void sweep() {
        sessions.endExpired();
    }

    void close() {
        sessions.endAll();
    }

    /** Depends on the request alone, since all replicas must get the same entry. */
    private ByteBuffer lastEntry(RestoreReplicaRequest request) {
        if ((request.getPausedMs() > 0 || request.hasRewind())
                && image.get().featureLevel() < FeatureLevel.LOSSLESS_RESTORE) {
            throw new InvalidRequestException(
                    ErrorCode.FEATURE_LEVEL, "this restore requires feature level " + FeatureLevel.LOSSLESS_RESTORE);
        }
        Map<String, Long> rewind = new HashMap<>();
        request.getRewind().getGroupsList().forEach(each -> rewind.put(each.getGroup(), each.getOffset()));

        InvalidRequestException.require(
                rewind.entrySet().stream()
                        .allMatch(each -> each.getKey().length() <= MAX_GROUP_NAME && each.getValue() >= 0),
                "a group's name or offset is invalid");
        return PartitionJumps.entryAfterRestore(request.getPausedMs(), request.hasRewind() ? rewind : null);
    }

    private RestoreReplicaResponse commit(GroupId id, Session session) {
        session.replica.commit(session.term, session.lastEntry);
        sessions.end(id);
        return COMPLETE;
    }

    private static RestoreReplicaResponse append(Session session, RestoreReplicaRequest request) {
        if (request.getOffset() != session.received) {
            boolean repeated = request.getOffset() + request.getData().size() == session.received;
            return repeated ? MORE : LOST;
        }
        if (request.getStep() == BackupStep.BACKUP_STATE) {
            session.stateBytes += request.getData().size();
            session.replica.appendState(request.getData().toByteArray());
        } else {
            session.replica.appendLog(session.entries.add(request.getData().asReadOnlyByteBuffer()).stream()
                    .map(ImportSessions::record)
                    .toList());
        }
        session.received += request.getData().size();
        return MORE;
    }

    private static LogRecord record(BackupEntry entry) {
        LogRecord.Kind kind = switch (entry.kind()) {
            case BackupEntry.DATA -> LogRecord.Kind.DATA;
            case BackupEntry.CONFIGURATION -> LogRecord.Kind.CONFIGURATION;
            default -> LogRecord.Kind.NO_OP;
        };
        return new LogRecord(kind, entry.index(), entry.term(), entry.payload());
    }

    /** Refuses a partition that is not being restored to this node. Any thread. */
    void requireRestoring(GroupId id, long term) {
        var unused = voters(id, term);
    }

    private List<PeerAddress> voters(GroupId id, long term) {
        MetadataImage now = image.get();
        Topic topic = now.topic(id.topicUid()).orElse(null);
        if (topic == null) {
            InvalidRequestException.require(
                    id.topicUid() >= now.nextTopicUid(), "the topic that was being restored has been deleted");
            throw new InvalidRequestException(
                    ErrorCode.NOT_READY, "this node does not know the topic with uid " + id.topicUid() + " yet");
        }
        InvalidRequestException.require(
                term == 0
                        ? topic.restoring()
                        : topic.restoreOf(id.partition())
                                .filter(restore -> restore.term() == term)
                                .isPresent(),
                "topic " + topic.name() + " is not being restored");
        List<PeerAddress> voters = now.partition(id).stream()
                .flatMap(partition -> partition.replicas().stream())
                .map(Replica::peer)
                .toList();
        InvalidRequestException.require(
                voters.contains(self),
                "this node's data directory has no replica of partition " + id.partition() + " of topic " + topic.name()
                        + ": delete the topic, and run the restore again");
        return voters;
    }
}
