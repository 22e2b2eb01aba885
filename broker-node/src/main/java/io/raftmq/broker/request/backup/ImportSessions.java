package io.raftmq.broker.request.backup;

import io.raftmq.broker.partition.PartitionJumps;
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
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplicaImport;
import io.raftmq.store.raft.ReplicaPoint;
import io.raftmq.store.state.StateException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The steps of RESTORE_REPLICA. Only a topic that is marked as being restored is written to. Not thread-safe. */
final class ImportSessions {
    private static final RestoreReplicaResponse MORE = RestoreReplicaResponse.getDefaultInstance();
    private static final RestoreReplicaResponse COMPLETE =
            RestoreReplicaResponse.newBuilder().setComplete(true).build();
    private static final RestoreReplicaResponse LOST =
            RestoreReplicaResponse.newBuilder().setLost(true).build();

    private static final class Session {
        final long id;
        final long appliedTerm;
        final ReplicaImport replica;
        final BackupEntryDecoder entries = new BackupEntryDecoder();
        long received;

        Session(long id, long appliedTerm, ReplicaImport replica) {
            this.appliedTerm = appliedTerm;
            this.id = id;
            this.replica = replica;
        }
    }

    private final RaftStore store;
    private final PeerAddress self;
    private final Supplier<MetadataImage> image;
    private final BooleanSupplier diskIsFull;
    private final Sessions<GroupId, Session> sessions;

    ImportSessions(
            RaftStore store,
            PeerAddress self,
            Supplier<MetadataImage> image,
            BooleanSupplier diskIsFull,
            LongSupplier nanos) {
        this.store = store;
        this.self = self;
        this.image = image;
        this.diskIsFull = diskIsFull;
        this.sessions = new Sessions<>(nanos, session -> session.replica.close());
    }

    RestoreReplicaResponse serve(RestoreReplicaRequest request) {
        GroupId id = new GroupId(request.getTopicUid(), request.getPartition());
        List<PeerAddress> voters = voters(id);
        if (store.isMember(id)) {
            return COMPLETE;
        }
        if (diskIsFull.getAsBoolean() || !store.hasRoom()) {
            throw new InvalidRequestException(
                    ErrorCode.DISK_FULL, "the node's disk is full: add space, and run the restore again");
        }
        if (request.getStep() == BackupStep.BACKUP_BEGIN) {
            BackupPoint from = request.getPoint();
            ReplicaPoint point = new ReplicaPoint(
                    from.getFirstIndex(), from.getPriorTerm(), from.getAppliedIndex(), from.getAppliedTerm());
            GroupId source = new GroupId(from.getTopicUid(), from.getPartition());
            sessions.open(
                    id,
                    () -> new Session(
                            request.getSession(), point.appliedTerm(), store.beginImport(id, source, point, voters)));
            return MORE;
        }
        Session session = sessions.get(id);
        if (session == null || session.id != request.getSession()) {
            return LOST;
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

    void sweep() {
        sessions.endExpired();
    }

    void close() {
        sessions.endAll();
    }

    private RestoreReplicaResponse commit(GroupId id, Session session) {
        session.replica.commit(session.appliedTerm + PartitionJumps.TERMS, PartitionJumps.entryAfterRestore());
        sessions.end(id);
        return COMPLETE;
    }

    private static RestoreReplicaResponse append(Session session, RestoreReplicaRequest request) {
        if (request.getOffset() != session.received) {
            boolean repeated = request.getOffset() + request.getData().size() == session.received;
            return repeated ? MORE : LOST;
        }
        if (request.getStep() == BackupStep.BACKUP_STATE) {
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

    private List<PeerAddress> voters(GroupId id) {
        MetadataImage now = image.get();
        Topic topic = now.topic(id.topicUid()).orElse(null);
        if (topic == null) {
            InvalidRequestException.require(
                    id.topicUid() >= now.nextTopicUid(), "the topic that was being restored has been deleted");
            throw new InvalidRequestException(
                    ErrorCode.NOT_READY, "this node does not know the topic with uid " + id.topicUid() + " yet");
        }
        InvalidRequestException.require(topic.restoring(), "topic " + topic.name() + " is not being restored");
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
