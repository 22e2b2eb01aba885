package io.raftmq.store.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/** Lets a test's proxy read a batch of commit notices. */
public final class CommitRequests {
    private static final String PREFIX = CommitBatches.SERVICE + " ";

    private CommitRequests() {}

    /** The heartbeats that the notices stand for; empty for any other request. */
    public static List<AppendEntriesRequest> heartbeatsIn(Message request) {
        if (!(request instanceof GetFileRequest file) || !file.getFilename().startsWith(PREFIX)) {
            return List.of();
        }
        byte[] notices = Base64.getDecoder().decode(file.getFilename().substring(PREFIX.length()));
        return CommitNotice.decode(ByteBuffer.wrap(notices)).stream()
                .map(CommitNotice::toHeartbeat)
                .toList();
    }
}
