package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.client.wire.Printable;

/** A call fails with this status of RocketMQ's protocol. */
public final class StatusException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED = 200;

    private final Code code;

    public StatusException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public Code code() {
        return code;
    }

    /** A client's text, shortened and made safe for a message. */
    public static String quote(String text) {
        return "'" + Printable.line(text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text) + "'";
    }
}
