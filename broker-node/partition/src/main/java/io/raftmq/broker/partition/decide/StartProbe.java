package io.raftmq.broker.partition.decide;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ReceiveRequest;

/**
 * A watch that does not wait, with which a starting consumer commits its group's position and subscription version in a partition.
 * It leases nothing, so neither a quota nor a full table refuses it.
 */
public final class StartProbe {
    private StartProbe() {}

    public static boolean is(ReceiveRequest request) {
        return request.getWatch() && request.getMaxWaitMs() == 0;
    }

    /** The code for a brief refusal. A starting client may take BUSY for "already consuming", and stop waiting. */
    public static ErrorCode retryCode(ReceiveRequest request) {
        return is(request) ? ErrorCode.NOT_READY : ErrorCode.BUSY;
    }
}
