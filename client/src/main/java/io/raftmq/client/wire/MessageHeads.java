package io.raftmq.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a batch one after the other, without their bodies: what filters look at, read where it lies and only
 * when asked for. Not thread-safe.
 */
public final class MessageHeads {
    private final ByteBuffer section;
    private int left;
    private int next;
    private int begin;
    private int contentFrom;
    private int fieldsFrom;
    private int fieldsTo;

    private MessageHeads(ByteBuffer section, int count) {
        this.section = section;
        this.left = count;
    }

    /**
     * Those of the batch at the buffer's position, which does not move; its CRC was checked.
     *
     * @throws MalformedException if it is not a batch
     */
    public static MessageHeads of(ByteBuffer batch) {
        ByteBuffer bytes = batch.slice();
        BatchHeader header = BatchHeader.read(bytes, 0);
        return new MessageHeads(RecordBatch.section(bytes, 0, header), header.count());
    }

    /**
     * Goes to the next message, at first to the first.
     *
     * @return false if there is none
     * @throws MalformedException if it breaks the format
     */
    public boolean next() {
        if (left == 0) {
            return false;
        }
        left--;
        section.position(next);
        begin = next;
        int length = Varint.readLength(section);
        contentFrom = section.position();
        fieldsTo = contentFrom + length;
        next = fieldsTo;
        Varint.read(section); // attributes
        Varint.read(section); // born time
        fieldsFrom = section.position();
        if (fieldsFrom > fieldsTo) {
            throw new MalformedException("a message exceeds its declared length");
        }
        return true;
    }

    /** Bytes of the message, its own length included. */
    public int size() {
        return fieldsTo - begin;
    }

    /** The message's tag, or null. */
    public @Nullable String tag() {
        return field(FieldTag.TAG);
    }

    public @Nullable String messageGroup() {
        return field(FieldTag.MESSAGE_GROUP);
    }

    public @Nullable String uniqueId() {
        return field(FieldTag.UNIQUE_ID);
    }

    public int priority() {
        return find(FieldTag.PRIORITY, fieldsFrom) <= 0 ? 0 : (int) Varint.unzigzag(Varint.read(section));
    }

    private @Nullable String field(int tag) {
        int length = find(tag, fieldsFrom);
        return length < 0 ? null : text(length);
    }

    /** The message's keys. */
    public List<String> keys() {
        List<String> keys = new ArrayList<>();
        int length = find(FieldTag.KEY, fieldsFrom);
        while (length >= 0) {
            keys.add(text(length));
            length = find(FieldTag.KEY, section.position());
        }
        return keys;
    }

    /** The value of a property, or null. */
    public @Nullable String property(String name) {
        int length = find(FieldTag.PROPERTY, fieldsFrom);
        while (length >= 0) {
            int end = section.position() + length;
            int nameLength = Varint.readLength(section);
            if (nameLength > end - section.position()) {
                throw new MalformedException("a property's name is longer than the property");
            }
            if (isNext(name, nameLength)) {
                section.position(section.position() + nameLength);
                return text(end - section.position());
            }
            length = find(FieldTag.PROPERTY, end);
        }
        return null;
    }

    /** What the message's own field says of its born host, as bytes; null if it has no such field. */
    @Nullable
    ByteBuffer bornHost() {
        ByteBuffer last = null;
        int length = find(FieldTag.BORN_HOST, fieldsFrom);
        while (length >= 0) {
            last = section.slice(section.position(), length);
            length = find(FieldTag.BORN_HOST, section.position() + length);
        }
        return last;
    }

    /** @param bornHost of {@link #bornHost}, to stand before the message's fields, so that one of its own still counts; null: none */
    void copyTo(ByteBuf out, @Nullable ByteBuffer bornHost) {
        if (bornHost == null) {
            out.writeBytes(section.slice(begin, size()));
            return;
        }
        int length = bornHost.remaining();
        Varint.write(out, fieldsTo - contentFrom + 1 + Varint.size(length) + length);
        out.writeBytes(section.slice(contentFrom, fieldsFrom - contentFrom));
        out.writeByte(FieldTag.BORN_HOST);
        Varint.write(out, length);
        out.writeBytes(bornHost.duplicate());
        out.writeBytes(section.slice(fieldsFrom, fieldsTo - fieldsFrom));
    }

    /** Whether the next {@code length} bytes are the name in UTF-8. Allocates only for a name that is not ASCII. */
    private boolean isNext(String name, int length) {
        if (length != ByteBufUtil.utf8Bytes(name)) {
            return false;
        }
        int at = section.position();
        if (length != name.length()) {
            return section.slice(at, length).equals(ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8)));
        }
        for (int i = 0; i < length; i++) {
            if (section.get(at + i) != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The length of the next such field from a position on, to whose content the section moves; -1 if there is none. */
    private int find(int wanted, int from) {
        section.position(from);
        while (section.position() < fieldsTo) {
            long field = Varint.read(section);
            int length = Varint.readLength(section);
            int end = section.position() + length;
            if (end > fieldsTo) {
                throw new MalformedException("field " + field + " is longer than its message");
            }
            if (field == wanted) {
                return length;
            }
            section.position(end);
        }
        return -1;
    }

    private String text(int length) {
        byte[] bytes = new byte[length];
        section.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
