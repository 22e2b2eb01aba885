package io.raftmq.broker.net;

import io.raftmq.client.wire.BadFrameException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FrameDecoder;
import java.time.Duration;

/**
 * The request of one connection that is on its way in. A large one needs {@link ArrivalRoom}, and a client that is known where
 * all must log in. Belongs to the connection's event loop.
 */
final class Arrival implements FrameDecoder.Arrivals {
    /** What every connection may hold: about what a socket is read by at a time. */
    static final int SMALL = 64 << 10;

    /** Whoever has been at it for so long is sent away if others need the room. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Connection connection;
    private final RequestHandler handler;
    private final ArrivalRoom room;

    Arrival(Connection connection, RequestHandler handler, ArrivalRoom room) {
        this.connection = connection;
        this.handler = handler;
        this.room = room;
    }

    @Override
    public boolean begins(int bytes, int apiId, int correlationId) {
        if (bytes <= SMALL) {
            return true;
        }
        if (!connection.isOpen()) { // what was read before is decoded all the same
            return false;
        }
        if (handler.isStranger(connection)) {
            throw new BadFrameException(
                    ErrorCode.UNAUTHENTICATED,
                    apiId,
                    correlationId,
                    "a request of " + bytes + " bytes was sent before login; the limit before login is " + SMALL);
        }
        if (room.enter(this, bytes)) {
            return true;
        }
        room.insideFor(PATIENCE).stream()
                .map(slow -> slow.connection)
                .filter(Connection::isRead) // the others wait for this node
                .forEach(Connection::close);
        return false;
    }

    /** The request is whole, or the connection is gone. */
    @Override
    public void ended() {
        room.leave(this);
    }
}
