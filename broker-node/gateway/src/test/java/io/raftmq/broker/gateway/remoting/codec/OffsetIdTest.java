package io.raftmq.broker.gateway.remoting.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.ids.OffsetId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OffsetIdTest {
    private static final long WRAP = 1L << 34;

    @Test
    void everyFieldSurvivesPackingIntoAPositiveNumber() {
        for (OffsetId id : List.of(
                OffsetId.of(1, 0, 0, false),
                OffsetId.of(16_383, 0, 0, false),
                OffsetId.of(0, 9_999, 0, false),
                OffsetId.of(Long.MAX_VALUE, 16_383, Long.MAX_VALUE, true))) {
            assertThat(id.pack()).isPositive();
            assertThat(OffsetId.unpack(id.pack())).isEqualTo(id);
        }
    }

    @Test
    void topicsMatchByTheLowBitsOfTheirUid() {
        OffsetId id = OffsetId.of(5, 0, 0, false);
        assertThat(id.mayBeOf(5 + 16_384)).isTrue();
        assertThat(id.mayBeOf(6)).isFalse();
    }

    @Test
    void thePositionIsTheNewestWithTheseLowBits() {
        OffsetId id = OffsetId.of(1, 0, 3 * WRAP + 7, false);
        assertThat(id.position(3 * WRAP + 8)).isEqualTo(3 * WRAP + 7);
        assertThat(id.position(3 * WRAP + 7)).isEqualTo(2 * WRAP + 7);
        assertThat(id.position(8)).isEqualTo(7);
        assertThat(id.position(7)).isNegative();
    }

    @Test
    void theMessageIdHasAddressPortAndOffset() {
        OffsetId id = OffsetId.of(1, 1, 255, false);
        assertThat(writer("127.0.0.1", ClientKind.JAVA).messageId(id)).isEqualTo("7F00000100002A9F00010004000000FF");
        assertThat(writer("::1", ClientKind.JAVA).messageId(id)).hasSize(56);
    }

    @Test
    void aJavaScriptClientGetsAnExactNumberAndAnIdThatNamesOneMessage() {
        StoredMessageWriter writer = writer("127.0.0.1", ClientKind.JAVASCRIPT);
        for (long topic : List.of(0L, 31L, 32L, 511L, 512L, 16_383L)) {
            for (int partition : List.of(0, 63, 64, 9_999)) {
                for (long offset : List.of(0L, (1L << 22) - 1, 1L << 22, 1L << 30, WRAP - 1)) {
                    var place = new StoredMessageWriter.Place("t", topic, partition, offset, false);
                    byte[] message = writer.write(place, 0, MessageRecord.ofBody(0, new byte[0]));
                    long number = ByteBuffer.wrap(message).getLong(28);
                    HexFormat hex = HexFormat.of().withUpperCase();
                    String derived = hex.formatHex(message, 64, 72) + hex.toHexDigits(number);

                    assertThat(number).isBetween(0L, (1L << 53) - 1);
                    assertThat(derived).isEqualTo(writer.messageId(place.id()));
                    assertThat(OffsetId.parse(derived)).isEqualTo(place.id());
                    if (number != place.id().pack()) {
                        assertThat((number >>> 34) & 16_383)
                                .as("the partition that 0.2.0 reads")
                                .isGreaterThan(9_999);
                    }
                }
            }
        }
    }

    @Test
    void idsOfTheLongFormStayValid() {
        assertThat(OffsetId.parse("7F00000100002A9F00010004000000FF")).isEqualTo(OffsetId.of(1, 1, 255, false));
        assertThat(OffsetId.parse("7F00000100002A9F7FFF9C3C00000001")).isEqualTo(OffsetId.of(16_383, 9_999, 1, true));
        assertThat(OffsetId.parse("order-17")).isNull();
    }

    @Test
    void onlyAClientThatReadsThemGetsIpv6Addresses() {
        var place = new StoredMessageWriter.Place("t", 1, 0, 0, false);
        MessageRecord record =
                MessageFields.toDeliveredRecord(new SentMessage(0, new byte[7], Map.of()), 0, "0:0:0:0:0:0:0:1:5", 0);
        for (ClientKind kind : ClientKind.values()) {
            ByteBuffer message = ByteBuffer.wrap(writer("::1", kind).write(place, 0, record));

            assertThat(message.getInt(36)).as("the flags for %s", kind).isEqualTo(kind == ClientKind.JAVA ? 48 : 0);
            assertThat(message.getInt(kind == ClientKind.JAVA ? 108 : 84))
                    .as("the body's length")
                    .isEqualTo(7);
        }
    }

    private static StoredMessageWriter writer(String host, ClientKind kind) {
        return new StoredMessageWriter(new InetSocketAddress(host, 10_911), "c", () -> {}).to(kind);
    }
}
