package io.raftmq.client.wire;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A Raft log entry as a backup transfers and stores it: CRC32C of the rest (4), payload length (4), index (8), term (8), kind (1),
 * payload. Only data entries have a payload, so a backup holds no memberships.
 */
public record BackupEntry(long index, long term, int kind, ByteBuffer payload) {
    public static final int DATA = 1;
    public static final int CONFIGURATION = 2;
    public static final int NO_OP = 3;
    public static final int HEADER_BYTES = 25;
    public static final int MAX_PAYLOAD_BYTES = 8 << 20;

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + payload.remaining());
        writeTo(out);
        return out.array();
    }

    public void writeTo(ByteBuffer out) {
        int at = out.position();
        out.putInt(0).putInt(payload.remaining()).putLong(index).putLong(term).put((byte) kind);
        out.put(payload.duplicate());
        out.putInt(at, crc(out.slice(at + 4, out.position() - at - 4)));
    }

    /**
     * Reads the entry at the buffer's position and moves past it. Its payload is a view of the buffer.
     *
     * @return null, without moving, if the buffer ends before the entry does
     * @throws MalformedException if the entry is corrupt
     */
    public static @Nullable BackupEntry read(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES) {
            return null;
        }
        int at = in.position();
        int length = in.getInt(at + 4);
        if (length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new MalformedException("a log entry has the invalid length " + length);
        }
        if (in.remaining() < HEADER_BYTES + length) {
            return null;
        }
        long index = in.getLong(at + 8);
        int kind = in.get(at + 24);
        if (in.getInt(at) != crc(in.slice(at + 4, HEADER_BYTES - 4 + length)) || kind < DATA || kind > NO_OP) {
            throw new MalformedException("log entry " + index + " is corrupt");
        }
        in.position(at + HEADER_BYTES + length);
        return new BackupEntry(index, in.getLong(at + 16), kind, in.slice(at + HEADER_BYTES, length));
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
