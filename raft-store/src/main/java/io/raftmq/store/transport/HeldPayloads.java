package io.raftmq.store.transport;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payloads of one request to a follower while JRaft makes it, as views of the log's entries. JRaft gets a claim check for each, in the
 * field of its own checksums, which are off. By it an entry that lacks its payload is told from an empty one, so that it is never
 * sent as such. Not thread-safe.
 */
final class HeldPayloads {
    private record Held(LogId id, ByteString payload) {}

    /** By claim check. */
    private final List<Held> held = new ArrayList<>();

    private long bytes;

    /** Answers what JRaft gets in place of {@code entry}, which stays as it is. Only entries of data have a payload. */
    LogEntry takeFrom(LogEntry entry) {
        ByteBuffer payload = entry.getData();
        if (entry.getType() != EntryType.ENTRY_TYPE_DATA || payload == null || !payload.hasRemaining()) {
            return entry;
        }
        LogEntry bare = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        bare.setId(entry.getId());
        bare.setChecksum(held.size());
        held.add(new Held(entry.getId(), UnsafeByteOperations.unsafeWrap(payload.slice())));
        bytes += payload.remaining();
        return bare;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Answers {@code request} with payloads in place of its claim checks, and lets go of them.
     *
     * @throws IllegalStateException if one of them is not here, or JRaft has put in bytes of its own
     */
    AppendEntriesRequest putBack(AppendEntriesRequest request) {
        AppendEntriesRequest.Builder whole = request.toBuilder();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            EntryMeta entry = request.getEntries(i);
            if (entry.hasChecksum()) {
                if (request.hasData()) {
                    throw new IllegalStateException("held payloads beside copied ones would be sent out of order");
                }
                ByteString payload =
                        claim(entry.getChecksum(), new LogId(request.getPrevLogIndex() + 1 + i, entry.getTerm()));
                whole.setEntries(i, entry.toBuilder().clearChecksum().setDataLen(payload.size()));
                whole.setData(whole.getData().concat(payload));
            }
        }
        clear();
        return whole.build();
    }

    private ByteString claim(long check, LogId id) {
        Held found = check >= 0 && check < held.size() ? held.get((int) check) : null;
        if (found == null || !found.id().equals(id)) {
            throw new IllegalStateException("the payload of " + id + " is not held by the thread that sends it");
        }
        return found.payload();
    }

    void clear() {
        held.clear();
        bytes = 0;
    }
}
