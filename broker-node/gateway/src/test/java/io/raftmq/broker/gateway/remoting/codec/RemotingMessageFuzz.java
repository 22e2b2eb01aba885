package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.broker.config.DelayTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Fuzzes the bodies of RocketMQ's sends: compression, batches and properties. What is accepted can be delivered. */
public final class RemotingMessageFuzz {
    private static final int[] FLAGS = {0, RemotingSamples.ZLIB, RemotingSamples.LZ4, RemotingSamples.ZSTD};
    private static final int LIMIT = 4_096;
    private static final MessageFields.Envelope ENVELOPE = new MessageFields.Envelope(1, "127.0.0.1:5", 0, false);
    private static final StoredMessageWriter WRITER =
            new StoredMessageWriter(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), "c", () -> {});

    private RemotingMessageFuzz() {}

    /** The first byte selects the compression. */
    public static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (String properties : List.of(
                RemotingSamples.properties("TAGS", "paid", "KEYS", "a  b a", "UNIQ_KEY", "7F01", "DELAY", "3"),
                RemotingSamples.properties("TIMER_DELAY_SEC", "99999999999999", "__SHARDINGKEY", "ü"))) {
            byte[] batch = RemotingSamples.batch(properties, "one", "");
            for (byte form = 0; form < FLAGS.length; form++) {
                byte[] body = form == 0 ? batch : RemotingSamples.compress(FLAGS[form], batch);
                seeds.add(
                        ByteBuffer.allocate(1 + body.length).put(form).put(body).array());
            }
        }
        return seeds;
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] data) {
        if (data.length == 0) {
            return;
        }
        int sysFlag = FLAGS[data[0] & 3];
        byte[] body = Arrays.copyOfRange(data, 1, data.length);
        try {
            byte[] plain = sysFlag == 0 ? body : BodyCompression.decompress(sysFlag, body, LIMIT);
            if (sysFlag != 0 && plain.length > LIMIT) {
                throw new AssertionError("decompressed to " + plain.length + " bytes");
            }
            deliver(new SentMessage(0, plain, PropertyText.read(new String(plain, UTF_8))));
            SentMessage.readBatch(plain).forEach(RemotingMessageFuzz::deliver);
        } catch (RefusedException refused) {
            if (refused.code() != ResponseCode.MESSAGE_ILLEGAL) {
                throw refused;
            }
        }
    }

    private static void deliver(SentMessage sent) {
        byte[] stored = WRITER.write(
                new StoredMessageWriter.Place("t", 1, 0, 0, false),
                2,
                MessageFields.toRecord(sent, ENVELOPE, DelayTable.STANDARD, 2));
        if (ByteBuffer.wrap(stored).getInt() != stored.length) {
            throw new AssertionError("the size field is wrong for " + sent);
        }
    }
}
