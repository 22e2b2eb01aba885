package io.raftmq.store.transport;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Lets a follower acknowledge entries that it has already trimmed. If acknowledgements were lost, the leader resends from an index
 * whose term the follower no longer knows. JRaft would reject that, and the leader would go further back for ever. Trimmed entries
 * were committed, so every current leader has the same ones.
 */
final class TrimmedPrefix {
    private TrimmedPrefix() {}

    /** The request without its entries up to {@code trimmedUpTo}. If it succeeds, the follower has all of the original's. */
    static AppendEntriesRequest skip(AppendEntriesRequest request, long trimmedUpTo) {
        long trimmed = trimmedUpTo - request.getPrevLogIndex();
        if (trimmed <= 0) {
            return request;
        }
        AppendEntriesRequest.Builder rest = request.toBuilder().clearEntries();
        if (trimmed > request.getEntriesCount()) {
            // Matches every log, and commits nothing.
            return rest.setPrevLogIndex(0)
                    .setPrevLogTerm(0)
                    .setData(ByteString.EMPTY)
                    .build();
        }
        List<EntryMeta> entries = request.getEntriesList();
        List<EntryMeta> skipped = entries.subList(0, (int) trimmed);
        long bytes = skipped.stream().mapToLong(EntryMeta::getDataLen).sum();
        return rest.setPrevLogIndex(trimmedUpTo)
                .setPrevLogTerm(skipped.get(skipped.size() - 1).getTerm())
                .addAllEntries(entries.subList(skipped.size(), entries.size()))
                .setData(request.getData().substring((int) bytes))
                .build();
    }
}
