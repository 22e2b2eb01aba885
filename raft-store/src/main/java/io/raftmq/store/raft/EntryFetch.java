package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.Tombstone;
import io.raftmq.store.commitlog.LogRepair;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.transport.PeerRequests;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Fetches one entry from a peer, and serves such fetches. Entries with the same index and term are the same in all of a group's logs,
 * so any node that has it may answer, leader or not.
 *
 * <pre>
 * request:  topicUid:8 partition:4 index:8 term:8 incarnation:4
 * response: status:1, and if it is FOUND: kind:1 CRC32C:4 payload
 * </pre>
 *
 * The CRC32C covers the request and the payload.
 */
final class EntryFetch {
    static final String SERVICE = "log-entry";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int REQUEST_BYTES = 32;
    private static final int RESPONSE_HEAD_BYTES = 6;
    /** A position in these lists is the code on the wire. */
    private static final List<Status> STATUSES =
            List.of(Status.FOUND, Status.CORRUPT, Status.TRIMMED, Status.MISSING, Status.NO_REPLICA);

    private static final List<LogRecord.Kind> KINDS =
            List.of(LogRecord.Kind.DATA, LogRecord.Kind.CONFIGURATION, LogRecord.Kind.NO_OP);

    /** What a peer has of an entry. */
    enum Status {
        FOUND("has it"),
        CORRUPT("has a corrupt copy too"),
        TRIMMED("has trimmed it"),
        MISSING("has not received it"),
        NO_REPLICA("runs no such replica"),
        UNSUPPORTED("runs a release that cannot send it"),
        UNREACHABLE("does not answer"),
        REJECTED("sent a copy that failed verification");

        final String text;

        Status(String text) {
            this.text = text;
        }
    }

    /** The record is there exactly if the status is {@link Status#FOUND}. */
    record Answer(Status status, @Nullable LogRecord record) {}

    private final PeerRequests requests;
    private final LogRepair log;
    private final int incarnation;
    private final Predicate<GroupId> runs;

    /** @param runs whether this node's replica of a group takes part in it */
    EntryFetch(PeerRequests requests, LogRepair log, int incarnation, Predicate<GroupId> runs) {
        this.requests = requests;
        this.log = log;
        this.incarnation = incarnation;
        this.runs = runs;
    }

    /** Starts to answer peers. */
    void serve() {
        requests.serve(SERVICE, request -> CompletableFuture.completedFuture(respond(request)));
    }

    /** Blocks until the peer has answered, or has not in time. */
    Answer fetch(PeerAddress peer, CorruptEntry entry) throws InterruptedException {
        byte[] request = ByteBuffer.allocate(REQUEST_BYTES)
                .putLong(entry.group().topicUid())
                .putInt(entry.group().partition())
                .putLong(entry.index())
                .putLong(entry.term())
                .putInt(peer.incarnation())
                .array();
        try {
            ByteBuffer response =
                    requests.ask(peer, SERVICE, request, TIMEOUT).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return decode(ByteBuffer.wrap(request), response, entry);
        } catch (ExecutionException | TimeoutException e) {
            boolean old = e.getCause() instanceof PeerRequests.UnsupportedException;
            return new Answer(old ? Status.UNSUPPORTED : Status.UNREACHABLE, null);
        } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
            return new Answer(Status.REJECTED, null);
        }
    }

    private static Answer decode(ByteBuffer request, ByteBuffer response, CorruptEntry entry) {
        Status status = STATUSES.get(response.get());
        if (status != Status.FOUND) {
            return new Answer(status, null);
        }
        LogRecord.Kind kind = KINDS.get(response.get());
        int crc = response.getInt();
        ByteBuffer payload = response.slice();
        return crc == checksum(request, payload)
                ? new Answer(status, new LogRecord(kind, entry.index(), entry.term(), payload))
                : new Answer(Status.REJECTED, null);
    }

    private ByteBuffer respond(ByteBuffer request) {
        ByteBuffer fields = request.duplicate();
        GroupId group = new GroupId(fields.getLong(), fields.getInt());
        CorruptEntry entry = new CorruptEntry(group, fields.getLong(), fields.getLong());
        // The asker counts on a replica that lacks the entry: a replaced disk must not answer for the one before.
        boolean isReplica = fields.getInt() == incarnation && runs.test(group);
        Status status;
        try {
            LogRecord record = log.read(entry).orElse(null);
            if (record != null && !Tombstone.is(record.payload())) {
                return ByteBuffer.allocate(
                                RESPONSE_HEAD_BYTES + record.payload().remaining())
                        .put((byte) STATUSES.indexOf(Status.FOUND))
                        .put((byte) KINDS.indexOf(record.kind()))
                        .putInt(checksum(request, record.payload()))
                        .put(record.payload().duplicate())
                        .flip();
            }
            status = record != null
                    ? Status.CORRUPT
                    : entry.index() < log.firstIndex(group) ? Status.TRIMMED : Status.MISSING;
        } catch (DamagedEntryException e) {
            status = Status.CORRUPT;
        }
        return ByteBuffer.wrap(new byte[] {(byte) STATUSES.indexOf(isReplica ? status : Status.NO_REPLICA)});
    }

    private static int checksum(ByteBuffer request, ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(request.duplicate());
        crc.update(payload.duplicate());
        return (int) crc.getValue();
    }
}
