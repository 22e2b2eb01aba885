package io.raftmq.broker.gateway.remoting.codec;

/** A request is answered with an error code and a remark. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED = 130;

    private final int code;

    /** @param code a {@link ResponseCode} */
    public RefusedException(int code, String remark) {
        super(remark, null, false, false);
        this.code = code;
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
