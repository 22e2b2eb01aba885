package io.raftmq.broker.gateway.remoting.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.wire.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The binary form of a header: code (2 bytes), language (1), version (2), opaque (4), flag (4), the remark, and the fields
 * behind their total length. A key has a length of 2 bytes; a value and the remark have one of 4.
 */
final class BinaryHeader {
    /** By their number on the wire. */
    private static final List<String> LANGUAGES = List.of(
            "JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP", "GO", "PHP", "OMS", "RUST",
            "NODE_JS");

    private BinaryHeader() {}

    static Command read(byte[] header) {
        ByteBuffer in = ByteBuffer.wrap(header);
        try {
            int code = in.getShort();
            int language = Byte.toUnsignedInt(in.get());
            int version = in.getShort();
            int opaque = in.getInt();
            int flag = in.getInt();
            String remark = text(in, in.getInt());
            if (in.getInt() != in.remaining()) {
                throw new MalformedException("the length of the header's fields does not match the header");
            }
            Map<String, String> fields = new HashMap<>();
            while (in.hasRemaining()) {
                fields.put(text(in, in.getShort()), text(in, in.getInt()));
                if (fields.size() > CommandCodec.MAX_FIELDS) {
                    throw new MalformedException("the header has more than " + CommandCodec.MAX_FIELDS + " fields");
                }
            }
            return new Command(
                    code,
                    true,
                    language < LANGUAGES.size() ? LANGUAGES.get(language) : "OTHER",
                    version,
                    opaque,
                    flag,
                    remark.isEmpty() ? null : remark,
                    fields,
                    new byte[0]);
        } catch (BufferUnderflowException e) {
            throw new MalformedException("the header is truncated");
        }
    }

    private static String text(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new MalformedException("a length of " + length + " does not fit the header");
        }
        String text = new String(in.array(), in.position(), length, UTF_8);
        in.position(in.position() + length);
        return text;
    }

    static byte[] write(Command command) {
        byte[] remark =
                command.remark() == null ? new byte[0] : command.remark().getBytes(UTF_8);
        List<byte[]> texts = new ArrayList<>();
        int fieldBytes = 0;
        for (Map.Entry<String, String> field : command.fields().entrySet()) {
            byte[] key = field.getKey().getBytes(UTF_8);
            byte[] value = field.getValue().getBytes(UTF_8);
            texts.add(key);
            texts.add(value);
            fieldBytes += 6 + key.length + value.length;
        }
        ByteBuffer out = ByteBuffer.allocate(21 + remark.length + fieldBytes)
                .putShort((short) command.code())
                .put((byte) Math.max(0, LANGUAGES.indexOf(command.language())))
                .putShort((short) command.version())
                .putInt(command.opaque())
                .putInt(command.flag())
                .putInt(remark.length)
                .put(remark)
                .putInt(fieldBytes);
        for (int i = 0; i < texts.size(); i += 2) {
            out.putShort((short) texts.get(i).length).put(texts.get(i));
            out.putInt(texts.get(i + 1).length).put(texts.get(i + 1));
        }
        return out.array();
    }
}
