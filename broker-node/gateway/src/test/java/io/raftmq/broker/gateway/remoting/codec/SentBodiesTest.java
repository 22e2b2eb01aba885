package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SentBodiesTest {
    private static final byte[] PLAIN = "0123456789".repeat(1_000).getBytes(UTF_8);

    @ParameterizedTest
    @ValueSource(ints = {RemotingSamples.ZLIB, RemotingSamples.LZ4, RemotingSamples.ZSTD})
    void aBodyIsDecompressedWholeOrRefused(int sysFlag) {
        byte[] body = RemotingSamples.compress(sysFlag, PLAIN);
        assertThat(BodyCompression.decompress(sysFlag, body, PLAIN.length)).isEqualTo(PLAIN);
        assertThatThrownBy(() -> BodyCompression.decompress(sysFlag, body, PLAIN.length - 1))
                .hasMessageContaining("limit of 9999 bytes");
        for (int length = 0; length < body.length; length++) {
            byte[] truncated = Arrays.copyOf(body, length);
            assertThatThrownBy(() -> BodyCompression.decompress(sysFlag, truncated, PLAIN.length))
                    .isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void aSecondLz4FrameAndAZlibDictionaryAreRefused() {
        byte[] frame = RemotingSamples.compress(RemotingSamples.LZ4, PLAIN);
        byte[] two = ByteBuffer.allocate(2 * frame.length).put(frame).put(frame).array();
        assertThatThrownBy(() -> BodyCompression.decompress(RemotingSamples.LZ4, two, 1 << 20))
                .isInstanceOf(RefusedException.class);
        byte[] withDictionary = HexFormat.of().parseHex("78bb024d01274b4c4a0600024d0127");
        assertThatThrownBy(() -> BodyCompression.decompress(RemotingSamples.ZLIB, withDictionary, 100))
                .isInstanceOf(RefusedException.class);
    }

    @Test
    void aBatchIsSplitIntoItsMessages() {
        byte[] batch = RemotingSamples.batch(RemotingSamples.properties("TAGS", "a"), "one", "two");
        assertThat(SentMessage.readBatch(batch))
                .map(message -> message.flag() + new String(message.body(), UTF_8) + message.properties())
                .containsExactly("0one{TAGS=a}", "1two{TAGS=a}");
        assertThatThrownBy(() -> SentMessage.readBatch(Arrays.copyOf(batch, batch.length - 1)))
                .hasMessage("message 1 of the batch is truncated");
        assertThatThrownBy(() -> SentMessage.readBatch(new byte[0])).isInstanceOf(RefusedException.class);
        assertThatThrownBy(() -> SentMessage.readBatch(new byte[22 * (SentMessage.MAX_PER_BATCH + 1)]))
                .hasMessageContaining("at most 16384");
    }

    @Test
    void propertiesThatTheFormatCannotCarryAreLeftOut() {
        assertThat(PropertyText.read("\1v\2n\1\2none\2a\1b\1c")).isEqualTo(Map.of("a", "b\1c"));
        assertThatThrownBy(() -> PropertyText.read("ü".repeat(20_000))).isInstanceOf(RefusedException.class);

        AtomicInteger omitted = new AtomicInteger();
        byte[] text = PropertyText.write(
                Map.of("a", "b", "c\1", "d", "e", "f\2", "g", "h".repeat(40_000)), omitted::incrementAndGet);
        assertThat(new String(text, UTF_8)).isEqualTo("a\1b\2");
        assertThat(omitted).hasValue(3);
    }
}
