package io.raftmq.store.transport.frame;

import io.netty.buffer.ByteBuf;

/**
 * One received frame, complete and with its CRC32C checked. Whoever is handed it releases it.
 *
 * @param header its header
 * @param body head and payload
 */
public record Frame(FrameHeader header, ByteBuf body) {
    /** Gives the bytes back. */
    public void release() {
        body.release();
    }
}
