package io.raftmq.broker.api;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.raftmq.store.LentPayload;

/** A log entry's payload on its way to a socket. The log gets its memory back once this and all its slices are released. */
public final class LentBuffer extends UnpooledDirectByteBuf {
    private final LentPayload payload;

    public LentBuffer(LentPayload payload) {
        super(UnpooledByteBufAllocator.DEFAULT, payload.bytes(), payload.bytes().capacity());
        this.payload = payload;
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        payload.close();
    }
}
