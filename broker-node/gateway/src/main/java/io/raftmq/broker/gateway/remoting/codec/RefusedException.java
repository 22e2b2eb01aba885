package io.raftmq.broker.gateway.remoting.codec;

import io.raftmq.broker.metrics.Refusal;
import org.jspecify.annotations.Nullable;

/** A request is answered with an error code and a remark. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED = 130;

    private final int code;
    private final Refusal.@Nullable Kind kind;

    /** @param code a {@link ResponseCode} */
    public RefusedException(int code, String remark) {
        this(code, remark, null);
    }

    private RefusedException(int code, @Nullable String remark, Refusal.@Nullable Kind kind) {
        super(remark, null, false, false);
        this.code = code;
        this.kind = kind;
    }

    /** The same refusal, to be reported as that kind instead of the one that its code suggests. */
    public RefusedException as(Refusal.Kind reportedAs) {
        return new RefusedException(code, getMessage(), reportedAs);
    }

    public Refusal.@Nullable Kind kind() {
        return kind;
    }

    public int code() {
        return code;
    }

    /** A client's text for a remark or a log line: quoted, shortened, and without control characters. */
    public static String quote(String text) {
        String shown = text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text;
        return "'" + shown.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?") + "'";
    }
}
