package io.raftmq.broker.replica.read;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.wire.BatchExcerpt;
import io.raftmq.client.wire.MalformedException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A batch that an answer is to carry.
 *
 * @param batch where it lies now
 * @param slots the messages that would do; null: all of it is sent
 * @param nibbled its consumer takes so little at a time that it will be read many times
 */
public record Parcel(QueueEntry batch, @Nullable BitSet slots, boolean nibbled) {
    /** So many reads past the page cache cost about as much as bringing a batch there. */
    private static final int MANY_READS = 8;

    public static Parcel whole(QueueEntry batch) {
        return new Parcel(batch, null, false);
    }

    /** @param taken messages of the whole answer */
    public static Parcel part(QueueEntry batch, BitSet slots, long taken) {
        return new Parcel(batch, slots, taken * MANY_READS <= batch.count());
    }

    /**
     * The messages that would do, as a batch of their own; null if the whole one is to be sent. So is one that its producer built wrong:
     * what becomes of that is its consumer's to say.
     *
     * @param intact the batch, checked against its CRC
     */
    @Nullable
    ByteBuf excerpt(ByteBuffer intact) {
        try {
            return slots == null ? null : BatchExcerpt.of(intact, slots, PooledByteBufAllocator.DEFAULT);
        } catch (MalformedException builtWrong) {
            return null;
        }
    }
}
