package io.raftmq.store.transport.net;

import io.netty.buffer.ByteBuf;

/**
 * How long a node's log has waited for its disk. It follows the clock in each pong, as two ints. A node that predates it
 * ignores these bytes, and sends none.
 *
 * @param stalledMillis for how long the operation in progress has not returned; 0 if there is none
 * @param worstMillis the longest such wait of the recent past, that one included
 */
public record DiskReport(int stalledMillis, int worstMillis) {
    /** No stall is known. */
    public static final DiskReport NONE = new DiskReport(0, 0);

    static final int BYTES = 2 * Integer.BYTES;

    static DiskReport read(ByteBuf in) {
        return in.readableBytes() < BYTES ? NONE : new DiskReport(in.readInt(), in.readInt());
    }

    ByteBuf write(ByteBuf out) {
        return out.writeInt(stalledMillis).writeInt(worstMillis);
    }
}
