package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.DeflaterOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;

/** Bodies as RocketMQ's producers write them. */
public final class RemotingSamples {
    public static final int ZLIB = 0x301;
    public static final int LZ4 = 0x101;
    public static final int ZSTD = 0x201;

    private RemotingSamples() {}

    /** Names and values in turn. */
    public static String properties(String... texts) {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < texts.length; i++) {
            all.append(texts[i]).append((char) (1 + i % 2));
        }
        return all.toString();
    }

    /** Each message has its index as its flag. */
    public static byte[] batch(String properties, String... bodies) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] text = properties.getBytes(UTF_8);
        for (int i = 0; i < bodies.length; i++) {
            byte[] body = bodies[i].getBytes(UTF_8);
            int size = 22 + body.length + text.length;
            all.writeBytes(ByteBuffer.allocate(size)
                    .putInt(size)
                    .putLong(0)
                    .putInt(i)
                    .putInt(body.length)
                    .put(body)
                    .putShort((short) text.length)
                    .put(text)
                    .array());
        }
        return all.toByteArray();
    }

    public static byte[] compress(int sysFlag, byte[] plain) {
        if (sysFlag == ZSTD) {
            return Zstd.compress(plain);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = sysFlag == LZ4
                ? new LZ4FrameOutputStream(bytes, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB)
                : new DeflaterOutputStream(bytes)) {
            out.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
