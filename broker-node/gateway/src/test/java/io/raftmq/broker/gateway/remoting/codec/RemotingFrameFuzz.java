package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.wire.MalformedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Fuzzes RocketMQ's frames, both header forms and JSON bodies. What is accepted must survive being written and read again. */
public final class RemotingFrameFuzz {
    private static final RequestSigner SIGNER = new RequestSigner("a secret".getBytes(UTF_8));

    private RemotingFrameFuzz() {}

    public static List<byte[]> seeds() {
        Map<String, String> fields = Map.of("i", RemotingSamples.properties("TAGS", "Zürich"), "e", "3");
        byte[] json = "{\"clientID\":\"a@b\",\"set\":[{\"n\":-1.5e3,\"t\":true}],\"ids\":{0:null}}".getBytes(UTF_8);
        return Stream.of(true, false)
                .flatMap(binary -> Stream.of(
                        new Command(34, binary, "JAVA", 513, 7, 0, null, Map.of(), json),
                        new Command(310, binary, "GO", 399, -1, 2, "remark", new TreeMap<>(fields), new byte[3])))
                .map(command -> {
                    byte[] frame = CommandCodec.encode(command);
                    return Arrays.copyOfRange(frame, 4, frame.length);
                })
                .toList();
    }

    /** Called by the fuzzer with a frame that lacks its total length, which hardly any mutation would leave valid. */
    public static void fuzzerTestOneInput(byte[] data) {
        Command command;
        try {
            command = CommandCodec.decode(ByteBuffer.allocate(4 + data.length)
                    .putInt(data.length)
                    .put(data)
                    .array());
        } catch (MalformedException refused) {
            return;
        }
        Command again = CommandCodec.decode(CommandCodec.encode(command));
        if (again.code() != command.code()
                || again.opaque() != command.opaque()
                || !Arrays.equals(again.body(), command.body())
                || !SIGNER.sign(again).equals(SIGNER.sign(command))) {
            throw new AssertionError(command + " was read back as " + again);
        }
        try {
            JsonBody.write(JsonBody.read(command));
        } catch (RefusedException refused) {
            CommandCodec.encode(command.response(refused.code()).withRemark(refused.getMessage()));
        }
    }
}
