package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.gateway.grpc.proto.Code;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A receipt handle, recall handle or transaction id. It holds all that is needed to find the message, so any node accepts it.
 * The checksum detects a handle that was altered or belongs elsewhere; it grants nothing, since every call is authorized.
 *
 * @param position the offset or dead letter number of a receipt; otherwise the held id
 * @param token the lease id of a receipt; the number of a transaction check, or 0
 */
public record Handle(Kind kind, long topicUid, int partition, long position, long token) {
    private static final int FIELD_BYTES = 29;
    private static final int BYTES = FIELD_BYTES + Integer.BYTES;
    private static final int CHARS = BYTES / 3 * 4;
    private static final char BEFORE_MESSAGE_ID = '.';

    /** The ids are part of the handles that clients hold, and double as the format's version. */
    public enum Kind {
        SIMPLE_RECEIPT(1),
        PUSH_RECEIPT(2),
        RECALL(3),
        TRANSACTION(4);

        private final byte id;

        Kind(int id) {
            this.id = (byte) id;
        }
    }

    /** @param scope the group of a receipt; otherwise the topic */
    public String encode(String scope) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .put(kind.id)
                .putLong(topicUid)
                .putInt(partition)
                .putLong(position)
                .putLong(token);
        return Base64.getUrlEncoder()
                .encodeToString(bytes.putInt(checksum(bytes.array(), scope)).array());
    }

    /** A recall's response names the message, so its handle carries the id. */
    public String encode(String topic, String messageId) {
        return encode(topic) + BEFORE_MESSAGE_ID + messageId;
    }

    /** The message id in a valid recall handle. */
    public static String messageId(String recallHandle) {
        return recallHandle.substring(CHARS + 1);
    }

    public static Handle receipt(String text, String group) {
        Handle handle = decode(text, group, Kind.SIMPLE_RECEIPT, Kind.PUSH_RECEIPT);
        if (handle == null) {
            throw new StatusException(
                    Code.INVALID_RECEIPT_HANDLE,
                    "the receipt handle was not issued to group " + group + "; use the one of the received message");
        }
        return handle;
    }

    public static Handle recall(String text, String topic) {
        Handle handle =
                text.indexOf(BEFORE_MESSAGE_ID) == CHARS ? decode(text.substring(0, CHARS), topic, Kind.RECALL) : null;
        if (handle == null) {
            throw new StatusException(
                    Code.BAD_REQUEST,
                    "the recall handle was not issued for topic " + topic + "; use the one from the send receipt");
        }
        return handle;
    }

    public static Handle transaction(String text, String topic) {
        Handle handle = decode(text, topic, Kind.TRANSACTION);
        if (handle == null) {
            throw new StatusException(
                    Code.INVALID_TRANSACTION_ID,
                    "the transaction id was not issued for topic " + topic + "; use the one from the send receipt");
        }
        return handle;
    }

    private static @Nullable Handle decode(String text, String scope, Kind... kinds) {
        if (text.length() != CHARS) {
            return null;
        }
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
        if (bytes.limit() != BYTES || bytes.getInt(FIELD_BYTES) != checksum(bytes.array(), scope)) {
            return null;
        }
        byte id = bytes.get();
        for (Kind kind : kinds) {
            if (kind.id == id) {
                Handle handle = new Handle(kind, bytes.getLong(), bytes.getInt(), bytes.getLong(), bytes.getLong());
                return handle.topicUid > 0 && handle.partition >= 0 && handle.position >= 0 ? handle : null;
            }
        }
        return null;
    }

    private static int checksum(byte[] bytes, String scope) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, FIELD_BYTES);
        return (int) crc.getValue() ^ scope.hashCode();
    }
}
