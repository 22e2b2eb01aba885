package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.MalformedException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandCodecTest {
    private static Command json(String header) {
        return CommandCodec.header(false, header.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommandIsReadAsItWasWritten(boolean binary) {
        Command command =
                new Command(310, binary, "GO", 409, -7, 2, "why", Map.of("i", "ü\1\"\2", "b", ""), new byte[] {1, 2});
        assertThat(CommandCodec.decode(CommandCodec.encode(command)))
                .usingRecursiveComparison()
                .isEqualTo(command);
        assertThat(command.success().binary()).isEqualTo(binary);
    }

    @Test
    void theBinaryHeaderHasRocketMqsLayout() {
        byte[] frame = HexFormat.of()
                .parseHex("00000022" + "0100001d" + "0069" + "00" + "0201" + "00000005" + "00000000" + "00000000"
                        + "00000008" + "000161" + "0000000162" + "ff");
        Command command = new Command(105, true, "JAVA", 513, 5, 0, null, Map.of("a", "b"), new byte[] {-1});
        assertThat(CommandCodec.encode(command)).isEqualTo(frame);
        for (int length = 0; length < 0x1d; length++) {
            byte[] truncated = Arrays.copyOfRange(frame, 8, 8 + length);
            assertThatThrownBy(() -> CommandCodec.header(true, truncated)).isInstanceOf(MalformedException.class);
        }
    }

    @Test
    void jsonHeadersMayHaveUnquotedValuesAndUnknownMembers() {
        Command command = json(
                "{'x':{'code':1},'code':11,'extFields':{'n':3,'t':true,'none':null,'o':{'n':4}}}".replace('\'', '"'));
        assertThat(command.code()).isEqualTo(11);
        assertThat(command.fields()).isEqualTo(Map.of("n", "3", "t", "true"));
    }

    @Test
    void impossibleLengthsAreRefused() {
        int[][] preambles = {{-1, 0}, {3, 0}, {10, 7}, {10, 2 << 24}, {1 << 20, CommandCodec.MAX_HEADER_BYTES + 1}};
        for (int[] preamble : preambles) {
            assertThatThrownBy(() -> CommandCodec.preamble(preamble[0], preamble[1]))
                    .isInstanceOf(MalformedException.class);
        }
    }

    @Test
    void jsonIsBounded() {
        String manyFields = IntStream.rangeClosed(0, CommandCodec.MAX_FIELDS)
                .mapToObj(i -> "f" + i + ":1")
                .collect(Collectors.joining(",", "{extFields:{", "}}"));
        assertThatThrownBy(() -> json(manyFields)).hasMessageContaining("more than 256 fields");
        for (String text : List.of(
                "",
                "[]",
                "{a:",
                "{a:" + "[".repeat(17) + "]".repeat(17) + "}",
                "{\"" + "n".repeat(2_000) + "\":1}",
                "{a:[" + "1,".repeat(200_000) + "1]}")) {
            assertThatThrownBy(() -> json(text)).isInstanceOf(MalformedException.class);
            assertThatThrownBy(() -> JsonBody.read(Command.request(34, Map.of()).withBody(text.getBytes(UTF_8))))
                    .isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void aBadFieldIsNamedAndQuoted() {
        Command command = Command.request(11, Map.of("queueId", "4294967296", "queueOffset", "1\n2"));
        assertThatThrownBy(() -> command.text("topic")).hasMessage("request 11 lacks the field topic");
        assertThatThrownBy(() -> command.integer("queueId")).hasMessageContaining("queueId");
        assertThatThrownBy(() -> command.number("queueOffset")).hasMessageEndingWith("'1?2'");
    }

    @Test
    void theSignatureCoversTheValuesInTheOrderOfTheirNamesAndTheBody() {
        // RFC 2202, HMAC-SHA1 test case 2.
        String expected =
                Base64.getEncoder().encodeToString(HexFormat.of().parseHex("effcdf6ae5eb2fa2d27416d5f184df9c259a7c79"));
        RequestSigner signer = new RequestSigner("Jefe".getBytes(UTF_8));
        Map<String, String> fields =
                new HashMap<>(Map.of("a", "ya want ", "AccessKey", "what do ", "Signature", expected));
        byte[] body = "for nothing?".getBytes(UTF_8);
        assertThat(signer.verifies(Command.request(12, fields).withBody(body))).isTrue();
        assertThat(signer.verifies(Command.request(12, fields))).isFalse();

        fields.put("_UNIQUE_KEY_QUERY", "true");
        assertThat(signer.verifies(new Command(12, false, "JAVA", 399, 0, 0, null, fields, body)))
                .isTrue();
        assertThat(signer.verifies(new Command(12, false, "JAVA", 401, 0, 0, null, fields, body)))
                .isFalse();
    }
}
