package io.raftmq.broker.api;

import java.nio.ByteBuffer;

/**
 * A successful response.
 *
 * @param payload on the heap; needs no release. Record batches in it are as stored: check their CRC before re-encoding them
 * @param reservedBytes what it added to the request's {@link ReservedMemory}
 */
public record Response<T>(T header, ByteBuffer payload, long reservedBytes) {
    public Response(T header, ByteBuffer payload) {
        this(header, payload, 0);
    }
}
