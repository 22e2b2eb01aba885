package io.raftmq.broker.api;

import java.nio.ByteBuffer;

/**
 * A successful response.
 *
 * @param payload on the heap; needs no release. Record batches in it are as stored: check their CRC before re-encoding them
 */
public record Response<T>(T header, ByteBuffer payload) {}
