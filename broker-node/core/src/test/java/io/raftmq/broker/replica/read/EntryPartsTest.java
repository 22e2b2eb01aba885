package io.raftmq.broker.replica.read;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ReferenceCounted;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.runtime.FakeGroup;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.store.EntryGoneException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Batches out of entries that memory still has or the log lends; any other is refused, and the group has no log to fall back to. */
class EntryPartsTest {
    private static final int LARGE = EntryParts.TRANSFER_FROM;

    private final FakeGroup group = new FakeGroup();

    private static QueueEntry batch(long raftIndex, int position, int length) {
        return new QueueEntry(0, 1, raftIndex, position, length, 0, 0, 0, 0, raftIndex, false);
    }

    private static List<Parcel> whole(QueueEntry... batches) {
        return Stream.of(batches).map(Parcel::whole).toList();
    }

    private void inMemory(long index, String bytes) {
        // Not at the start of its array: an entry may be a part of what came from a peer.
        ByteBuffer entry = US_ASCII.encode("before" + bytes).position("before".length());
        group.inMemory.put(index, entry.asReadOnlyBuffer());
    }

    @Test
    void smallEntriesAreReadTogetherAndKeepTheirOrderWithOthers() throws IOException {
        group.small.put(7L, US_ASCII.encode("..a.bb"));
        group.lendable.put(8L, ByteBuffer.allocateDirect(LARGE));
        group.small.put(9L, US_ASCII.encode(".ccc"));
        List<ReferenceCounted> parts = new ArrayList<>();

        EntryParts.addStored(
                whole(batch(7, 2, 1), batch(7, 4, 2), batch(8, 0, LARGE), batch(9, 1, 3)), group, parts, () -> true);

        assertThat(parts)
                .extracting(part -> ((ByteBuf) part).toString(US_ASCII))
                .containsExactly("a", "bb", "\0".repeat(LARGE), "ccc");
        parts.forEach(part -> assertThat(part.release()).isTrue());
    }

    @Test
    void smallEntriesAreNotCopiedWithoutMemoryOrBeyondTheirEnd() {
        group.small.put(7L, US_ASCII.encode("aa"));
        group.small.put(8L, US_ASCII.encode("bb"));
        List<ReferenceCounted> parts = new ArrayList<>();

        assertThatThrownBy(() -> EntryParts.addStored(whole(batch(7, 0, 2), batch(8, 0, 2)), group, parts, () -> false))
                .isInstanceOf(EntryGoneException.class);
        assertThatThrownBy(() -> EntryParts.addStored(whole(batch(7, 1, 2), batch(8, 0, 2)), group, parts, () -> true))
                .isInstanceOf(EntryGoneException.class);
        assertThat(parts).isEmpty();
    }

    @Test
    void eachBatchIsTheBytesThatTheQueueNames() {
        inMemory(7, "head first second tail");
        inMemory(8, "third");
        assertThat(EntryParts.recent(whole(batch(7, 5, 5), batch(7, 11, 6), batch(8, 0, 5)), group))
                .extracting(part -> ((ByteBuf) part).toString(US_ASCII))
                .containsExactly("first", "second", "third");
    }

    private void lendable(long index, String bytes) {
        group.lendable.put(index, ByteBuffer.allocateDirect(bytes.length()).put(0, bytes.getBytes(US_ASCII)));
    }

    @Test
    void aLentEntryGoesBackWithTheLastOfItsBatches() throws IOException {
        String first = "1".repeat(LARGE);
        lendable(7, "head " + first + " second tail");
        List<ReferenceCounted> parts = new ArrayList<>();
        EntryParts.add(List.of(batch(7, 5, LARGE), batch(7, LARGE + 6, 6)), group, parts, true);

        assertThat(parts)
                .extracting(part -> ((ByteBuf) part).toString(US_ASCII))
                .containsExactly(first, "second");
        parts.get(1).release();
        assertThat(group.lendable).containsKey(7L);
        parts.get(0).release();
        assertThat(group.lendable).isEmpty();
    }

    @Test
    void aLentEntryGoesBackIfTheQueueNamesBytesBeyondIt() {
        lendable(7, "1".repeat(LARGE));

        assertThatThrownBy(() -> EntryParts.add(List.of(batch(7, 1, LARGE)), group, new ArrayList<>(), true))
                .isInstanceOf(IndexOutOfBoundsException.class);
        assertThat(group.lendable).isEmpty();
    }

    @Test
    void nothingIsBorrowedForAConsumerThatDoesNotTakeItsAnswers() {
        lendable(7, "1".repeat(LARGE));

        assertThatThrownBy(() -> EntryParts.add(List.of(batch(7, 0, LARGE)), group, new ArrayList<>(), false))
                .isInstanceOf(EntryGoneException.class);
    }

    private static byte[] twoMessages() {
        RecordBatchBuilder builder = new RecordBatchBuilder(ByteBufAllocator.DEFAULT, 64);
        builder.append(MessageRecord.ofBody(1, new byte[10]));
        builder.append(MessageRecord.ofBody(1, new byte[10]));
        ByteBuf built = builder.build(BatchHeader.CODEC_NONE);
        byte[] batch = ByteBufUtil.getBytes(built);
        built.release();
        return batch;
    }

    @Test
    void damageInMemoryGetsNoNewCrc() {
        byte[] batch = twoMessages();
        group.inMemory.put(7L, ByteBuffer.wrap(batch));
        List<Parcel> second = List.of(Parcel.part(batch(7, 0, batch.length), BitSet.valueOf(new byte[] {2}), 1));
        assertThat(EntryParts.recent(second, group)).singleElement().satisfies(part -> {
            assertThat(((ByteBuf) part).readableBytes()).isLessThan(batch.length);
            part.release();
        });

        batch[batch.length - 1] ^= 1;
        assertThat(EntryParts.recent(second, group)).isNull();
    }

    @Test
    void aBatchWithAnyByteChangedIsNotIntact() {
        byte[] batch = twoMessages();

        assertThat(EntryParts.isIntact(ByteBuffer.wrap(batch))).isTrue();
        for (int at = 0; at < batch.length; at++) {
            byte[] changed = batch.clone();
            changed[at] ^= 1;
            assertThat(EntryParts.isIntact(ByteBuffer.wrap(changed)))
                    .as("byte " + at)
                    .isFalse();
        }
    }

    @Test
    void allOfThemOrNone() {
        inMemory(7, "first");
        assertThat(EntryParts.recent(whole(batch(7, 0, 5), batch(8, 0, 5)), group))
                .isNull();
    }

    @Test
    void nothingBeyondTheEntryIsTaken() {
        inMemory(7, "first");
        assertThat(EntryParts.recent(batch(7, 0, 5), group)).isNotNull();
        assertThat(EntryParts.recent(batch(7, 1, 5), group)).isNull();
        assertThat(EntryParts.recent(batch(7, Integer.MAX_VALUE, 5), group)).isNull();
    }
}
