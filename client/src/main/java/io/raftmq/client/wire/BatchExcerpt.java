package io.raftmq.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Makes a batch of some messages of another one, for who wants no more of it. Readers cannot tell it from one that a producer built,
 * but it names no producer and has neither traits nor an index, which only brokers read. Messages are copied and not decoded, so
 * fields that this build does not know stay.
 */
public final class BatchExcerpt {
    private BatchExcerpt() {}

    /**
     * The messages in those slots, in their order and under a CRC of their own.
     *
     * @param batch from its position on, which does not move; its CRC was checked, for the new one would hide any damage
     * @param slots counted within the batch; at least one
     * @return the caller's to release, and shorter than the batch; null if that is compressed, or nothing would be left out
     * @throws MalformedException if the batch breaks the format, or has no such slots
     */
    public static @Nullable ByteBuf of(ByteBuffer batch, BitSet slots, ByteBufAllocator allocator) {
        BatchHeader header = BatchHeader.read(batch, batch.position());
        if (slots.isEmpty() || slots.length() > header.count()) {
            throw new MalformedException("slots up to " + slots.length() + " of " + header.count() + " messages");
        }
        int count = slots.cardinality();
        if (header.codec() != BatchHeader.CODEC_NONE || count == header.count()) {
            return null;
        }
        MessageHeads messages = MessageHeads.of(batch);
        long likely = (header.totalBytes() / header.count() + 1L) * count;
        ByteBuf excerpt = allocator.directBuffer(BatchHeader.SIZE + (int) likely);
        try {
            excerpt.writeBytes(batch.slice(batch.position(), BatchHeader.SIZE));
            copy(messages, slots, excerpt);
            BatchHeader.writeShape(
                    excerpt,
                    BatchHeader.CODEC_NONE,
                    header.kind().code() << BatchHeader.KIND_SHIFT,
                    count,
                    excerpt.writerIndex() - BatchHeader.SIZE);
            RecordBatchBuilder.stamp(excerpt, BatchHeader.NO_PRODUCER, 0, 0);
            return excerpt.retain();
        } finally {
            excerpt.release();
        }
    }

    /** A born host is told only where it changes. If that message is left out, the next one that stays has to tell it. */
    private static void copy(MessageHeads messages, BitSet slots, ByteBuf out) {
        ByteBuffer untold = null;
        for (int slot = 0; slot < slots.length() && messages.next(); slot++) {
            if (slots.get(slot)) {
                messages.copyTo(out, untold);
                untold = null;
            } else {
                ByteBuffer told = messages.bornHost();
                untold = told == null ? untold : told;
            }
        }
    }
}
