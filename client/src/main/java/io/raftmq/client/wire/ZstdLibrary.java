package io.raftmq.client.wire;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;

/** The only user of zstd-jni, which is an optional dependency of {@code raftmq-client}. */
public final class ZstdLibrary {
    public static final boolean PRESENT = find();
    public static final String MISSING =
            "ZSTD compression needs a library that is not on the class path: add the dependency com.github.luben:zstd-jni";

    private static final int LEVEL = 3;

    private ZstdLibrary() {}

    private static boolean find() {
        try {
            Class.forName("com.github.luben.zstd.Zstd", false, ZstdLibrary.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    static int compressBound(int size) {
        return Math.toIntExact(Zstd.compressBound(size));
    }

    /** Returns the compressed length. Both buffers are direct. */
    static int compress(ByteBuffer source, ByteBuffer target) {
        return Zstd.compress(target, source, LEVEL);
    }

    /**
     * Returns the decompressed length.
     *
     * @throws MalformedException if the input is corrupt or the library is missing
     */
    static int decompress(byte[] source, byte[] target) {
        if (!PRESENT) {
            throw new MalformedException(MISSING);
        }
        return Decompressor.run(source, target);
    }

    /** A class of its own, because the JVM loads a caught exception's class when it verifies the catching class. */
    private static final class Decompressor {
        static int run(byte[] source, byte[] target) {
            try {
                return Math.toIntExact(Zstd.decompressByteArray(target, 0, target.length, source, 0, source.length));
            } catch (ZstdException e) {
                throw new MalformedException("a messages section cannot be decompressed: " + e.getMessage());
            }
        }
    }
}
