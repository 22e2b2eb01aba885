package io.raftmq.broker.request.backup;

import com.google.protobuf.ByteString;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectRefusedException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.RaftStore;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes archived chunks between the tier's store and a backup tool. Blocks on the store. Not thread-safe. */
final class ArchiveTransfers {
    private static final int PIECE_BYTES = 1 << 20;
    /** Each holds a whole chunk on the heap. */
    private static final int MAX_SESSIONS = 3;

    private record Key(GroupId group, Chunk chunk, long session, boolean incoming) {}

    private final int nodeId;
    private final TierStore tier;
    private final Supplier<MetadataImage> image;
    private final RaftStore store;
    private final ImportSessions imports;
    private final Sessions<Key, byte[]> objects;

    ArchiveTransfers(NodeServices node, RaftStore store, ImportSessions imports) {
        this.nodeId = node.config().nodeId();
        this.tier = node.tier();
        this.image = node.meta()::image;
        this.store = store;
        this.imports = imports;
        this.objects = new Sessions<>(MAX_SESSIONS, node.monotonicNanos(), object -> {});
    }

    static BackupChunk describe(Chunk chunk) {
        return TierStore.describe(chunk).toBuilder()
                .setOriginCluster(ByteString.copyFrom(chunk.origin().clusterHashBytes()))
                .setOriginUid(chunk.origin().topicUid())
                .build();
    }

    BackupPartitionResponse read(BackupPartitionRequest request) throws IOException {
        GroupId id = new GroupId(request.getTopicUid(), request.getPartition());
        Chunk chunk = parse(request.getChunk(), request.getOffset(), 1);
        Key key = new Key(id, chunk, request.getSession(), false);
        byte[] object = objects.get(key);
        if (object == null) {
            if (!tier.isConfigured() && request.getSkipsDamage()) {
                return unreadable(request, "tier.store is not set on node " + nodeId);
            }
            byte[] stored;
            try {
                stored = get(id, chunk);
            } catch (ObjectRefusedException e) {
                return unreadable(
                        request, "the store refuses the object " + TierStore.key(id, chunk) + ": " + e.getMessage());
            }
            if (stored == null && !isLive(id, chunk)) {
                return BackupPartitionResponse.newBuilder().setLost(true).build();
            }
            if (stored == null || !matches(chunk, stored)) {
                return unreadable(
                        request,
                        "the object " + TierStore.key(id, chunk) + " in " + tier
                                + (stored == null ? " is missing" : " is damaged"));
            }
            object = objects.open(key, () -> stored);
        }
        int from = (int) request.getOffset();
        int length = Math.min(PIECE_BYTES, object.length - from);
        if (from + length == object.length) {
            objects.end(key);
        }
        return BackupPartitionResponse.newBuilder()
                .setData(ByteString.copyFrom(object, from, length))
                .build();
    }

    private static BackupPartitionResponse unreadable(BackupPartitionRequest request, String reason) {
        if (!request.getSkipsDamage()) {
            throw new InvalidRequestException(ErrorCode.DAMAGED_DATA, reason);
        }
        return BackupPartitionResponse.newBuilder().setUnreadable(reason).build();
    }

    RestoreReplicaResponse checkStore(boolean verify) {
        InvalidRequestException.require(
                tier.isConfigured(),
                "the backup has a tiered topic, and node " + nodeId
                        + " has no tier.store: set it on every node, to a directory or prefix that no other cluster uses");
        try {
            if (verify) {
                tier.verify();
                String readOnly = tier.whyReadOnly();
                InvalidRequestException.require(
                        readOnly.isEmpty(), "node " + nodeId + " cannot write to its tier.store: " + readOnly);
            }
        } catch (IOException e) { // Nothing has changed yet, so the operator is told at once.
            throw new IllegalArgumentException("node " + nodeId + " cannot use its tier.store: " + e.getMessage(), e);
        }
        return RestoreReplicaResponse.getDefaultInstance();
    }

    /** Every piece is safe to repeat. */
    RestoreReplicaResponse write(RestoreReplicaRequest request) throws IOException {
        GroupId id = new GroupId(request.getTopicUid(), request.getPartition());
        ByteString piece = request.getData();
        Chunk chunk = parse(request.getChunk(), request.getOffset(), piece.size());
        imports.requireRestoring(id, request.getTerm());
        InvalidRequestException.require(isTiered(id), "the topic that is being restored is not tiered");
        Key key = new Key(id, chunk, request.getSession(), true);
        RestoreReplicaResponse.Builder response = RestoreReplicaResponse.newBuilder();
        byte[] object = objects.get(key);
        if (object == null) {
            byte[] stored = get(id, chunk);
            if (stored != null && matches(chunk, stored)) {
                return response.setComplete(true).build();
            }
            if (request.getOffset() > 0) {
                return response.setLost(true).build();
            }
            object = objects.open(key, () -> new byte[(int) chunk.size()]);
        }
        piece.copyTo(object, (int) request.getOffset());
        if (request.getOffset() + piece.size() == object.length) {
            put(id, chunk, object);
            objects.end(key);
            response.setComplete(true);
        }
        return response.build();
    }

    void sweep() {
        objects.endExpired();
    }

    private void put(GroupId id, Chunk chunk, byte[] object) throws IOException {
        String name = TierStore.key(id, chunk);
        InvalidRequestException.require(
                matches(chunk, object), "the bytes sent for " + name + " do not match its SHA-256");
        tier.objects().put(name, object);
    }

    private byte @Nullable [] get(GroupId id, Chunk chunk) throws IOException {
        return tier.objects().get(TierStore.key(id, chunk), (int) chunk.size() + 1);
    }

    /** Only then does the topic's deletion remove its objects. */
    private boolean isTiered(GroupId id) {
        return image.get().topic(id.topicUid()).filter(Topic::wasTiered).isPresent();
    }

    private boolean isLive(GroupId id, Chunk chunk) {
        return store.group(id)
                .filter(replica -> chunk.equals(Archive.of(replica.state()).chunkOf(chunk.firstIndex())))
                .isPresent();
    }

    private static boolean matches(Chunk chunk, byte[] object) {
        return object.length == chunk.size() && ChunkFormat.matches(object, chunk.sha256Bytes());
    }

    private static Chunk parse(BackupChunk chunk, long offset, int length) {
        InvalidRequestException.require(
                chunk.getSize() > 0 && chunk.getSize() <= ChunkFormat.MAX_BYTES,
                "a chunk must have 1 to " + ChunkFormat.MAX_BYTES + " bytes");
        InvalidRequestException.require(
                offset >= 0 && offset <= chunk.getSize() - length, "the piece is outside the chunk");
        return new Chunk(
                chunk.getFirstIndex(),
                chunk.getLastIndex(),
                chunk.getLastTerm(),
                chunk.getSize(),
                chunk.getSha256().toByteArray(),
                new Chunk.Origin(chunk.getOriginCluster().toByteArray(), chunk.getOriginUid()));
    }
}
