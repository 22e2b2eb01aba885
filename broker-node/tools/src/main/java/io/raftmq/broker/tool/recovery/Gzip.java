package io.raftmq.broker.tool.recovery;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Surveys and plans as bytes, on the wire and on disk. The format's checksum detects corruption. */
public final class Gzip {
    private static final int MAX_BYTES = 128 << 20;

    private Gzip() {}

    public static byte[] pack(MessageLite message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            message.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return bytes.toByteArray();
    }

    /** @param what names the bytes in an error */
    public static <T> T unpack(byte[] bytes, Parser<T> parser, String what) {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            byte[] plain = in.readNBytes(MAX_BYTES + 1);
            if (plain.length > MAX_BYTES) {
                throw new RecoveryException(what + " is larger than " + MAX_BYTES + " bytes");
            }
            return parser.parseFrom(plain);
        } catch (IOException e) {
            throw new RecoveryException(what + " is corrupt: " + e.getMessage());
        }
    }
}
