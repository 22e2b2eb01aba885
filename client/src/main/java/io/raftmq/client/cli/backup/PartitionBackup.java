package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.BackupEntry;
import io.raftmq.client.wire.BackupEntryDecoder;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.ClassicOffsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies partitions to the store: a snapshot of the state, then the log entries and archived chunks that it lacks. If the snapshot or the
 * entries are lost with a leader, it takes a new snapshot and keeps the chunks written so far.
 */
final class PartitionBackup {
    private static final int ATTEMPTS = 10;

    /** A restore skips so many Raft terms, in every release. */
    private static final long FIRST_RESTORED_TERM = 100_000;

    /** @param lacking the archived messages that could not be copied, and why; empty if there are none */
    record Saved(BackupPartition partition, String lacking) {}

    private final BackupCalls cluster;
    private final ObjectStore store;
    private final StoreLock lock;
    private final Transfer transfer;
    private final String clusterId;
    private final StoreRoom room;
    private final Unfinished unfinished;
    private long writtenBytes;

    PartitionBackup(
            BackupCalls cluster,
            ObjectStore store,
            StoreLock lock,
            Transfer transfer,
            String clusterId,
            StoreRoom room,
            Unfinished unfinished) {
        this.room = room;
        this.unfinished = unfinished;
        this.cluster = cluster;
        this.store = store;
        this.lock = lock;
        this.transfer = transfer;
        this.clusterId = clusterId;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /**
     * Returns nothing for a partition in which nothing has happened.
     *
     * @param earlier the same partition in an earlier backup, which may be unfinished
     * @throws RaftMqException if the partition cannot be read
     * @throws IOException if the store fails
     */
    Optional<Saved> copy(BackupTopic topic, int partition, @Nullable BackupPartition earlier) throws IOException {
        Copy copy = new Copy(topic, partition);
        if (earlier != null) {
            copy.takeOver(earlier);
        }
        try {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                copy.begin();
                if (copy.result.getPoint().getAppliedIndex() == 0) {
                    return Optional.empty();
                } else if (copy.listArchive() && copy.state() && copy.log() && copy.archive()) {
                    return Optional.of(new Saved(copy.result.build(), copy.lacking));
                }
            }
        } finally {
            cluster.endQuietly(topic, copy.request(BackupStep.BACKUP_END).build());
        }
        throw new RaftMqException(
                FailureCode.TIMED_OUT,
                true,
                false,
                "it lost its leader or its oldest messages " + ATTEMPTS
                        + " times while it was read: check the nodes' disks and the store's speed, or raise --rate");
    }

    /** Where the classic groups stand now; empty if the leader is of 0.2.0. */
    Optional<ClassicOffsets> classicOffsets(BackupTopic topic, int partition) throws IOException {
        BackupPartitionResponse begun = peek(topic, partition);
        return begun.hasClassic() ? Optional.of(begun.getClassic()) : Optional.empty();
    }

    /** Whether a restore has written this partition of a new topic. False if the topic is gone again. */
    boolean isRestored(BackupTopic topic, int partition) throws IOException {
        try {
            return peek(topic, partition).getPoint().getAppliedTerm() >= FIRST_RESTORED_TERM;
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.UNKNOWN_TOPIC) {
                throw e;
            }
            return false;
        }
    }

    private BackupPartitionResponse peek(BackupTopic topic, int partition) throws IOException {
        Copy copy = new Copy(topic, partition);
        try {
            return copy.call(copy.request(BackupStep.BACKUP_BEGIN));
        } finally {
            cluster.endQuietly(topic, copy.request(BackupStep.BACKUP_END).build());
        }
    }

    /** Whether the store still has all chunks of a partition of an earlier backup. */
    boolean isStored(BackupPartition earlier) throws IOException {
        return storedChunks(earlier).containsAll(Backups.chunks(earlier));
    }

    private Set<BackupChunk> storedChunks(BackupPartition earlier) throws IOException {
        ChunkFormat format = new ChunkFormat(clusterId, earlier.getPoint());
        Map<String, Long> sizes = store.list(format.prefix());
        return Backups.chunks(earlier).stream()
                .filter(chunk -> sizes.getOrDefault(format.key(chunk), 0L) == chunk.getSize())
                .collect(Collectors.toSet());
    }

    private final class Copy {
        final BackupPartition.Builder result = BackupPartition.newBuilder();
        private final BackupTopic topic;
        private final int partition;
        private final ChunkFormat format;
        private final long session = ThreadLocalRandom.current().nextLong();
        private final Set<BackupChunk> stored = new HashSet<>();
        private final List<BackupChunk> archived = new ArrayList<>();
        private BackupPartitionResponse begun = BackupPartitionResponse.getDefaultInstance();
        String lacking = "";

        Copy(BackupTopic topic, int partition) {
            this.topic = topic;
            this.partition = partition;
            this.format = new ChunkFormat(
                    clusterId,
                    BackupPoint.newBuilder()
                            .setTopicUid(topic.getUid())
                            .setPartition(partition)
                            .build());
        }

        /** Starts from those chunks of an earlier backup that the store still has. */
        void takeOver(BackupPartition earlier) throws IOException {
            stored.addAll(storedChunks(earlier));
            result.setPoint(earlier.getPoint())
                    .addAllLog(earlier.getLogList().stream()
                            .takeWhile(stored::contains)
                            .toList());
        }

        /** Known chunks stay if the leader has their last entry with the same term: its log then agrees with all of them. */
        void begin() throws IOException {
            List<BackupChunk> known = List.copyOf(result.getLogList());
            BackupChunk last = known.isEmpty() ? BackupChunk.getDefaultInstance() : known.get(known.size() - 1);
            begun = call(request(BackupStep.BACKUP_BEGIN).setIndex(last.getLastIndex()));

            BackupPoint.Builder point = begun.getPoint().toBuilder();
            boolean agrees = !known.isEmpty()
                    && begun.getTerm() == last.getLastTerm()
                    && last.getLastIndex() <= point.getAppliedIndex();
            if (agrees && result.getPoint().getFirstIndex() > point.getFirstIndex()) { // this leader has trimmed less
                point.setFirstIndex(result.getPoint().getFirstIndex())
                        .setPriorTerm(result.getPoint().getPriorTerm());
            }
            result.clear().setPoint(point).setTimeMs(begun.getTimeMs());
            known.stream()
                    .filter(chunk -> agrees && chunk.getLastIndex() >= point.getFirstIndex())
                    .forEach(result::addLog);
        }

        /** The chunks that are stored already join the result at once, so that an unfinished backup remembers them. */
        boolean listArchive() throws IOException {
            archived.clear();
            for (boolean more = begun.getArchived(); more; ) {
                long from = archived.isEmpty()
                        ? 0
                        : archived.get(archived.size() - 1).getLastIndex() + 1;
                BackupPartitionResponse page =
                        call(request(BackupStep.BACKUP_CHUNKS).setIndex(from));
                if (page.getLost()) {
                    return false;
                }
                more = archived.addAll(page.getChunksList());
            }
            archived.stream().filter(stored::contains).forEach(result::addArchive);
            return true;
        }

        /** Comes last and needs no snapshot, so a long history delays no local trim and survives leader changes. */
        boolean archive() throws IOException {
            List<BackupChunk> wanted =
                    archived.stream().filter(chunk -> !stored.contains(chunk)).toList();
            if (!wanted.isEmpty()) {
                cluster.endQuietly(topic, request(BackupStep.BACKUP_END).build());
            }
            ArchiveGaps gaps = new ArchiveGaps(begun);
            Map<BackupChunk, String> unreadable = new LinkedHashMap<>();
            String outage = "";
            for (BackupChunk chunk : wanted) {
                try {
                    if (!outage.isEmpty()) {
                        unreadable.put(chunk, outage); // each would wait for the timeout
                    } else if (!copyArchived(chunk, unreadable)) {
                        return false;
                    }
                } catch (RaftMqException e) {
                    if (e.code() != FailureCode.DAMAGED_DATA && !e.retryable()) {
                        throw e;
                    }
                    String reason = String.valueOf(e.getMessage());
                    unreadable.put(chunk, reason);
                    outage = e.code() == FailureCode.DAMAGED_DATA ? "" : reason;
                }
            }
            reuseEarlierCopies(unreadable.keySet());
            unreadable.forEach(gaps::add);
            lacking = gaps.describe(this::contents);
            result.clearArchive()
                    .addAllArchive(archived.stream().filter(stored::contains).toList());
            return true;
        }

        /** Removes the chunks that an earlier backup has intact. A prune would otherwise delete their last copies. */
        private void reuseEarlierCopies(Set<BackupChunk> unreadable) throws IOException {
            Map<String, Long> present = unreadable.isEmpty() ? Map.of() : store.list(format.prefix());
            for (BackupChunk chunk : unreadable) {
                lock.renew();
                byte[] copy = present.containsKey(format.key(chunk))
                        ? store.get(format.key(chunk), chunk.getSize() + 1)
                        : null;
                if (copy != null && Backups.matches(chunk, copy)) {
                    stored.add(chunk);
                }
            }
            unreadable.removeIf(stored::contains);
        }

        private String contents(BackupChunk entries) {
            try {
                return cluster.read(
                                topic,
                                request(BackupStep.BACKUP_CONTENTS)
                                        .setChunk(entries)
                                        .build())
                        .getContents();
            } catch (RaftMqException e) { // The leader is of 0.3.0, or gone.
                return "log entries " + entries.getFirstIndex() + " to " + entries.getLastIndex()
                        + " (offsets unknown: " + e.code() + ")";
            }
        }

        /** False if the chunk has expired. */
        private boolean copyArchived(BackupChunk chunk, Map<BackupChunk, String> unreadable) throws IOException {
            ByteBuffer object = ByteBuffer.allocate(chunk.getSize());
            while (object.hasRemaining()) {
                BackupPartitionResponse piece = call(request(BackupStep.BACKUP_ARCHIVE)
                        .setChunk(chunk)
                        .setSkipsDamage(true)
                        .setOffset(object.position()));
                if (piece.getLost()) {
                    return false;
                } else if (!piece.getUnreadable().isEmpty()) {
                    unreadable.put(chunk, piece.getUnreadable());
                    return true;
                }
                piece.getData().copyTo(object);
            }
            if (!Backups.matches(chunk, object.array())) {
                throw new IOException("chunk " + format.key(chunk) + " was damaged in transit: run the backup again");
            }
            put(new ChunkFormat.Encoded(chunk, object.flip()), result::addArchive);
            return true;
        }

        boolean state() throws IOException {
            ByteString pending = ByteString.EMPTY;
            for (long offset = 0; ; ) {
                BackupPartitionResponse piece =
                        call(request(BackupStep.BACKUP_STATE).setOffset(offset));
                if (piece.getLost()) {
                    return false;
                }
                boolean ended = piece.getData().isEmpty();
                offset += piece.getData().size();
                pending = pending.concat(piece.getData());
                if (pending.size() >= ChunkFormat.TARGET_BYTES || (ended && !pending.isEmpty())) {
                    put(format.state(pending), result::addState);
                    pending = ByteString.EMPTY;
                }
                if (ended) {
                    return true;
                }
            }
        }

        boolean log() throws IOException {
            BackupPoint point = result.getPoint();
            long next = result.getLogCount() == 0
                    ? point.getFirstIndex()
                    : result.getLog(result.getLogCount() - 1).getLastIndex() + 1;
            BackupEntryDecoder decoder = new BackupEntryDecoder();
            List<BackupEntry> pending = new ArrayList<>();
            int pendingBytes = 0;
            while (next <= point.getAppliedIndex()) {
                BackupPartitionResponse piece = call(request(BackupStep.BACKUP_LOG)
                        .setPoint(point)
                        .setIndex(next)
                        .setOffset(decoder.partialBytes()));
                if (piece.getLost()) {
                    return false;
                }
                for (BackupEntry entry : decoder.add(piece.getData().asReadOnlyByteBuffer())) {
                    pending.add(entry);
                    pendingBytes += ChunkFormat.size(entry);
                    next++;
                    if (pendingBytes >= ChunkFormat.TARGET_BYTES || next > point.getAppliedIndex()) {
                        put(format.log(pending), result::addLog);
                        pending.clear();
                        pendingBytes = 0;
                    }
                }
            }
            return true;
        }

        BackupPartitionRequest.Builder request(BackupStep step) {
            return BackupPartitionRequest.newBuilder()
                    .setTopicUid(topic.getUid())
                    .setPartition(partition)
                    .setSession(session)
                    .setCopiesArchive(true)
                    .setStep(step);
        }

        private BackupPartitionResponse call(BackupPartitionRequest.Builder request) throws IOException {
            lock.renew();
            BackupPartitionResponse response = cluster.read(topic, request.build());
            transfer.moved(response.getData().size());
            return response;
        }

        private void put(ChunkFormat.Encoded encoded, Consumer<BackupChunk> list) throws IOException {
            BackupChunk chunk = encoded.chunk();
            list.accept(chunk);
            if (stored.add(chunk)) {
                room.await(chunk.getSize());
                store.put(format.key(chunk), encoded.content().array());
                writtenBytes += chunk.getSize();
                unfinished.advanced(result.build(), chunk.getSize());
            }
        }
    }
}
