package io.raftmq.broker.net;

import com.google.protobuf.MessageLite;
import io.netty.util.AbstractReferenceCounted;
import io.netty.util.ReferenceCounted;
import io.raftmq.broker.api.Payload;

/**
 * An answer on its way out: header, then the payload's parts one behind the other. Counted, so that Netty lets go of the
 * parts of one that comes too late: a closed connection has no {@link AnswerEncoder} any more.
 */
final class Answer extends AbstractReferenceCounted {
    private final int apiId;
    private final int correlationId;
    private final MessageLite header;
    private final Payload payload;

    /** @param payload owned by the new answer */
    Answer(int apiId, int correlationId, MessageLite header, Payload payload) {
        this.apiId = apiId;
        this.correlationId = correlationId;
        this.header = header;
        this.payload = payload;
    }

    int apiId() {
        return apiId;
    }

    int correlationId() {
        return correlationId;
    }

    MessageLite header() {
        return header;
    }

    Payload payload() {
        return payload;
    }

    @Override
    protected void deallocate() {
        payload.release();
    }

    @Override
    public ReferenceCounted touch(Object hint) {
        return this;
    }
}
