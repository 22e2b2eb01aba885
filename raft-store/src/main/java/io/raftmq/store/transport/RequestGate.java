package io.raftmq.store.transport;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/** Lets a replica refuse AppendEntries, InstallSnapshot, RequestVote and TimeoutNow requests before JRaft sees them. */
@FunctionalInterface
public interface RequestGate {
    /** Returns why the request is refused, or null to let it through. May be called on an event loop. */
    @Nullable
    String refusal(Message request);
}
