package io.raftmq.client.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Samples for the release fixtures: message batches of each kind and codec, with and without the traits and index sections. */
public final class BatchSamples {
    private static final long BORN = 1_700_000_000_000L;
    private static final byte[] BODY = "a body that compresses, ".repeat(20).getBytes(UTF_8);
    private static final Map<String, Integer> CODECS =
            Map.of("none", BatchHeader.CODEC_NONE, "lz4", BatchHeader.CODEC_LZ4, "zstd", BatchHeader.CODEC_ZSTD);
    private static final Map<String, List<MessageRecord>> MESSAGES = Map.of(
            "bare", List.of(MessageRecord.ofBody(BORN, BODY), MessageRecord.ofBody(BORN + 5, new byte[0])),
            "sections", List.of(full(0, MessageRecord.UNSET), MessageRecord.ofBody(BORN - 5, BODY)),
            "timed", List.of(full(0, BORN + 60_000)),
            "half", List.of(full(MessageRecord.HALF, MessageRecord.UNSET)));

    private BatchSamples() {}

    /** A message with every optional field. */
    private static MessageRecord full(int attributes, long deliverAtMs) {
        Map<String, String> properties = new LinkedHashMap<>(Map.of("region", "Zürich"));
        properties.put(MessageRecord.DEDUPE_KEY, "order-1");
        return new MessageRecord(
                attributes,
                BORN,
                BODY,
                "paid",
                List.of("k1", "k2"),
                "customer-7",
                "unique-1",
                properties,
                -9,
                "shop.example.com",
                deliverAtMs,
                3,
                4,
                "transaction-1",
                2,
                3_600_000);
    }

    public static Map<String, byte[]> writeUncompressed() {
        Map<String, byte[]> samples = write(List.of("none"));
        BitSet second = new BitSet();
        second.set(1);
        ByteBuffer whole = ByteBuffer.wrap(samples.get("none.sections"));
        samples.put(
                "excerpt",
                bytes(Objects.requireNonNull(BatchExcerpt.of(whole, second, UnpooledByteBufAllocator.DEFAULT))));
        return samples;
    }

    public static Map<String, byte[]> writeCompressed() {
        return write(List.of("lz4", "zstd"));
    }

    private static Map<String, byte[]> write(List<String> codecs) {
        Map<String, byte[]> samples = new TreeMap<>();
        for (String codec : codecs) {
            MESSAGES.forEach((shape, messages) -> {
                RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, 256);
                messages.forEach(builder::append);
                ByteBuf batch = builder.build(Objects.requireNonNull(CODECS.get(codec)));
                RecordBatchBuilder.stamp(batch, 7, 1, 40);
                samples.put(codec + "." + shape, bytes(batch));
            });
        }
        return samples;
    }

    public static void verify(Map<String, byte[]> stored) {
        stored.forEach((name, bytes) -> {
            if (name.equals("excerpt")) {
                assertThat(RecordBatch.read(ByteBuffer.wrap(bytes)).messages())
                        .usingRecursiveComparison()
                        .isEqualTo(List.of(MessageRecord.ofBody(BORN - 5, BODY)));
            } else {
                verify(name, ByteBuffer.wrap(bytes));
            }
        });
    }

    private static void verify(String name, ByteBuffer bytes) {
        String[] codecAndShape = name.split("\\.", -1);
        List<MessageRecord> messages = Objects.requireNonNull(MESSAGES.get(codecAndShape[1]), name);
        RecordBatch batch = RecordBatch.read(bytes.duplicate());
        BatchHeader header = batch.header();
        assertThat(batch.messages()).as(name).usingRecursiveComparison().isEqualTo(messages);
        assertThat(header.crcMatches(bytes, 0)).as(name).isTrue();
        assertThat(header.codec()).as(name).isEqualTo(CODECS.get(codecAndShape[0]));
        assertThat(header.kind()).as(name).isEqualTo(BatchKind.of(messages.get(0)));
        assertThat(List.of(header.producerId(), (long) header.producerEpoch(), header.firstSequence()))
                .as(name)
                .containsExactly(7L, 1L, 40L);
        assertThat(BatchTraits.read(bytes, 0, header))
                .as(name)
                .isEqualTo(
                        BatchTraits.of(messages.stream().map(MessageTraits::of).toList()));
        List<Long> hashes = codecAndShape[1].equals("bare")
                ? List.of()
                : List.of(BatchIndex.ofKey("k1"), BatchIndex.ofKey("k2"), BatchIndex.ofUniqueId("unique-1"));
        assertThat(BatchIndex.read(bytes, 0, header).hashes().stream()
                        .map(BatchIndex.Entry::hash)
                        .toList())
                .as(name)
                .containsExactlyInAnyOrderElementsOf(hashes);
    }

    private static byte[] bytes(ByteBuf buffer) {
        byte[] bytes = ByteBufUtil.getBytes(buffer);
        buffer.release();
        return bytes;
    }
}
