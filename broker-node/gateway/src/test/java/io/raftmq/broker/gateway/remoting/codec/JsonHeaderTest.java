package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The fast paths for JSON headers agree with Jackson. */
class JsonHeaderTest {

    private static final String SEND = "{\"code\":310,\"extFields\":{\"a\":\"\",\"i\":\"TAGS\\u0001a b\\u0002\"},"
            + "\"flag\":0,\"language\":\"JAVA\",\"opaque\":2147483647,\"serializeTypeCurrentRPC\":\"JSON\",\"version\":513}";

    @Test
    void aUsualHeaderTakesTheFastPath() {
        Command send = CompactJsonReader.read(SEND.getBytes(UTF_8));

        assertThat(send).isNotNull();
        assertThat(send.fields()).isEqualTo(Map.of("a", "", "i", "TAGS\1a b\2"));
        assertThat(send.opaque()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void aChangedHeaderIsReadAlikeOrLeftToJackson() {
        for (int at = 0; at < SEND.length(); at++) {
            assertThat(CompactJsonReader.read(Arrays.copyOf(SEND.getBytes(UTF_8), at)))
                    .isNull();
            assertReadAlike(SEND.substring(0, at) + SEND.substring(at + 1));
            for (char other : "\0\1\n \"\\{}[],:-.0129eu\177é".toCharArray()) {
                assertReadAlike(SEND.substring(0, at) + other + SEND.substring(at));
                assertReadAlike(SEND.substring(0, at) + other + SEND.substring(at + 1));
            }
        }
    }

    private static void assertReadAlike(String header) {
        Command fast = CompactJsonReader.read(header.getBytes(UTF_8));
        if (fast != null) {
            assertThat(fast)
                    .as(header)
                    .isEqualTo(JsonHeader.parse(header.getBytes(UTF_8)).withBody(fast.body()));
        }
    }

    @Test
    void writesTheSameBytesAsJackson() {
        for (String text : List.of("", "plain /~", "a\"", "a\\", "\0\1\n\t", "\177", "é订单", "😀")) {
            Command command = new Command(-1, false, "GO", 7, -9, 1, text, Map.of(text, text, "b", "c"), new byte[0]);
            ObjectNode expected = JsonBody.object().put("code", -1);
            command.fields().forEach(expected.putObject("extFields")::put);
            expected.put("flag", 1).put("language", "GO").put("opaque", -9).put("remark", text);
            expected.put("serializeTypeCurrentRPC", "JSON").put("version", 7);

            assertThat(JsonHeader.write(command)).as(text).isEqualTo(JsonBody.write(expected));
        }
    }
}
