package io.raftmq.broker.net;

import io.netty.channel.socket.SocketChannel;
import io.raftmq.client.wire.FrameDecoder;

/**
 * Another protocol on a port of its own. Its connections share the client port's TLS settings and limits. With
 * {@code client.tls=require} the protocol must refuse plaintext connections, in a form that its clients can read.
 */
@FunctionalInterface
public interface Protocol {
    /**
     * Adds the protocol's handlers to an admitted connection.
     *
     * @param connection counts requests against the limits
     * @param arrivals decides whether a large frame may be buffered
     */
    void install(SocketChannel channel, Connection connection, FrameDecoder.Arrivals arrivals);
}
