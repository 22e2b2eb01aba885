package io.raftmq.broker.gateway.remoting.codec;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHashFactory;

/** The compression of a single body, named by bits of the message's system flag. */
public final class BodyCompression {
    private static final int COMPRESSED = 1;
    private static final int LZ4 = 1;
    private static final int ZSTD = 2;
    /** A larger window would let a small frame claim more memory than any message needs. */
    private static final int MAX_ZSTD_WINDOW_LOG = 24;

    private BodyCompression() {}

    public static boolean isCompressed(int sysFlag) {
        return (sysFlag & COMPRESSED) != 0;
    }

    /** @throws RefusedException if the body is corrupt or has more than {@code limit} bytes once decompressed */
    public static byte[] decompress(int sysFlag, byte[] body, int limit) {
        byte[] plain;
        ByteArrayInputStream source = new ByteArrayInputStream(body);
        try (InputStream in = open(sysFlag >>> 8 & 7, source)) {
            plain = in.readNBytes(limit + 1);
            if (plain.length <= limit && (plain.length == 0 || source.available() > 0)) {
                // As with a preset zlib dictionary or a second LZ4 frame. Storing the part that was read would lose
                // data.
                throw new IOException("it is empty, or only a part of it can be read");
            }
        } catch (IOException | RuntimeException e) {
            throw new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL, "the body cannot be decompressed: " + e.getMessage());
        }
        if (plain.length > limit) {
            throw new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the decompressed body exceeds the topic's limit of " + limit + " bytes");
        }
        return plain;
    }

    private static InputStream open(int type, InputStream in) throws IOException {
        return switch (type) {
            case 0, 3 -> new InflaterInputStream(in);
            // Only one frame: each allocates up to 8 MiB of buffers, however short it is.
            case LZ4 ->
                new LZ4FrameInputStream(
                        in,
                        LZ4Factory.safeInstance().safeDecompressor(),
                        XXHashFactory.safeInstance().hash32(),
                        true);
            case ZSTD -> new ZstdInputStreamNoFinalizer(in).setLongMax(MAX_ZSTD_WINDOW_LOG);
            default -> throw new IOException("unknown compression type " + type);
        };
    }
}
