package io.raftmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchExcerptTest {
    private static final List<MessageRecord> FOUR = Collections.nCopies(4, MessageRecord.ofBody(1, new byte[100]));

    private static ByteBuffer batch(List<MessageRecord> messages, int codec) {
        byte[] bytes = RecordBatchTest.batch(messages, codec);
        return ByteBuffer.allocate(bytes.length + 3).put(3, bytes).position(3).asReadOnlyBuffer();
    }

    private static BitSet slots(int from, int to) {
        BitSet slots = new BitSet();
        slots.set(from, to);
        return slots;
    }

    private static byte[] excerpt(ByteBuffer batch, BitSet slots) {
        ByteBuf excerpt = Objects.requireNonNull(BatchExcerpt.of(batch, slots, ByteBufAllocator.DEFAULT));
        byte[] bytes = ByteBufUtil.getBytes(excerpt);
        assertThat(excerpt.release()).isTrue();
        return bytes;
    }

    /** Their born hosts change, stay and end at random, so most are told by a message that is left out. */
    @Test
    void anyMessagesAreReadAsInTheirBatch() {
        long firstSeed = Long.getLong("chaos.seed", 1);
        for (long seed = firstSeed; seed < firstSeed + 200; seed++) {
            Random random = new Random(seed);
            List<MessageRecord> messages = RecordBatchTest.randomMessages(random);
            BitSet slots = BitSet.valueOf(new long[] {random.nextLong()}).get(0, messages.size());
            slots.clear(random.nextInt(messages.size()));
            if (slots.isEmpty()) {
                continue;
            }
            ByteBuffer batch = batch(messages, BatchHeader.CODEC_NONE);

            byte[] excerpt = excerpt(batch, slots);

            assertThat(excerpt.length).isLessThan(batch.remaining());
            assertThat(RecordBatch.read(ByteBuffer.wrap(excerpt)).messages())
                    .as("seed " + seed)
                    .usingRecursiveComparison()
                    .withEqualsForType(Arrays::equals, byte[].class) // the default reflects on every byte
                    .isEqualTo(slots.stream()
                            .mapToObj(RecordBatch.read(batch).messages()::get)
                            .toList());
        }
    }

    @Test
    void aFieldOfALaterVersionStays() {
        byte[] bytes = RecordBatchTest.batch(FOUR, BatchHeader.CODEC_NONE);
        int lastField = 1 + 1 + 100;
        bytes[bytes.length - lastField] = 99;

        byte[] excerpt = excerpt(ByteBuffer.wrap(bytes), slots(3, 4));

        assertThat(excerpt[excerpt.length - lastField]).isEqualTo((byte) 99);
    }

    @Test
    void thereIsNoneOfAllMessagesOrOfCompressedOnes() {
        ByteBufAllocator any = ByteBufAllocator.DEFAULT;
        assertThat(BatchExcerpt.of(batch(FOUR, BatchHeader.CODEC_NONE), slots(0, 4), any))
                .isNull();
        assertThat(BatchExcerpt.of(batch(FOUR, BatchHeader.CODEC_LZ4), slots(0, 1), any))
                .isNull();
    }

    @Test
    void whatIsNotThereIsRefusedAndKeepsNoMemory() {
        UnpooledByteBufAllocator counting = new UnpooledByteBufAllocator(true);
        ByteBuffer batch = ByteBuffer.wrap(RecordBatchTest.batch(FOUR, BatchHeader.CODEC_NONE));
        assertThatThrownBy(() -> BatchExcerpt.of(batch, slots(3, 5), counting)).isInstanceOf(MalformedException.class);

        batch.putInt(32, 5); // it claims a message more than it has
        assertThatThrownBy(() -> BatchExcerpt.of(batch, slots(3, 5), counting)).isInstanceOf(MalformedException.class);
        assertThat(counting.metric().usedDirectMemory()).isZero();
    }
}
