package io.raftmq.broker.gateway.remoting.codec;

import io.raftmq.client.wire.MalformedException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Frames of the remoting protocol: 4 bytes length of the rest; 1 byte header form (0 JSON, 1 binary); 3 bytes header length;
 * the header; the body. Decoding throws {@link MalformedException}.
 */
public final class CommandCodec {
    public static final int PREAMBLE = 8;
    /** Enough for 32 KiB of properties in which JSON escapes every character. */
    public static final int MAX_HEADER_BYTES = 256 << 10;

    static final int MAX_FIELDS = 256;
    private static final int LENGTH_MASK = 0xFFFFFF;

    private CommandCodec() {}

    /** The lengths at the start of a frame. */
    public record Preamble(boolean binary, int headerBytes, int bodyBytes) {}

    public static Preamble preamble(int length, int formAndHeaderLength) {
        int form = formAndHeaderLength >>> 24;
        int header = formAndHeaderLength & LENGTH_MASK;
        if (form > 1 || length < 4 || header > length - 4) {
            throw new MalformedException("not a frame of RocketMQ's remoting protocol");
        }
        if (header > MAX_HEADER_BYTES) {
            throw new MalformedException("a header of " + header + " bytes; the limit is " + MAX_HEADER_BYTES);
        }
        return new Preamble(form == 1, header, length - 4 - header);
    }

    /** The command with an empty body. */
    public static Command header(boolean binary, byte[] header) {
        return binary ? BinaryHeader.read(header) : JsonHeader.read(header);
    }

    /** Decodes exactly one whole frame. */
    public static Command decode(byte[] frame) {
        ByteBuffer bytes = ByteBuffer.wrap(frame);
        if (frame.length < PREAMBLE || bytes.getInt(0) != frame.length - 4) {
            throw new MalformedException("the frame's length field does not match its size");
        }
        Preamble preamble = preamble(bytes.getInt(0), bytes.getInt(4));
        int body = PREAMBLE + preamble.headerBytes();
        return header(preamble.binary(), Arrays.copyOfRange(frame, PREAMBLE, body))
                .withBody(Arrays.copyOfRange(frame, body, frame.length));
    }

    /** Everything before the body. */
    public static byte[] head(Command command) {
        byte[] header = command.binary() ? BinaryHeader.write(command) : JsonHeader.write(command);
        return ByteBuffer.allocate(PREAMBLE + header.length)
                .putInt(4 + header.length + command.body().length)
                .putInt((command.binary() ? 1 << 24 : 0) | header.length)
                .put(header)
                .array();
    }

    public static byte[] encode(Command command) {
        byte[] head = head(command);
        return ByteBuffer.allocate(head.length + command.body().length)
                .put(head)
                .put(command.body())
                .array();
    }
}
