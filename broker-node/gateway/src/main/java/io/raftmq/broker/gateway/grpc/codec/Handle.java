package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.client.wire.ids.HandleFields;
import org.jspecify.annotations.Nullable;

/**
 * A receipt handle, recall handle or transaction id. It holds all that is needed to find the message, so any node accepts it.
 * The checksum detects a handle that was altered or belongs elsewhere; it grants nothing, since every call is authorized.
 *
 * @param position the offset or dead letter number of a receipt; otherwise the held id
 * @param token the lease id of a receipt; the number of a transaction check, or 0
 */
public record Handle(Kind kind, long topicUid, int partition, long position, long token) {
    private static final int CHARS = HandleFields.CHARS;
    private static final char BEFORE_MESSAGE_ID = '.';

    /** The ids are part of the handles that clients hold, and double as the format's version. */
    public enum Kind {
        SIMPLE_RECEIPT(1),
        PUSH_RECEIPT(2),
        RECALL(3),
        TRANSACTION(HandleFields.TRANSACTION);

        private final byte id;

        Kind(int id) {
            this.id = (byte) id;
        }
    }

    /** @param scope the group of a receipt; otherwise the topic */
    public String encode(String scope) {
        return new HandleFields(kind.id, topicUid, partition, position, token).encode(scope);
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
        HandleFields fields = HandleFields.decode(text, scope);
        for (Kind kind : kinds) {
            if (fields != null && kind.id == fields.kind()) {
                return new Handle(kind, fields.topicUid(), fields.partition(), fields.position(), fields.token());
            }
        }
        return null;
    }
}
