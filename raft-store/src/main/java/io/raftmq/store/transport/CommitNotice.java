package io.raftmq.store.transport;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Says that the leader of {@code term} has committed its own entry at {@code index}. The follower handles it as a heartbeat. */
record CommitNotice(String group, String leader, String follower, long term, long index) {
    /** Followers keep entries on the heap until they are committed, so larger appends do not wait for a batch. */
    static final int MAX_APPEND_BYTES = 16 << 10;

    static final int MAX_PER_REQUEST = 1_024;

    /** The notice that will follow this append. Null unless it is small, and has only non-empty data entries of the leader's term. */
    static @Nullable CommitNotice after(AppendEntriesRequest append) {
        int count = append.getEntriesCount();
        if (count == 0 || append.getData().size() > MAX_APPEND_BYTES) {
            return null;
        }
        for (int i = 0; i < count; i++) {
            EntryMeta entry = append.getEntries(i);
            if (entry.getType() != EntryType.ENTRY_TYPE_DATA
                    || entry.getDataLen() == 0
                    || entry.getTerm() != append.getTerm()) {
                return null;
            }
        }
        return new CommitNotice(
                append.getGroupId(),
                append.getServerId(),
                append.getPeerId(),
                append.getTerm(),
                append.getPrevLogIndex() + count);
    }

    AppendEntriesRequest toHeartbeat() {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(group)
                .setServerId(leader)
                .setPeerId(follower)
                .setTerm(term)
                .setPrevLogTerm(term)
                .setPrevLogIndex(index)
                .setCommittedIndex(index)
                .build();
    }

    static byte[] encode(List<CommitNotice> notices) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (CommitNotice notice : notices) {
                out.writeStringNoTag(notice.group);
                out.writeStringNoTag(notice.leader);
                out.writeStringNoTag(notice.follower);
                out.writeInt64NoTag(notice.term);
                out.writeInt64NoTag(notice.index);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are not a list of notices */
    static List<CommitNotice> decode(ByteBuffer bytes) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        List<CommitNotice> notices = new ArrayList<>();
        try {
            while (!in.isAtEnd()) {
                if (notices.size() == MAX_PER_REQUEST) {
                    throw new IllegalArgumentException("more than " + MAX_PER_REQUEST + " commit notices");
                }
                notices.add(new CommitNotice(
                        in.readString(), in.readString(), in.readString(), in.readInt64(), in.readInt64()));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed commit notices", e);
        }
        return notices;
    }
}
