package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.UnreadableEntryException;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.state.KeyHits;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PackedKeysTest {
    private static final int WINDOW = 65_536;
    private static final String SINGLE = "40";
    private static final String RUN = "48";
    private static final String BUCKET = "49";

    private final TestPartition p = new TestPartition();
    private final Map<String, TreeSet<Long>> sent = new HashMap<>();
    private int featureLevel = FeatureLevel.PACKED_KEYS;

    @BeforeEach
    void restart() {
        p.machine = new PartitionMachine(PartitionLimits.DEFAULT, group -> p.settings, () -> featureLevel);
        p.machine.load(p.state);
        p.leader = p.machine.startLeading(++p.term);
    }

    @Test
    void belowTheFeatureLevelEachKeyHasARow() {
        featureLevel = FeatureLevel.PACKED_KEYS - 1;
        send(100, slot -> List.of("k" + slot));
        assertThat(rows(SINGLE)).hasSize(100);
        assertThat(rows(RUN)).isEmpty();
        int headBytes = p.state.get(StateKeys.head()).length;

        featureLevel = FeatureLevel.PACKED_KEYS;
        send(8, slot -> List.of("k" + slot));
        assertThat(rows(SINGLE)).hasSize(100);
        assertThat(rows(RUN)).hasSize(1);
        assertThat(p.state.get(StateKeys.head())).hasSize(headBytes + 1).endsWith(1);
        assertThat(find("k3", 0, 108, 10)).containsExactly(3L, 103L);
    }

    @Test
    void smallBatchesAndThoseWithTooManyHashesAreNotPacked() {
        send(8, slot -> Collections.nCopies(17, "packed"));
        send(7, slot -> List.of("a", "b"));
        send(100, slot -> slot < 7 ? List.of("c") : List.of());
        send(8, slot -> Collections.nCopies(18, "d"));
        assertThat(rows(RUN)).hasSize(1);
        assertThat(rows(SINGLE)).hasSize(14 + 7 + 8);
        sent.forEach((key, offsets) -> assertThat(find(key, 0, WINDOW, 3)).containsExactlyElementsOf(offsets));
    }

    @Test
    void theBytesOfRunsAndBuckets() {
        String hash = HexFormat.of().toHexDigits(BatchIndex.ofKey("orders"));
        p.produce(WINDOW - 10);
        send(8, slot -> List.of("orders"));
        String first = items(hash, 0xfff6, 8);
        assertThat(rows(RUN)).isEqualTo(Map.of("48000000000000fffd", first));

        send(8, slot -> List.of("orders"));
        assertThat(rows(BUCKET))
                .isEqualTo(Map.of("490000000000000000" + hash.substring(0, 2), first + items(hash, 0xfffe, 2)));
        assertThat(rows(RUN)).isEqualTo(Map.of("480000000000010005", items(hash, 0, 6)));
    }

    @Test
    void aBatchWithoutKeysCompletesAWindowExactly() {
        send(10, slot -> List.of("k" + slot));
        p.produce(WINDOW - 10);
        assertThat(rows(RUN)).isEmpty();
        assertThat(find("k9", 0, WINDOW, 10)).containsExactly(9L);
        p.produce(WINDOW);
        assertThat(rows(BUCKET + "0000000000000001")).isEmpty();
    }

    @Test
    void searchesFindWhatWasSentInAnyRangeAndPageSize() {
        Random random = new Random(1);
        featureLevel = FeatureLevel.PACKED_KEYS - 1;
        while (p.machine.endOffset() < 2 * WINDOW + 5_000) {
            int count = 1 + random.nextInt(random.nextBoolean() ? 12 : 2_000);
            send(
                    count,
                    slot -> random.nextInt(10) == 0
                            ? List.of("hot", "hot", "k" + random.nextInt(9_000))
                            : List.of("k" + random.nextInt(9_000)));
            featureLevel = p.index < 5 ? featureLevel : FeatureLevel.PACKED_KEYS;
            if (random.nextInt(20) == 0) {
                restart();
            }
        }
        assertThat(rows(BUCKET)).hasSize(2 * 256);
        long end = p.machine.endOffset();
        for (int i = 0; i < 200; i++) {
            String key = i % 10 == 0 ? "hot" : "k" + random.nextInt(10_000);
            long from = i % 3 == 0 ? 0 : random.nextLong(end);
            long to = i % 4 == 0 ? end : random.nextLong(from, end);
            int page = key.equals("hot") ? 1_000 : 1 + random.nextInt(5);
            assertThat(find(key, from, to, page))
                    .as("%s in [%s, %s)", key, from, to)
                    .isEqualTo(
                            List.copyOf(sent.getOrDefault(key, new TreeSet<>()).subSet(from, to)));
        }

        TestState replica = new TestState();
        PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
        machine.load(replica);
        TestState.Batch all = replica.batch();
        long term = 1;
        for (long index = 1; index <= p.index; index++) {
            ByteBuffer entry = p.log.get(index);
            term += new EntryReader(entry).ordinal() == 0 ? 1 : 0;
            assertThat(machine.replay(index, term, entry, all)).isTrue();
        }
        all.commit();
        assertThat(rows(replica, "4")).as("replayed in one write").isEqualTo(rows("4"));
    }

    @Test
    void retentionDeletesWholeWindows() {
        send(10, slot -> List.of("k"));
        p.produce(WINDOW);
        send(10, slot -> List.of("k"));
        p.now += 1_000;
        send(10, slot -> List.of("k"));
        p.produce(WINDOW);
        p.committed(p.leader.decideTrim(new Retention(500, -1, 0), p.now));
        assertThat(rows(BUCKET).keySet()).singleElement().asString().startsWith(BUCKET + "0000000000000001");
        assertThat(find("k", 0, 3 * WINDOW, 100)).hasSize(10).startsWith(WINDOW + 20L);
    }

    @Test
    void releasedTimersArePacked() {
        long due = p.now + 1_000;
        produce(IndexedBatches.ofMessages(20, slot -> IndexedBatches.message(List.of("k" + slot), Map.of(), due)));
        p.produce(3);
        p.now = due;
        assertThat(p.leader.fireTimers(p.now)).isNotNull();
        p.commitAll();
        assertThat(rows(RUN)).hasSize(1);
        assertThat(find("k19", 0, 23, 10)).containsExactly(22L);
        assertThat(p.machine.waiting().find(BatchIndex.ofKey("k19"), 0, 10)).isEmpty();
    }

    @Test
    void duplicatesAreNotIndexed() {
        produce(TestBatches.keyed(BatchHeader.NO_PRODUCER, 0, "d2"));
        produce(IndexedBatches.ofMessages(
                20,
                slot -> IndexedBatches.message(
                        List.of("k" + slot), Map.of(MessageRecord.DEDUPE_KEY, "d" + slot), MessageRecord.UNSET)));
        assertThat(rows(SINGLE)).hasSize(2);
        assertThat(rows(RUN)).hasSize(1);
        assertThat(find("k1", 0, 20, 10)).containsExactly(2L);
        assertThat(find("k2", 0, 20, 10)).isEmpty();
        assertThat(find("k19", 0, 20, 10)).containsExactly(19L);
    }

    @Test
    void packingStartsAgainIfItsEntryFailed() {
        p.waiting(p.leader.decideProduce(IndexedBatches.of(8, slot -> List.of("lost")), p.now));
        p.leader.failed(p.poll().get(0), true);
        p.machine.tellSettled();
        send(8, slot -> List.of("k"));
        assertThat(rows(RUN)).hasSize(1);
        assertThat(find("lost", 0, 8, 10)).isEmpty();
    }

    @Test
    void aTruncatedRowIsReported() {
        send(8, slot -> List.of("k"));
        p.state.put(HexFormat.of().parseHex(RUN + "0000000000000007"), new byte[9]);
        assertThatThrownBy(() -> find("k", 0, 8, 10)).isInstanceOf(UnreadableEntryException.class);
    }

    @Test
    void anIndexThatIsOutOfOrderIsRefused() {
        CheckedBatch good = IndexedBatches.of(3, slot -> List.of("k"));
        ByteBuf bad = Unpooled.copiedBuffer(good.bytes());
        // The three entries become two: message 2, and then a distance of -1.
        bad.writerIndex(BatchHeader.SIZE + Integer.BYTES + Long.BYTES)
                .writeByte(2)
                .writeLong(7);
        bad.writeLong(-1).writeByte(0xff).writeByte(1).writeLong(8);
        bad.writerIndex(good.header().totalBytes());
        RecordBatchBuilder.stamp(bad, BatchHeader.NO_PRODUCER, 0, 0);
        assertThatThrownBy(() -> CheckedBatch.check(bad.nioBuffer(), 1 << 20))
                .hasMessageContaining("lists message 1 after message 2");
    }

    private void send(int count, IntFunction<List<String>> keys) {
        long base = p.machine.endOffset();
        produce(IndexedBatches.of(count, slot -> {
            List<String> own = keys.apply(slot);
            own.forEach(key -> sent.computeIfAbsent(key, k -> new TreeSet<>()).add(base + slot));
            return own;
        }));
    }

    private void produce(CheckedBatch batch) {
        p.committed(p.leader.decideProduce(batch, p.now));
    }

    private List<Long> find(String key, long from, long to, int page) {
        List<Long> found = new ArrayList<>();
        for (long next = from; next < Math.min(to, p.machine.endOffset()); ) {
            KeyHits hits = p.machine.messages().find(BatchIndex.ofKey(key), next, to, page);
            assertThat(hits.offsets()).hasSizeLessThanOrEqualTo(page);
            assertThat(hits.next()).isGreaterThan(next);
            found.addAll(hits.offsets());
            next = hits.next();
        }
        assertThat(findNewest(key, from, to, page)).as("searched backwards").isEqualTo(found);
        return found;
    }

    private List<Long> findNewest(String key, long from, long to, int page) {
        List<Long> found = new ArrayList<>();
        for (long before = to; before > 0; ) {
            KeyHits hits = p.machine.messages().findNewest(BatchIndex.ofKey(key), from, before, page);
            assertThat(hits.offsets()).hasSizeLessThanOrEqualTo(page);
            assertThat(hits.next()).isLessThan(before);
            found.addAll(hits.offsets());
            before = hits.next();
        }
        Collections.reverse(found);
        return found;
    }

    private Map<String, String> rows(String prefix) {
        return rows(p.state, prefix);
    }

    private static Map<String, String> rows(TestState state, String prefix) {
        Map<String, String> rows = new TreeMap<>(state.dump());
        rows.keySet().removeIf(key -> !key.startsWith(prefix));
        return rows;
    }

    private static String items(String hash, int first, int count) {
        StringBuilder items = new StringBuilder();
        for (int place = first; place < first + count; place++) {
            items.append(hash).append("%04x".formatted(place));
        }
        return items.toString();
    }
}
